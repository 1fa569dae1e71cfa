/** Reduces a run with too many nodes to draw to those that matter most. */

import type { Trace, TraceStep } from "./trace.ts";

const shownMax = 6;

/**
 * Keeps the nodes that the problem names, those that are stuck, then those that acted last, and their steps. Such a run
 * cannot be taken over.
 */
export function focused({ play: _play, opensAt, ...trace }: Trace, stuck: readonly string[]): Trace {
  const panels = trace.steps[0]?.panels ?? [];
  const boards = panels.filter(({ kind }) => kind === "board").map(({ name }) => name);
  const named = (trace.problem?.match(/\w+/g) ?? []).filter((word) => boards.includes(word));
  const active = trace.steps.flatMap(({ turn }) => turn?.node ?? []).reverse();
  const shown = new Set([...new Set([...named, ...stuck, ...active])].slice(0, shownMax));
  const isShown = (name: string) => shown.has(name) || !boards.includes(name);
  const kept = trace.steps.filter(({ turn, messages }) =>
    turn === undefined ? messages.every(({ to, isWaiting }) => isWaiting || isShown(to)) : isShown(turn.node),
  );
  const steps = kept.map(
    (step): TraceStep => ({
      ...step,
      panels: step.panels.filter(({ name }) => isShown(name)),
      sides: step.sides.map((side) => side.filter(isShown)),
      messages: step.messages.filter(({ from, to }) => isShown(from) && isShown(to)),
    }),
  );
  const note = `Only ${shown.size} of the ${boards.length} nodes are drawn.`;
  const stall = opensAt === undefined ? undefined : trace.steps[opensAt];
  const opening = stall === undefined ? steps.length - 1 : kept.indexOf(stall);
  const noted = steps.map((step, at) => (at === opening ? { ...step, notes: [note, ...(step.notes ?? [])] } : step));
  return { ...trace, steps: noted, ...(opensAt !== undefined && { opensAt: opening }) };
}
