/** The controls that take a run over, act on it, and give it back. */

import type { ComponentChildren } from "preact";
import type { Action } from "../../course/trace/play.ts";
import { ActionRow } from "../play/action-row.tsx";
import type { Cursor } from "./cursor.ts";

/** Lets the user continue a run by hand. Each call leads to a new trace. */
export type Takeover = {
  readonly isTakenOver: { readonly value: boolean };
  takeOver(step: number): unknown;
  act(action: Action): unknown;
  leave(): unknown;
};

type TakeoverProps = {
  readonly cursor: Cursor;
  readonly player: Takeover;
  /** Whether the code has changed since this run, and has no run of its own. */
  readonly isStale: boolean;
  readonly children?: ComponentChildren;
};

/** Takes the run over at the cursor's step, or returns to the check's run. */
export function TakeoverButton({ cursor, player, isStale }: TakeoverProps) {
  const isTakenOver = player.isTakenOver.value;
  const canTakeOver = !isStale && hasMoves(cursor);
  return (
    <button
      type="button"
      class={cursor.trace.problem === undefined && !isTakenOver ? "run-button" : ""}
      aria-disabled={!isTakenOver && !canTakeOver}
      title={isTakenOver || canTakeOver || isStale ? undefined : "This run is long. Choose an earlier step."}
      onClick={() => (isTakenOver ? player.leave() : canTakeOver && player.takeOver(cursor.at))}
    >
      {isTakenOver ? "Back to the check" : "Take over here"}
    </button>
  );
}

/** The actions at the end of the run, with `children` after Undo. At an earlier step, it offers to continue from there. */
export function TakeoverRow({ cursor, player, isStale, children }: TakeoverProps) {
  const { trace, at, targets } = cursor;
  const isAtEnd = at === targets.last;
  const moveCount = trace.steps.at(-1)?.moveCount ?? Number.POSITIVE_INFINITY;
  const undone = trace.steps.findLastIndex((step) => (step.moveCount ?? moveCount) < moveCount);
  return (
    <div class="run-actions" data-paused={!isAtEnd || isStale}>
      <ActionRow choices={trace.choices} onAct={(action) => player.act(action)}>
        <button type="button" aria-disabled={undone < 0} onClick={() => player.takeOver(undone)}>
          Undo
        </button>
        {children}
      </ActionRow>
      {!isAtEnd && !isStale && hasMoves(cursor) && (
        <p>
          <button type="button" class="run-button" onClick={() => player.takeOver(at)}>
            Continue from here
          </button>
          This discards the later steps.
        </p>
      )}
    </div>
  );
}

function hasMoves({ trace, at }: Cursor): boolean {
  return trace.steps[at]?.moveCount !== undefined;
}
