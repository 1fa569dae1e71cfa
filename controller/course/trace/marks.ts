/** What only the whole run shows about its steps: which are routine, which led to its problem, and what is on its way. */

import type { TracedMessage, TraceStep } from "./trace.ts";

/** A broken guarantee that may lie before the end of its run. */
export type Violation = {
  readonly problem: string;
  readonly atUs: number;
  /** The turns that show it. `note` selects among a node's turns of the same time. */
  readonly evidence: readonly { readonly node: string; readonly atUs: number; readonly note?: string }[];
  /** Present if the problem is that these nodes make no progress. */
  readonly stuck?: readonly string[] | undefined;
};

/** How many messages a cause is followed back. */
const hopsMax = 3;
/** Heartbeats that carry a counter never repeat exactly. They are routine after this many without any change. */
const alikeMax = 3;
const waitingMax = 4;

/** The steps up to a violation, with its evidence marked as causes. */
export function upToViolation(steps: readonly TraceStep[], { atUs, evidence }: Violation): readonly TraceStep[] {
  const isEvidence = ({ turn, notes = [], atUs: stepUs }: TraceStep) =>
    evidence.some(({ node, atUs, note }) => node === turn?.node && atUs === stepUs && (!note || notes.includes(note)));
  const marked = steps
    .filter((step) => (step.atUs ?? 0) <= atUs)
    .map((step) => (isEvidence(step) ? { ...step, isCause: true } : step));
  const last = marked.findLastIndex((step) => step.isCause && step.atUs === atUs);
  return last < 0 ? marked : marked.slice(0, last + 1);
}

/**
 * Marks the faults, the last step, those that are `told` in the story, the turns whose messages led to a cause, and
 * those that saved the state on which a cause ran.
 */
export function withCauses(steps: readonly TraceStep[], told: WeakSet<TraceStep>): readonly TraceStep[] {
  const senders = new Map(steps.flatMap((step) => (step.turn?.sent ?? []).map(({ id }) => [id, step] as const)));
  const causes = new Set(steps.filter(isFault));
  let latest = steps.filter((step) => step.isCause || told.has(step) || step === steps.at(-1));
  for (let hops = 0; hops <= hopsMax; hops += 1) {
    latest = [...new Set(latest.flatMap((step) => quorumOf(step, steps)))];
    for (const step of latest) causes.add(step);
    latest = latest.flatMap((step) => senders.get(triggerOf(step)?.id) ?? []);
  }
  const lastSaves = new Map<string, TraceStep>();
  for (const step of steps) {
    if (step.turn === undefined) continue;
    const { node, saved } = step.turn;
    if (saved.some(({ before }) => before !== undefined)) lastSaves.set(node, step);
    const lastSave = lastSaves.get(node);
    if (lastSave !== undefined && causes.has(step)) causes.add(lastSave);
  }
  return steps.map((step) => (causes.has(step) ? { ...step, isCause: true } : step));
}

/** A fault of the network, a crash, or the restart that follows it. */
function isFault({ isMoment, turn }: TraceStep, at: number, steps: readonly TraceStep[]): boolean {
  if (turn === undefined) return isMoment;
  return turn.input === "start" && steps.slice(0, at).some((earlier) => earlier.turn?.node === turn.node);
}

/** The message whose arrival or loss is the step. */
function triggerOf({ turn, messages }: TraceStep): TracedMessage | undefined {
  if (turn === undefined) return messages[0];
  return typeof turn.input === "object" ? turn.input : undefined;
}

/** A node acts on the last reply of a quorum. Adds each other sender's latest message of that type and term or ballot. */
function quorumOf(step: TraceStep, steps: readonly TraceStep[]): readonly TraceStep[] {
  const last = step.turn?.input;
  if (typeof last !== "object" || last.tone === undefined) return [step];
  const [type] = last.label.split(" ");
  const bySender = new Map<string, TraceStep>();
  for (const each of steps.slice(0, steps.indexOf(step) + 1)) {
    const input = each.turn?.input;
    if (typeof input !== "object" || input.to !== last.to || input.tone !== last.tone) continue;
    if (input.label.split(" ")[0] === type) bySender.set(input.from, each);
  }
  return [...bySender.values()];
}

/** Marks the steps that change nothing, and repeat an earlier one. */
export function withRoutine(steps: readonly TraceStep[]): readonly TraceStep[] {
  const seen = new Set<string>();
  /** By sentence: the number of its steps since the last moment. */
  const alike = new Map<string, number>();
  return steps.map((step) => {
    const { text, turn, messages, prints = [], isMoment, isCause } = step;
    const contents = [...messages, ...(turn?.sent ?? [])].map(({ content, loss }) => [content, loss]);
    const key = JSON.stringify([text, contents, prints.map((print) => print.text)]);
    if (isMoment) alike.clear();
    const earlier = alike.get(text) ?? 0;
    const repeats = seen.has(key) || earlier >= alikeMax;
    seen.add(key);
    alike.set(text, earlier + 1);
    return repeats && !isMoment && !isCause ? { ...step, isRoutine: true } : step;
  });
}

/** Adds the latest messages that are on their way to each step. */
export function withWaiting(steps: readonly TraceStep[]): readonly TraceStep[] {
  const waiting = new Map<TracedMessage["id"], TracedMessage>();
  return steps.map((step) => {
    // A step without a time stands for those that were left out.
    if (step.atUs === undefined) waiting.clear();
    for (const message of step.turn?.sent ?? []) waiting.set(message.id, { ...message, isWaiting: true });
    for (const { id } of step.messages) waiting.delete(id);
    return { ...step, messages: [...step.messages, ...[...waiting.values()].slice(-waitingMax)] };
  });
}
