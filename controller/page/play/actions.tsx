/** The buttons with which the user acts on a run, in a lab or a story. */

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Action, Choices, NodeChoices, PendingMessage } from "../../course/trace/play.ts";
import type { ClusterViewProps } from "../cluster-view/cluster-view.tsx";

type OnAct = (action: Action) => void;

/** What any arrangement of these buttons needs. */
export type ControlsProps = {
  /** `undefined` once the run has a problem. */
  readonly choices: Choices | undefined;
  readonly onAct: OnAct;
  /** Further buttons, such as Undo. */
  readonly children?: ComponentChildren;
};

/** The buttons that let time pass. The first takes the focus at the start, and whenever nothing else has it. */
export function TimeActions({ choices, onAct }: ControlsProps) {
  const hasNext = choices?.hasNext === true;
  const next = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => next.current?.focus({ preventScroll: true }), []);
  // The button that had the focus is gone with its message, or with its menu.
  useLayoutEffect(() => {
    if (document.activeElement === document.body) next.current?.focus({ preventScroll: true });
  }, [choices]);
  const ifDue = (kind: "next" | "run") => ({ "aria-disabled": !hasNext, onClick: () => hasNext && onAct({ kind }) });
  return (
    <>
      <button type="button" class="play-next" ref={next} {...ifDue("next")}>
        Next event
      </button>
      <button type="button" {...ifDue("run")}>
        Let it run
      </button>
    </>
  );
}

const verbs = { crash: "Crash", restart: "Restart", pull: "Pull cable", plug: "Plug in" } as const;

/** One node, and the receiver of its actions. */
export type NodeProps = { readonly choices: NodeChoices; readonly onAct: OnAct };

/** The buttons for a node's cable, power and timer. */
export function NodeActions({ choices, onAct }: NodeProps) {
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

/** A button for each request that a client can send to a node. */
export function RequestActions({ choices: { requests }, onAct }: NodeProps) {
  return (
    <>
      {requests.map(({ label, action }) => (
        <button type="button" onClick={() => onAct(action)}>
          {label}
        </button>
      ))}
    </>
  );
}

type MessageProps = { readonly message: PendingMessage; readonly allowsRepeats: boolean; readonly onAct: OnAct };

/** A message on its way, and the buttons that decide its fate. */
export function MessageActions({ message: { id, from, to, label, isDelayed }, allowsRepeats, onAct }: MessageProps) {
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

/** Lets a click in the cluster view pull or plug in a cable, and crash or restart a node. */
export function viewActions(
  choices: Choices | undefined,
  onAct: OnAct,
): Pick<ClusterViewProps, "cableAction" | "panelAction"> {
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
    panelAction({ name }) {
      const power = choicesAt(name)?.power;
      return power ? offer(`${verbs[power]} ${name}`, { kind: power, node: name }) : null;
    },
  };
}
