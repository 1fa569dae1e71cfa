/** A run, step by step: the boards, the space-time diagram, the step with its variables, and the controls. */

import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { viewActions } from "../play/actions.tsx";
import { type Cursor, hasNodes } from "./cursor.ts";
import { Inspector } from "./inspector.tsx";
import { Pane } from "./pane.tsx";
import { RunBoards, RunCluster, RunDiagram } from "./pictures.tsx";
import { StepControls, useStepKeys } from "./step-controls.tsx";
import { type Takeover, TakeoverButton, TakeoverRow } from "./takeover.tsx";
import { hasVariables, Variables } from "./variables/variables.tsx";

type RunPanesProps = {
  readonly cursor: Cursor;
  readonly player: Takeover;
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
  const [wantsCables, setCables] = useState(false);
  if (trace.steps.length === 0) return null;
  const isTakenOver = player.isTakenOver.value;
  const isPulling = isTakenOver && wantsCables;
  const canAct = isTakenOver && at === targets.last && !isStale;
  const actions = canAct && viewActions(trace.choices, (action) => player.act(action));
  // A run without nodes has no diagram, so only the cables show its messages.
  const Boards = isPulling || !hasNodes(trace) ? RunCluster : RunBoards;
  return (
    <div class={hasNodes(trace) ? "run-panes of-nodes" : "run-panes"} ref={view}>
      <div class={isStale ? "run-pictures stale" : "run-pictures"}>
        {cover ? (
          <Pane key="details" name="the details" class="details-pane">
            {cover}
          </Pane>
        ) : (
          <>
            <Pane name="the boards" class="boards-pane">
              <Boards cursor={cursor} {...actions} />
            </Pane>
            {hasNodes(trace) && <DiagramPane cursor={cursor} />}
          </>
        )}
        {isStale && <p class="stale-note">A run of your earlier code</p>}
      </div>
      <div class="step-panes">
        <Pane name="this step" class="inspector-pane">
          <Inspector cursor={cursor} />
        </Pane>
        {hasVariables(trace) && (
          <Pane name="the variables" class="variables-pane">
            <Variables cursor={cursor} />
          </Pane>
        )}
      </div>
      <div class="run-controls">
        {isTakenOver && (
          <TakeoverRow cursor={cursor} player={player} isStale={isStale}>
            <button type="button" aria-pressed={isPulling} onClick={() => setCables(!isPulling)}>
              Cables
            </button>
          </TakeoverRow>
        )}
        <StepControls cursor={cursor}>
          {trace.play && <TakeoverButton cursor={cursor} player={player} isStale={isStale} />}
        </StepControls>
      </div>
    </div>
  );
}

/** A run that is only watched, before the learner has code. Its messages travel along the cables. */
export function ExampleRun({ cursor }: { readonly cursor: Cursor }) {
  const view = useRef<HTMLDivElement>(null);
  useStepKeys(cursor, view);
  if (cursor.trace.steps.length === 0) return null;
  return (
    <div class={hasNodes(cursor.trace) ? "run-panes of-nodes" : "run-panes"} ref={view}>
      <div class="run-pictures">
        <RunCluster cursor={cursor} />
        {hasNodes(cursor.trace) && <RunDiagram cursor={cursor} />}
      </div>
      <Inspector cursor={cursor} />
      <div class="run-controls">
        <StepControls cursor={cursor} />
      </div>
    </div>
  );
}

function DiagramPane({ cursor }: { readonly cursor: Cursor }) {
  const [showsAll, setShowsAll] = useState(false);
  return (
    <Pane name="the diagram" class="diagram-pane">
      <RunDiagram cursor={cursor} showsAll={showsAll} />
      <button type="button" class="whole-run" aria-pressed={showsAll} onClick={() => setShowsAll(!showsAll)}>
        Whole run
      </button>
    </Pane>
  );
}
