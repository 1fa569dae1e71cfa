/** The controls of a run that the user has taken over, in a lab or a story. */

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Action, Choices, NodeChoices, PendingMessage } from "../../course/trace/play.ts";
import type { TableProps } from "../table/table.tsx";

type OnAct = (action: Action) => void;

/** As many nodes and requests fit into one row, beside the other actions. */
const choicesInRowMax = 5;

type ControlsProps = {
  /** `undefined` once the run has a problem. */
  readonly choices: Choices | undefined;
  readonly onAct: OnAct;
  /** Further buttons for the last row, such as Undo. */
  readonly children?: ComponentChildren;
};

/** Three rows of a fixed height: the messages on their way, one node's actions, and the passing of time. */
export function PlayControls({ choices, onAct, children }: ControlsProps) {
  const { nodes = [], messages = [], cuts = [], allowsRepeats = false, hasNext = false } = choices ?? {};
  const [chosen, choose] = useState<string | null>(null);
  const shown = nodes.find(({ node }) => node === chosen) ?? nodes[0];
  const next = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => next.current?.focus({ preventScroll: true }), []);
  // The button that had the focus is gone with its message.
  useLayoutEffect(() => {
    if (document.activeElement === document.body) next.current?.focus({ preventScroll: true });
  }, [choices]);
  const ifDue = (kind: "next" | "run") => ({ "aria-disabled": !hasNext, onClick: () => hasNext && onAct({ kind }) });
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
        <button type="button" class="play-next" ref={next} {...ifDue("next")}>
          Next event
        </button>
        <button type="button" {...ifDue("run")}>
          Let it run
        </button>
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

/** Lets a click in the cluster view pull or plug in a cable, and crash or restart a node. */
export function tableActions(
  choices: Choices | undefined,
  onAct: OnAct,
): Pick<TableProps, "cableAction" | "cardAction"> {
  if (choices === undefined) return {};
  const choicesAt = (name: string) => choices.nodes.find(({ node }) => node === name);
  const offer = (label: string, action: Action) => ({ label, run: () => onAct(action) });
  return {
    cableAction({ name, ends, look }) {
      const label = `${look === "whole" ? "Pull" : "Plug in"} the cable ${name}`;
      const own = choicesAt(name);
      if (own !== undefined) return offer(label, { kind: own.cable, node: name });
      if (ends.every(choicesAt)) return offer(label, { kind: look === "whole" ? "cut" : "heal", cable: name });
      return look === "cut" ? offer("Plug in all cables", { kind: "reconnect" }) : null;
    },
    cardAction({ name }) {
      const power = choicesAt(name)?.power;
      return power ? offer(`${verbs[power]} ${name}`, { kind: power, node: name }) : null;
    },
  };
}

const verbs = { crash: "Crash", restart: "Restart", pull: "Pull cable", plug: "Plug in" } as const;

type NodeProps = { readonly choices: NodeChoices; readonly onAct: OnAct };

function NodeActions({ choices, onAct }: NodeProps) {
  const { node, cable, power, timerMs } = choices;
  return (
    <>
      {[cable, power].map(
        (kind) =>
          kind && (
            <button type="button" onClick={() => onAct({ kind, node })}>
              {verbs[kind]}
            </button>
          ),
      )}
      <button
        type="button"
        aria-disabled={timerMs === null}
        title={timerMs === null ? `${node} has no timer` : `It is due in ${timerMs} ms`}
        onClick={() => timerMs !== null && onAct({ kind: "timer", node })}
      >
        Fire timer
      </button>
    </>
  );
}

/** If there are more than `room` requests, a button opens them above the row. */
function Requests({ choices: { requests }, room, onAct }: NodeProps & { readonly room: number }) {
  const [isOpen, setOpen] = useState(false);
  const send = (action: Action): void => {
    setOpen(false);
    onAct(action);
  };
  const buttons = requests.map(({ label, action }) => (
    <button type="button" onClick={() => send(action)}>
      {label}
    </button>
  ));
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

type MessageProps = { readonly message: PendingMessage; readonly allowsRepeats: boolean; readonly onAct: OnAct };

function MessageActions({ message: { id, from, to, label, isDelayed }, allowsRepeats, onAct }: MessageProps) {
  const button = (kind: "deliver" | "drop" | "delay" | "repeat", text: string = kind) => (
    <button type="button" onClick={() => onAct({ kind, message: id })}>
      {text}
    </button>
  );
  return (
    <fieldset class={isDelayed ? "delayed" : ""} aria-label={`"${label}" from ${from} to ${to}`}>
      <span>
        {from} → {to} <strong>{label}</strong>
      </span>
      {button("deliver")}
      {button("drop")}
      {isDelayed ? <i>delayed</i> : button("delay")}
      {allowsRepeats && button("repeat", "duplicate")}
    </fieldset>
  );
}
