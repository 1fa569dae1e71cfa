/**
 * Where to look in a run without progress. Such a run ends at a time limit, in whatever step happens to be the last, which is
 * mostly a healthy node's heartbeat. The cause shows at a node that is stuck: in what it keeps repeating, or else in its last turn.
 */

import { listed } from "../../base/words.ts";
import type { TracedTurn, TraceStep } from "./trace.ts";

/** The steps to show, and the index of the one that shows the stall. */
export type Stall = { readonly steps: readonly TraceStep[]; readonly at: number };

type Turn = TraceStep & { readonly turn: TracedTurn };

/** A turn counts as repeated if there are this many like it among the last turns of the stuck nodes. */
const repetition = { countMin: 3, amongLast: 200 };

/** `null` if none of the stuck nodes has run. */
export function endingInStall(steps: readonly TraceStep[], stuck: readonly string[]): Stall | null {
  const sinceFault = steps.slice(steps.findLastIndex(({ isMoment, turn }) => isMoment && turn === undefined) + 1);
  const isOwn = (step: TraceStep): step is Turn => stuck.includes(step.turn?.node ?? "");
  const repeated = repeatedTurnOf(sinceFault.filter(isOwn).slice(-repetition.amongLast));
  if (repeated !== undefined) {
    const before = steps.slice(0, steps.indexOf(repeated));
    const reaction = before.findLast((step) => isReactionTo(repeated, step));
    const marked = before.map((step) => (step === reaction ? { ...step, isCause: true } : step));
    return {
      steps: [...marked, markedAsStuck(repeated, repeated.turn.node, repetitionText(repeated.turn))],
      at: before.length,
    };
  }
  const [idle, last] = [steps.findLast(isOwn), steps.at(-1)];
  if (idle === undefined || last === undefined) return null;
  const { turn: _turn, notes: _notes, prints: _prints, earlierPrints: _earlier, ...state } = last;
  const end = { ...state, text: "The run ends.", place: null, messages: [] };
  const { node, input } = idle.turn;
  const [at, others] = [steps.indexOf(idle), withLastTimers(steps)];
  if (input === "start" && idle.atUs === 0)
    return { steps: [...others, markedAsStuck(end, node, "no message has reached it.")], at: steps.length };
  const marked = others.with(at, markedAsStuck(idle, node, "this is its last step."));
  return { steps: last === idle ? marked : [...marked, end], at };
}

/** A node often waits for one that has stopped trying. Marks each node's last turn, if that is a timer which has set no other. */
function withLastTimers(steps: readonly TraceStep[]): readonly TraceStep[] {
  const lastTurns = new Map(steps.map((step) => [step.turn?.node, step]));
  return steps.map((step) => {
    const { node, input, timerMs } = step.turn ?? {};
    return input === "timer" && timerMs === null && lastTurns.get(node) === step ? { ...step, isCause: true } : step;
  });
}

/** An election or a client's request in vain says more than the messages that follow it, and those more than a timer. */
function repeatedTurnOf(turns: readonly Turn[]): Turn | undefined {
  const kinds = turns.map(({ turn }) => kindOf(turn));
  const repeated = turns.filter((_, at) => kinds.filter((kind) => kind === kinds[at]).length >= repetition.countMin);
  const isFromNode = ({ turn: { input }, panels }: Turn) =>
    typeof input === "object" && panels.some(({ name, kind }) => name === input.from && kind === "board");
  return (
    repeated.findLast((step) => step.isMoment && !isFromNode(step)) ??
    repeated.findLast((step) => isFromNode(step) && step.turn.sent.length > 0) ??
    repeated.findLast(isFromNode) ??
    repeated.findLast(({ turn }) => turn.sent.length > 0)
  );
}

/** Leaves out what a label has after the message's type, such as a ballot that rises with each repetition. */
function kindOf({ node, input, sent }: TracedTurn): string {
  const messages = [...(typeof input === "object" ? [input] : []), ...sent];
  return [node, typeof input, ...messages.map(({ from, label }) => `${from} ${label.split(" ")[0]}`)].join();
}

/** Whether a step handles what an earlier repetition has sent. The bug is often there, as in a leader that ignores a refusal. */
function isReactionTo({ turn: { node, sent } }: Turn, { turn }: TraceStep): boolean {
  const input = turn?.input;
  return typeof input === "object" && input.from === node && sent.some(({ to }) => to === input.to);
}

/** Example: `it keeps receiving "append" from n2, and sends "refused".` */
function repetitionText({ node, input, sent }: TracedTurn): string {
  const cause =
    typeof input === "object"
      ? `it keeps receiving "${input.label}" from ${input.from === node ? "itself" : input.from}`
      : "its timer keeps firing";
  const labels = [...new Set(sent.map(({ label }) => `"${label}"`))].slice(0, 2);
  return `${cause}, and ${typeof input === "object" ? "" : "it "}sends ${listed(labels) || "nothing"}.`;
}

function markedAsStuck(step: TraceStep, node: string, how: string): TraceStep {
  const panels = step.panels.map((panel) => {
    const text = panel.role === undefined ? "stuck" : `stuck: ${panel.role.text}`;
    return panel.name === node ? { ...panel, role: { text, look: "wrong" } as const } : panel;
  });
  return { ...step, panels, notes: [...(step.notes ?? []), `${node} is stuck: ${how}`], isCause: true };
}
