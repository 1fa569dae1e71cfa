/** A run of nodes as a space-time diagram. Its axis keeps the order of the steps, but not their durations. */

import type { TracedMachine, TracedMessage, TraceStep } from "../../course/trace/trace.ts";
import type { Arrow, Band, DiagramData, Emphasis, Mark } from "../diagram/model.ts";
import { foldAt, type Span } from "./folding.ts";

/** A step on the axis. Its messages have left by `end`. The steps of a fold share their time. */
export type TimedStep = TraceStep & { readonly time: number; readonly end: number; readonly isFolded: boolean };

/** In the diagram's units: the least room between steps, between turns of one node, for a message and for a letter of its label. */
const room = { step: 0.15, turn: 0.4, message: 1.1, letter: 0.115, departure: 0.3, fold: 0.6 };
/** In the same units: the arrows of a broadcast that end further apart need their own labels. */
const broadcastWidth = 1.5;
/** Among more arrows than these, an arrow fades: first those that are not among a problem's causes, then all. */
const crowds = { besideCauses: 6, any: 12 };

/** Gives each step the earliest time that leaves room for its arrow. */
export function timeSteps(steps: readonly TraceStep[], folds: readonly Span[]): readonly TimedStep[] {
  const sendings = new Map<string | undefined, number>();
  const turns = new Map<string | undefined, number>();
  let [time, end] = [0, room.step];
  return steps.map((step, at) => {
    const { node, sent = [] } = step.turn ?? {};
    const fold = foldAt(folds, at);
    if (fold === undefined) {
      const arrivals = endingIn(step).map((message) => {
        const sentAt = sendings.get(message.id);
        if (sentAt === undefined) return end + room.departure;
        return sentAt + Math.max(room.message, room.letter * labelOf(message).length);
      });
      time = Math.max(end + room.step, (turns.get(node) ?? 0) + room.turn, ...arrivals);
      end = sent.length > 0 ? time + room.departure : time;
    } else if (at === fold.first) {
      time = end + room.step + room.fold / 2;
      end = time + room.fold / 2;
    }
    turns.set(node, time);
    for (const { id } of sent) sendings.set(id, time);
    return { ...step, time, end, isFolded: fold !== undefined };
  });
}

/** The index of the step that is nearest to a time. For a fold, that is its first. */
export function stepNear(steps: readonly TimedStep[], time: number): number {
  const distances = steps.map((step) => Math.abs(step.time - time));
  return distances.indexOf(Math.min(...distances));
}

/** The whole run, in which the step `at` and the causes of a problem stand out. */
export function diagramOf(steps: readonly TimedStep[], folds: readonly Span[], at: number): DiagramData {
  const rows = steps[0]?.panels.map(({ name }) => name) ?? [];
  const emphasisOf = (step: TimedStep): Emphasis => {
    if (step === steps[at] || step.isCause) return "strong";
    return step.isRoutine || step.isFolded ? "faint" : "plain";
  };
  const firstMismatches = rows.map((row) => steps.find(({ turn }) => turn?.node === row && turn.mismatch));
  const marks = steps.flatMap((step, index) => {
    const [row, emphasis] = [step.turn?.node, emphasisOf(step)];
    if (row === undefined || step.isFolded) return [];
    const isViolation = step.isCause === true && index === steps.length - 1;
    const own = marksOf(step, isViolation, index === at, !isViolation && firstMismatches.includes(step));
    return own.map((mark) => ({ ...mark, row, at: step.time, emphasis }));
  });
  return {
    rows,
    arrows: arrowsOf(steps, at, emphasisOf).filter(({ from, to }) => rows.includes(from) && rows.includes(to)),
    bands: rows.flatMap((row) => [...bandsOf(steps, row, cutOf), ...bandsOf(steps, row, roleOf)]),
    marks,
    keepsArrowsClear: true,
    folds: folds.map(({ first, last }) => {
      const end = steps[first]?.end ?? 0;
      return { start: end - room.fold, end, label: `+${last - first + 1}` };
    }),
  };
}

/** The messages that arrive or are lost in a step. */
function endingIn({ messages }: TraceStep): readonly TracedMessage[] {
  return messages.filter(({ isWaiting }) => !isWaiting);
}

function arrowsOf(
  steps: readonly TimedStep[],
  at: number,
  emphasisOf: (step: TimedStep) => Emphasis,
): readonly Arrow[] {
  const senders = new Map<string | undefined, TimedStep>();
  const travelling = new Map<string | undefined, Arrow>();
  const arrows: Arrow[] = [];
  const chain = chainThrough(steps, at);
  const ending = new Set(steps.flatMap(endingIn).map(({ id }) => id));
  const hasCauses = steps.some(({ isCause }) => isCause);
  const isCrowded = ({ isCause }: TimedStep): boolean =>
    [...travelling.keys()].filter((id) => ending.has(id)).length >
    (hasCauses && !isCause ? crowds.besideCauses : crowds.any);
  for (const step of steps) {
    // A step without a time stands for those that the recording has left out.
    if (step.atUs === undefined) travelling.clear();
    for (const message of step.turn?.sent ?? []) {
      senders.set(message.id, step);
      // A message that has not arrived by the end is a stub, since its line would cross all later ones.
      const stub = { ...arrowOf(message, step === steps.at(-1) ? "plain" : "faint"), progress: 0.5 };
      if (!step.isFolded) travelling.set(message.id, { ...stub, start: step.time, end: step.end });
    }
    for (const message of endingIn(step)) {
      const sender = senders.get(message.id);
      travelling.delete(message.id);
      if (step.isFolded && (sender?.isFolded ?? true)) continue;
      const start = sender?.time ?? step.time - room.departure;
      const isSentIntoCut = message.loss === "cut" && sender === step && Boolean(step.cuts?.length);
      const isInCrowd = sender !== undefined && !chain.has(message.id) && isCrowded(step);
      const emphasis = isSentIntoCut || isInCrowd ? "faint" : emphasisOf(step);
      arrows.push({ ...arrowOf(message, emphasis), start, end: sender === step ? step.end : step.time });
    }
  }
  return [...labelledOnce(arrows), ...travelling.values()];
}

/** The ids of a step's messages, of the message that their sender was handling, and so on. They stand out in a crowd. */
function chainThrough(steps: readonly TimedStep[], at: number): ReadonlySet<string | undefined> {
  const chain = new Set(steps[at]?.turn?.sent.map(({ id }) => id));
  for (const step of steps.slice(0, at + 1).toReversed()) {
    const isLink = step === steps[at] || step.turn?.sent.some(({ id }) => chain.has(id));
    if (isLink) for (const { id } of endingIn(step)) chain.add(id);
  }
  return chain;
}

/** Of the arrows of a broadcast that end close together, one keeps its label: a strong one, if there is any. */
function labelledOnce(arrows: readonly Arrow[]): readonly Arrow[] {
  const keyOf = ({ from, start, label, isLost }: Arrow): string => JSON.stringify([from, start, label, isLost]);
  const strongLast = [...arrows, ...arrows.filter(({ emphasis }) => emphasis === "strong")];
  const labelled = new Map(strongLast.map((arrow) => [keyOf(arrow), arrow]));
  return arrows.map((arrow) => {
    const { to, end } = labelled.get(keyOf(arrow)) ?? arrow;
    const isCopy = to !== arrow.to && Math.abs((end ?? 0) - (arrow.end ?? 0)) < broadcastWidth;
    return isCopy ? { ...arrow, isCopy } : arrow;
  });
}

/** Faint arrows have no labels, which would hide the others. */
function arrowOf(message: TracedMessage, emphasis: Emphasis): Omit<Arrow, "start" | "end"> {
  const { from, to, tone = 0, loss } = message;
  return { from, to, tone, emphasis, isLost: loss !== undefined, label: emphasis === "faint" ? "" : labelOf(message) };
}

/** A reply that grants or refuses something says so. */
function labelOf({ label, fields = [] }: TracedMessage): string {
  if (/ (granted|refused)$/.test(label)) return label;
  const outcome = fields.find(({ name }) => /granted|success|^yes$|^ok$/i.test(name))?.text;
  if (outcome === "true") return `${label}: yes`;
  return outcome === "false" ? `${label}: no` : label;
}

function marksOf(
  step: TraceStep,
  isViolation: boolean,
  isShown: boolean,
  isFirstMismatch: boolean,
): readonly Pick<Mark, "look" | "label">[] {
  const { turn, prints = [] } = step;
  const printed = prints.slice(-1).map(({ text }) => ({ look: "print", label: text }) as const);
  const isRestart = turn?.input === "start" && step.atUs !== 0;
  const deed = isShown || step.isCause || isRestart ? deedOf(step) : undefined;
  const label = isFirstMismatch ? "saved differs from reported" : deed;
  const labelled = label === undefined ? {} : { label };
  if (turn?.error !== undefined) return [...printed, { look: "error", label: turn.error.verb ?? "threw" }];
  // If a run ends with its start, something is missing, and the node that started last is not to blame.
  if (turn?.input === "start" && step.atUs === 0) return [...printed, { label: "starts" }];
  // A run that makes no progress ends at an arbitrary turn, which a bare mark would blame.
  if (isViolation) return [...printed, { look: "error", label: label ?? "the run ends" }];
  if (turn?.input === "timer")
    return [...printed, { look: "timer", ...((isShown || isFirstMismatch || turn.timerMs === null) && labelled) }];
  return isShown || label !== undefined ? [...printed, labelled] : printed;
}

/** What a turn did and no arrow shows, in a few words. */
function deedOf({ turn, place, notes = [] }: TraceStep): string | undefined {
  if (turn === undefined) return undefined;
  // Unless a line has done something, the notes of a start only list the state that was loaded.
  if (turn.input === "start" && place === null) return "restarts";
  const subject = `${turn.node} `;
  const note = notes.findLast((each) => each.startsWith(subject));
  if (note !== undefined)
    return note.slice(subject.length).replace(/ (\(|when ).*| its log(?= up to)|(?<=^is stuck):.*|\.$/g, "");
  if (turn.input === "timer" && turn.timerMs === null) return "no timer left";
  const hasSaved = turn.saved.some(({ before }) => before !== undefined);
  return hasSaved && turn.sent.length === 0 ? "saves, sends nothing" : undefined;
}

type State = Pick<Band, "look" | "label" | "tone"> | null;

function bandsOf(steps: readonly TimedStep[], row: string, stateOf: (panel: TracedMachine, step: TraceStep) => State) {
  const changes: { readonly time: number; readonly state: State }[] = [];
  for (const step of steps) {
    const panel = step.panels.find(({ name }) => name === row);
    const state = panel === undefined ? null : stateOf(panel, step);
    if (state?.label !== changes.at(-1)?.state?.label) changes.push({ time: step.time, state });
  }
  return changes.flatMap(({ time, state }, at): readonly Band[] =>
    state === null ? [] : [{ ...state, row, start: time, end: changes[at + 1]?.time ?? null }],
  );
}

function roleOf({ look, role, dial, tone = 0 }: TracedMachine): State {
  if (look === "off") return { look: "down", label: "down" };
  if (role === undefined) return null;
  const label = dial === undefined ? role.text : `${role.text}, term ${dial.text}`;
  if (look === "strong") return { look: "bar", label, tone };
  if (dial?.look === "dashed") return { look: "dotted", label, tone };
  return role.look === "strong" ? { look: "line", label, tone } : null;
}

/** A node is cut off if its side has no majority. */
function cutOf({ name }: TracedMachine, { sides, panels }: TraceStep): State {
  const side = sides.find((each) => each.includes(name));
  const nodes = panels.filter(({ kind }) => kind === "board");
  return side !== undefined && 2 * side.length <= nodes.length ? { look: "cut", label: "cut off" } : null;
}
