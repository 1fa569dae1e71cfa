/** The controls of a lab's run that is taken over, in one row. What grows with the nodes and their messages is in menus. */

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Action, NodeChoices } from "../../course/trace/play.ts";
import { type ControlsProps, MessageActions, NodeActions, RequestActions, TimeActions } from "./actions.tsx";

type MenuName = "messages" | "nodes" | "requests";

/** `children` follow the buttons that let time pass. An action closes its menu, which would cover its effect. */
export function ActionRow({ choices, onAct, children }: ControlsProps) {
  const { nodes = [], messages = [], cuts = [], allowsRepeats = false } = choices ?? {};
  const [open, setOpen] = useState<MenuName | null>(null);
  const act = (action: Action): void => {
    setOpen(null);
    onAct(action);
  };
  const stateOf = (name: MenuName) => ({
    isOpen: open === name,
    onToggle: (isOpen: boolean) => setOpen(isOpen ? name : null),
  });
  const askable = nodes.filter(({ requests }) => requests.length > 0);
  return (
    <section class="play-controls action-row" aria-label="Your actions">
      <TimeActions choices={choices} onAct={act} />
      {children}
      <Menu label={`Messages (${messages.length})`} isEmpty={messages.length === 0} {...stateOf("messages")}>
        {messages.map((message) => (
          <MessageActions key={message.id} message={message} allowsRepeats={allowsRepeats} onAct={act} />
        ))}
      </Menu>
      <Menu label="Nodes" isEmpty={nodes.length === 0} {...stateOf("nodes")}>
        {nodes.map((each) => rowOf(each, <NodeActions choices={each} onAct={act} />))}
        {cuts.length > 0 && (
          <button type="button" onClick={() => act({ kind: "reconnect" })}>
            Plug in all cables
          </button>
        )}
      </Menu>
      <Menu label="Requests" isEmpty={askable.length === 0} {...stateOf("requests")}>
        {askable.map((each) => rowOf(each, <RequestActions choices={each} onAct={act} />))}
      </Menu>
    </section>
  );
}

function rowOf({ node }: NodeChoices, buttons: ComponentChildren) {
  return (
    <fieldset key={node} aria-label={node}>
      <b>{node}</b>
      {buttons}
    </fieldset>
  );
}

type MenuProps = {
  readonly label: string;
  readonly isEmpty: boolean;
  readonly isOpen: boolean;
  readonly onToggle: (isOpen: boolean) => void;
  readonly children: ComponentChildren;
};

/** Opens above the row. Escape closes it, and so does a click or the focus elsewhere. */
function Menu({ label, isEmpty, isOpen, onToggle, children }: MenuProps) {
  const button = useRef<HTMLButtonElement>(null);
  const isShown = isOpen && !isEmpty;
  useLayoutEffect(() => {
    if (!isShown) return;
    const listening = new AbortController();
    const { signal } = listening;
    const onLeave = ({ target }: Event): void => {
      if (target instanceof Node && !button.current?.parentElement?.contains(target)) onToggle(false);
    };
    const onKey = (event: KeyboardEvent): void => {
      if (event.key !== "Escape") return;
      event.preventDefault();
      onToggle(false);
      button.current?.focus();
    };
    document.addEventListener("pointerdown", onLeave, { signal });
    document.addEventListener("focusin", onLeave, { signal });
    document.addEventListener("keydown", onKey, { signal });
    return () => listening.abort();
  }, [isShown]);
  return (
    <div class="action-menu">
      <button
        type="button"
        ref={button}
        aria-expanded={isShown}
        aria-disabled={isEmpty}
        onClick={() => onToggle(!isShown && !isEmpty)}
      >
        {label}
      </button>
      {isShown && <div>{children}</div>}
    </div>
  );
}
