/** A run, step by step: the cluster, the space-time diagram, the inspector and the controls. */

import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import type { Action } from "../../course/trace/play.ts";
import { PlayControls, tableActions } from "../play/controls.tsx";
import { type Cursor, hasNodes } from "./cursor.ts";
import { Inspector } from "./inspector.tsx";
import { RunCluster, RunDiagram } from "./pictures.tsx";
import { StepControls, useStepKeys } from "./step-controls.tsx";

/** Lets the user continue a run by hand. Each call leads to a new trace. */
export type Takeover = {
  readonly isTakenOver: { readonly value: boolean };
  takeOver(step: number): unknown;
  act(action: Action): unknown;
  leave(): unknown;
};

type RunPanesProps = {
  readonly cursor: Cursor;
  readonly player?: Takeover;
  /** Whether the code has changed since this run, and has no run of its own. */
  readonly isStale?: boolean;
  /** Replaces the pictures. */
  readonly cover?: ComponentChildren;
};

/** Fills the column below the diagnosis. The caller owns the cursor, since the editor follows it too. */
export function RunPanes({ cursor, player, isStale = false, cover }: RunPanesProps) {
  const { trace, at, targets } = cursor;
  const view = useRef<HTMLDivElement>(null);
  useStepKeys(cursor, view);
  const isTakenOver = player?.isTakenOver.value === true;
  const isAtEnd = at === targets.last;
  const canAct = isTakenOver && isAtEnd && !isStale;
  const canTakeOver = !isStale && trace.steps[at]?.moveCount !== undefined;
  const act = (action: Action) => player?.act(action);
  const moveCount = trace.steps.at(-1)?.moveCount ?? Number.POSITIVE_INFINITY;
  const undone = trace.steps.findLastIndex((step) => (step.moveCount ?? moveCount) < moveCount);
  if (trace.steps.length === 0) return null;
  return (
    <div class={hasNodes(trace) ? "run-panes of-nodes" : "run-panes"} ref={view}>
      <div class={isStale ? "run-pictures stale" : "run-pictures"}>
        {cover || (
          <>
            <RunCluster cursor={cursor} {...(canAct && tableActions(trace.choices, act))} />
            {hasNodes(trace) && <RunDiagram cursor={cursor} />}
          </>
        )}
        {isStale && <p class="stale-note">A run of your earlier code</p>}
      </div>
      <Inspector cursor={cursor} />
      {isTakenOver && (
        <div class="run-actions" data-paused={!canAct}>
          <PlayControls choices={trace.choices} onAct={act}>
            <button type="button" aria-disabled={undone < 0} onClick={() => player.takeOver(undone)}>
              Undo
            </button>
          </PlayControls>
          {!isAtEnd && canTakeOver && (
            <p>
              <button type="button" class="run-button" onClick={() => player.takeOver(at)}>
                Continue from here
              </button>
              This discards the later steps.
            </p>
          )}
        </div>
      )}
      <StepControls cursor={cursor}>
        {player && trace.play && (
          <button
            type="button"
            class={trace.problem === undefined && !isTakenOver ? "run-button" : ""}
            aria-disabled={!isTakenOver && !canTakeOver}
            title={isTakenOver || canTakeOver || isStale ? undefined : "This run is long. Choose an earlier step."}
            onClick={() => (isTakenOver ? player.leave() : canTakeOver && player.takeOver(at))}
          >
            {isTakenOver ? "Back to the check" : "Take over here"}
          </button>
        )}
      </StepControls>
    </div>
  );
}
