/** The controls of a story that the reader has taken over. A story has room to show them all at once. */

import { useState } from "preact/hooks";
import type { Action } from "../../course/trace/play.ts";
import {
  type ControlsProps,
  MessageActions,
  NodeActions,
  type NodeProps,
  RequestActions,
  TimeActions,
} from "./actions.tsx";

/** As many nodes and requests fit into one row, beside the other actions. */
const choicesInRowMax = 5;

/** Three rows of a fixed height: the messages on their way, one node's actions, and the passing of time. */
export function PlayControls({ choices, onAct, children }: ControlsProps) {
  const { nodes = [], messages = [], cuts = [], allowsRepeats = false } = choices ?? {};
  const [chosen, choose] = useState<string | null>(null);
  const shown = nodes.find(({ node }) => node === chosen) ?? nodes[0];
  return (
    <section class="play-controls" aria-label="Your actions">
      <div class="play-messages">
        <b>Messages</b>
        {messages.length === 0 && (
          <i>{choices ? "No message is on its way." : "The run ends here. Go back to try something else."}</i>
        )}
        {messages.map((message) => (
          <MessageActions key={message.id} message={message} allowsRepeats={allowsRepeats} onAct={onAct} />
        ))}
      </div>
      <div>
        <b>Node</b>
        <fieldset aria-label="Node">
          {nodes.map(({ node }) => (
            <button key={node} type="button" aria-pressed={node === shown?.node} onClick={() => choose(node)}>
              {node}
            </button>
          ))}
        </fieldset>
        {shown && <NodeActions choices={shown} onAct={onAct} />}
        {shown && <Requests choices={shown} room={choicesInRowMax - nodes.length} onAct={onAct} />}
      </div>
      <div>
        <b>Time</b>
        <TimeActions choices={choices} onAct={onAct} />
        {children}
        {cuts.length > 0 && (
          <button type="button" onClick={() => onAct({ kind: "reconnect" })}>
            Plug in all cables
          </button>
        )}
      </div>
    </section>
  );
}

/** If there are more than `room` requests, a button opens them above the row. */
function Requests({ choices, room, onAct }: NodeProps & { readonly room: number }) {
  const { requests } = choices;
  const [isOpen, setOpen] = useState(false);
  const send = (action: Action): void => {
    setOpen(false);
    onAct(action);
  };
  const buttons = <RequestActions choices={choices} onAct={send} />;
  if (requests.length === 0) return null;
  return requests.length <= room ? (
    <>
      <i>Request:</i>
      {buttons}
    </>
  ) : (
    <>
      <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        Send a request…
      </button>
      {isOpen && <div class="play-requests">{buttons}</div>}
    </>
  );
}
