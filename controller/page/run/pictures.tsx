/** The pictures of a run: the cluster at one step, with or without its cables, and the diagram of its past. */

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Trace, TracedMachine, TraceStep } from "../../course/trace/trace.ts";
import { BoardRow } from "../cluster-view/board-row.tsx";
import { ClusterView, type ClusterViewProps } from "../cluster-view/cluster-view.tsx";
import { wire } from "../cluster-view/wiring.ts";
import { Diagram } from "../diagram/diagram.tsx";
import { reducedMotion } from "../tab/reduced-motion.ts";
import type { Cursor } from "./cursor.ts";
import { cutWordsOf } from "./cut-words.ts";
import { diagramOf, stepNear, timeSteps } from "./trace-diagram.ts";

const travelMs = 400;
/** How far a message has come that is still on its way. */
const waitingShare = 0.3;
/** A shorter run is not stretched further, so that its scale stays while it grows. */
const diagramUnitsMin = 4;
/** About as many entries fit on a panel. */
const cellsOfPanel = 3;

type ClusterProps = Pick<ClusterViewProps, "cableAction" | "panelAction"> & { readonly cursor: Cursor };

/** The machines after the cursor's step, in one low row. The node that ran is marked. */
export function RunBoards({ cursor: { trace, at }, panelAction = () => null }: ClusterProps) {
  const room = useMemo(() => roomOf(trace), [trace]);
  const step = trace.steps[at];
  if (step === undefined) return null;
  const machines = machinesOf(trace, step, step.panels).map((machine) => {
    const badge = [machine.badge, cutWordsOf(step, machine.name)].filter(Boolean).join(", ");
    return { ...machine, badge };
  });
  return <BoardRow machines={machines} marked={markedIn(step)} room={room} panelAction={panelAction} />;
}

/** The same with switch, cables and the step's messages. The node that ran is marked. */
export function RunCluster({ cursor: { trace, at }, ...actions }: ClusterProps) {
  const progress = useTravel(at);
  const step = trace.steps[at];
  if (step === undefined) return null;
  const isTravelling = progress < 1 && step.messages.some(({ isWaiting }) => !isWaiting);
  const { panels } = (isTravelling && trace.steps[at - 1]) || step;
  // The diagram has the messages of earlier turns.
  const own = step.messages.filter(
    ({ id, isWaiting }) => !isWaiting || (step.turn?.sent.some((sent) => sent.id === id) ?? true),
  );
  const messages = own.map((message) => ({
    ...message,
    isReply: message.isWaiting === true,
    progress: waitingShare + (message.isWaiting ? 0 : (1 - waitingShare) * progress),
  }));
  const wiring = wire(machinesOf(trace, step, panels), step.sides);
  return <ClusterView data={{ ...wiring, messages }} marked={markedIn(step)} {...actions} />;
}

type RunDiagramProps = { readonly cursor: Cursor; readonly showsAll?: boolean };

/** A click shows the nearest step, or opens a fold. */
export function RunDiagram({ cursor: { trace, at, folds, go }, showsAll = false }: RunDiagramProps) {
  const steps = useMemo(() => timeSteps(trace.steps, folds), [trace, folds]);
  const data = useMemo(() => diagramOf(steps, folds, at), [steps, at]);
  const end = Math.max(diagramUnitsMin, steps.at(-1)?.end ?? 0);
  return (
    <Diagram
      data={data}
      now={steps[at]?.end ?? 0}
      end={end}
      showsAll={showsAll}
      onChoose={(time) => go(stepNear(steps, time))}
    />
  );
}

function markedIn({ turn }: TraceStep): readonly string[] {
  return turn && !turn.error ? [turn.node] : [];
}

/** The most that any board shows during a run. */
function roomOf({ steps }: Trace) {
  const boards = steps.flatMap(({ panels }) => panels.filter(({ kind }) => kind === "board"));
  return {
    lines: boards.reduce((most, { lines = [] }) => Math.max(most, lines.length), 0),
    hasLog: boards.some(({ log = [] }) => log.length > 0),
  };
}

/** At a cause of the problem, the logs end at the entry that it names. */
function machinesOf({ problem = "" }: Trace, { isCause }: TraceStep, panels: readonly TracedMachine[]) {
  const disputed = isCause ? disputedEntry(problem) : undefined;
  return panels.map((panel) => titled(disputed === undefined ? panel : withLogUpTo(disputed, panel)));
}

/** The highest index that a problem names, and that fits on a panel together with the first one that it names. */
function disputedEntry(problem: string): number | undefined {
  const named = Array.from(problem.matchAll(/\bentry\s(\d+)/g), ([, index]) => Number(index));
  const [first] = named;
  return first === undefined ? undefined : Math.max(...named.filter((index) => index < first + cellsOfPanel));
}

/** A panel shows the end of its log. To show an earlier entry, all that follow it share one cell. */
function withLogUpTo(index: number, panel: TracedMachine): TracedMachine {
  const { log = [] } = panel;
  const kept = log.filter((cell) => cell.index <= index);
  const later = log.length - kept.length;
  if (kept.length === 0 || later < 2) return panel;
  return { ...panel, log: [...kept, { index: index + 1, text: `${later} more`, state: "open" }] };
}

function titled(panel: TracedMachine) {
  return panel.look === "off" ? { ...panel, title: `${panel.name} is down` } : panel;
}

/** Grows from 0 to 1 after a single step forwards, and is 1 otherwise. */
function useTravel(at: number): number {
  const [progress, setProgress] = useState(1);
  const before = useRef(at);
  useLayoutEffect(() => {
    const endMs = at === before.current + 1 && !reducedMotion.matches ? performance.now() + travelMs : 0;
    before.current = at;
    let frame = 0;
    const move = (): void => {
      const leftMs = Math.max(0, endMs - performance.now());
      setProgress(1 - leftMs / travelMs);
      if (leftMs > 0) frame = requestAnimationFrame(move);
    };
    move();
    return () => cancelAnimationFrame(frame);
  }, [at]);
  return progress;
}
