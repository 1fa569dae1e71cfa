/** Checks for logical clocks, and for causal delivery: a reply must not arrive before the message it answers. */

import { isBefore, type Vector } from "../../../device/algorithms/clock/index.ts";
import type { Json } from "../../../device/json.ts";
import type { Body, Handlers, Node, Program } from "../../../device/node/index.ts";
import { createRandom, type Random } from "../../../device/random.ts";
import type { ClientRequest, Judge, SmallCase } from "../../../sim/nodes/surprises.ts";
import { count, ordinal } from "../../base/words.ts";
import { broadcastCase, broadcastJudge } from "../../check/workloads/broadcast-cases.ts";
import {
  type CausalEvent,
  type ClockPromise,
  checkClocks,
  type StampedEvent,
} from "../../check/workloads/clock-runs.ts";
import { broadcastNarrator } from "../../report/labs/broadcast-narrator.ts";
import { type EventsFigure, type FigureEvent, pictured } from "../../report/labs/figure.ts";
import { excerptOf, lined } from "../../report/trace/recording.ts";
import type { TracedMessage } from "../../report/trace/trace.ts";
import { type Check, type Failure, plainStory, type Sentence } from "../check.ts";
import { Delivery, placeOfDelivery } from "../delivery.ts";
import { beat } from "../judge/pulse.ts";
import { functionOf, type Learner, withFunctions } from "../learner.ts";
import { learnersProgram } from "../learners-program.ts";
import {
  type LongCase,
  sizesUpTo,
  withFirstSeeds,
  withLongCases,
  withRandomSteps,
  withUnusualTexts,
} from "../long-case.ts";
import { broadcastOffers } from "../play/small-rules.ts";
import { Caller, type Instance, orStop, Stop } from "../scenes/caller.ts";
import { type Reader, readJson, wrongResult } from "../scenes/results.ts";
import { boardsOf } from "../scenes/scene.ts";
import { ScriptedRun } from "../scenes/scripted-run.ts";
import { recordingOf } from "../scenes/tracing.ts";
import { surpriseCheck } from "../surprise-check.ts";
import type { Letter } from "../types.ts";

/** A node sends a message to another one, which receives it after `delay` further messages. Default: 0. */
type Sending = { readonly node: string; readonly to: string; readonly delay?: number };

const ids = ["n1", "n2", "n3"];
const sendings: readonly Sending[] = ids.flatMap((node) => ids.filter((id) => id !== node).map((to) => ({ node, to })));
const messagesMax = 4;
/** A larger cluster, and those of its nodes that act: their names are easy to confuse. */
const many = { ids: boardsOf(12), active: ["n1", "n2", "n11", "n12"] };

/** The clock of n2 is 2 s slow. One second passes between two messages. */
const slowMs = 2_000;
const startMs = 10_000;

/** A kind of clock: its guarantee, and how its timestamps are read and compared. */
type ClockKind = {
  readonly promise: ClockPromise;
  readonly readStamp: Reader<Json>;
  readonly isSmaller: (one: Json, other: Json) => boolean;
};

type ClockName = "lamport" | "vector";

const clockKinds: Record<ClockName, ClockKind> = {
  lamport: {
    promise: "consistent",
    readStamp(result, name) {
      if (isNumeric(result)) return result;
      throw wrongResult(name, result, "the timestamp, a number");
    },
    isSmaller: (one, other) => Number(one) < Number(other),
  },
  vector: {
    promise: "exact",
    readStamp(result, name) {
      const isObject = typeof result === "object" && result !== null && !(result instanceof Map);
      const counts = isObject ? Object.values(result) : null;
      const isVector = counts !== null && counts.length <= countsMax && counts.every((each) => isNumeric(each ?? 0));
      if (isVector) return readJson(result, name, "timestamp");
      throw wrongResult(name, result, "the timestamp, with a number for each node, such as { n1: 2, n2: 1 }");
    },
    isSmaller: (one, other) => isBefore(one as Vector, other as Vector),
  },
};

/** More than the events of any run, so a vector may even have a count for each event. */
const countsMax = 1_000;

function isNumeric(value: unknown): value is number | string {
  return Number.isFinite(typeof value === "string" ? Number(value) : value);
}

/** Checks the clock that the learner exports as `name`, in all runs with up to four messages. */
export function clockCheck(name: ClockName): Check {
  function repeat(learner: Learner, again: Json): Failure | null {
    const { problem, figure, story, recording } = runEvents(learner, name, again as Sending[]);
    if (problem === null) return null;
    return { problem, found: "the same case as before", story, recording, ...pictured(figure), again };
  }
  const small: Check = {
    repeat,
    search(learner) {
      let runs = 0;
      let lists: (readonly Sending[])[] = [[]];
      for (let length = 1; length <= messagesMax; length += 1) {
        lists = lists.flatMap((list) => sendings.map((sending) => [...list, sending]));
        for (const list of lists) {
          runs += 1;
          const failure = repeat(learner, list as Json);
          const found = `${count(length, "message")}, found in the ${ordinal(runs)} run`;
          if (failure !== null) return { summary: found, failure: { ...failure, found } };
        }
      }
      return { summary: `holds in all ${count(runs, "run")} with up to ${messagesMax} messages`, failure: null };
    },
  };
  // More events than a clock with a bound can count.
  const ring: LongCase = {
    sizes: sizesUpTo(150),
    run(learner, messages) {
      const list = Array.from({ length: messages }, (_, at) => ({
        node: `n${(at % 3) + 1}`,
        to: `n${((at + 1) % 3) + 1}`,
      }));
      const { problem, story, recording, isStopped } = runEvents(learner, name, list);
      if (problem === null) return null;
      const text = `A message goes round from n1 to n2, n3 and n1, and is sent ${count(messages, "time")}.`;
      return { problem, story: isStopped ? story : plainStory([text]), recording };
    },
  };
  const overtaking = withRandomSteps(20, drawSendings, (learner, list) => {
    const { problem, story, recording } = runEvents(learner, name, list, many.ids);
    if (problem === null) return null;
    return { problem, story: [...plainStory([`There are ${many.ids.length} nodes.`]), ...story], recording };
  });
  return withLongCases(small, [ring, overtaking]);
}

function drawSendings(random: Random): readonly Sending[] {
  return Array.from({ length: 30 }, () => {
    const node = random.pick(many.active);
    return { node, to: random.pick(many.active.filter((id) => id !== node)), delay: random.pick([0, 0, 2, 9]) };
  });
}

function startClock(
  learner: Learner,
  name: ClockName,
  id: string,
  nodes: readonly string[],
  trueMs: () => number,
): Instance {
  const random = createRandom(id);
  const node = {
    id,
    ids: nodes,
    random: () => random.between(0, 2 ** 30) / 2 ** 30,
    get nowMs() {
      return trueMs() - (id === "n2" ? slowMs : 0);
    },
  };
  return new Caller(learner, id).start(name, [node], ["tick", "receive"]);
}

/** Sends messages between new clocks. Returns what is wrong, a row for each node, and sentences. */
function runEvents(learner: Learner, name: ClockName, list: readonly Sending[], nodes: readonly string[] = ids) {
  beat();
  learner.journal.clear();
  const { promise, readStamp, isSmaller } = clockKinds[name];
  let nowMs = startMs;
  const clocks = new Map<string, Instance>();
  const latest = new Map<string, CausalEvent>();
  const stamped: StampedEvent[] = [];
  const story: Sentence[] = [];
  const drawn: FigureEvent[] = [];
  const recording = recordingOf(learner, nodes === ids ? ids : many.active);
  recording?.tell("Each node starts with a new clock.");

  /** Asks a node's clock for the timestamp of a sending, or of the arrival of `sent`. */
  function add(node: string, sent?: StampedEvent): StampedEvent {
    const clock = clocks.get(node);
    if (clock === undefined) throw new RangeError(`There is no node ${node}.`);
    const stamp =
      sent === undefined ? clock.call("tick", [], readStamp) : clock.call("receive", [sent.stamp], readStamp);
    const causes = [latest.get(node), sent?.event].filter((event) => event !== undefined);
    const event = { node, message: null, past: new Set(causes.flatMap((each) => [each, ...each.past])) };
    latest.set(node, event);
    stamped.push({ event, stamp });
    drawn.push({ node, mark: sent === undefined ? "●" : "▶", text: textOf(stamp) });
    recording?.set(node, lined("latest timestamp", textOf(stamp)));
    return { event, stamp };
  }

  const arrived: TracedMessage[] = [];
  const arrivals = list.map((): (() => string)[] => []);

  function send({ node, to, delay = 0 }: Sending, at: number): void {
    nowMs += 1_000;
    const sent = add(node);
    const sentText = textOf(sent.stamp);
    const traced = { from: node, to, label: sentText, content: recording === undefined ? "" : excerptOf(sent.stamp) };
    arrivals[Math.min(at + delay, list.length - 1)]?.unshift(() => {
      arrived.push(traced);
      const { stamp } = add(to, sent);
      return `${to} receives ${delay === 0 ? "it" : `the message ${sentText} of ${node}`}: ${textOf(stamp)}.`;
    });
    let text = `${node} sends a message: ${sentText}.`;
    try {
      for (const arrive of arrivals[at] ?? []) text += ` ${arrive()}`;
    } finally {
      story.push({ text, place: null });
      const waiting = arrived.includes(traced) ? [] : [{ ...traced, isWaiting: true }];
      recording?.tell(text, [...arrived.splice(0), ...waiting]);
    }
  }

  const stop = orStop(() => {
    for (const id of nodes)
      clocks.set(
        id,
        startClock(learner, name, id, nodes, () => nowMs),
      );
    for (const [at, sending] of list.entries()) send(sending, at);
  });
  const isStopped = stop instanceof Stop;
  const problem = isStopped ? stop.end({ story, recording }) : checkClocks(promise, stamped, isSmaller);
  const figure: EventsFigure = { kind: "events", nodes, events: drawn };
  return { problem, isStopped, story, figure, recording };
}

function textOf(stamp: Json): string {
  if (typeof stamp !== "object" || stamp === null) return String(stamp);
  return `{${Object.entries(stamp)
    .map(([id, number]) => `${id}: ${number}`)
    .join(", ")}}`;
}

/** What the learner writes: `tellAll` is a broadcast of lab 14. No node dies and no message is lost. */
type Causal = (
  node: Node,
  tellAll: (letter: Letter) => void,
  deliver: (message: string) => void,
) => { broadcast(message: string): void; receive(letter: Letter, from: string): void };

/** A person at a node writes the next message of `talk`, at once or after seeing the one with the index `answers`. */
type Utterance = readonly [node: string, answers?: number];

const talk = ["Lunch?", "Yes!", "Where?", "Here.", "When?", "Now."];

function talkOf(utterances: readonly Utterance[]): SmallCase {
  const clients = utterances.map(([node, answers], place): ClientRequest[] => {
    const when = ({ messages = [] }: Body) => answers === undefined || messages.includes(talk[answers]);
    return [{ node, body: { type: "broadcast", message: talk[place] }, when }];
  });
  return { ...broadcastCase("causal"), clients, surprises: ["late"] };
}

/** Nodes do not die here, so a message that is never delivered is a mistake. */
const judgeCausal: Judge = (run) => broadcastJudge("causal")(run) ?? broadcastJudge("best-effort")(run);

const shortTalksCheck = surpriseCheck({
  program: programOf,
  cases: [
    { ...talkOf([["n1"], ["n2", 0]]), surprisesMax: 2 },
    { ...talkOf([["n1"], ["n1", 0], ["n2", 1], ["n1", 2]]), surprisesMax: 3 },
    { ...talkOf([["n1"], ["n2", 0], ["n1", 1]]), reversesLate: true, surprisesMax: 3 },
    { ...talkOf([["n1"], ["n3"], ["n2", 1], ["n1", 2]]), surprisesMax: 2 },
  ],
  draw(random) {
    const answers = Array.from(
      { length: random.between(2, 6) },
      (_, place): Utterance => [random.pick(ids), random.between(0, place + 1)],
    );
    return { ...talkOf([[random.pick(ids)], ...answers]), reversesLate: random.chance(1, 2) };
  },
  judge: judgeCausal,
  byHand: {
    requestsAt: broadcastOffers,
    judge: (run, isOver) => (isOver ? judgeCausal : broadcastJudge("causal"))(run),
  },
  patienceMs: 20_000,
  narrator: broadcastNarrator,
  placeOfView: placeOfDelivery,
});

/** The check that no node delivers an answer before its question. */
export const causalCheck = withLongCases(withFirstSeeds(shortTalksCheck, 50), [
  longTalk("in reverse order"),
  longTalk("in order"),
  { ...longTalk("in reverse order", many.ids, "n11"), sizes: [3, 30] },
  withUnusualTexts((learner, one, other) => {
    const run = new ScriptedRun(learner, programOf(learner, false), ids, { type: "read" });
    for (const message of [one, other]) run.request("n1", { type: "broadcast", message });
    run.waitFor(() => ids.every((id) => run.viewOf(id)["messages"]?.length >= 2));
    return run.finding(judgeCausal, [`A person at n1 writes "${one}", and then "${other}".`]);
  }),
]);

/**
 * All letters of a talk wait at n3 for the first one. Whichever way a node walks through its list of them, in one of the
 * two orders it finds only one ready letter in each pass.
 */
function longTalk(order: "in order" | "in reverse order", nodes: readonly string[] = ids, partner = "n2"): LongCase {
  return {
    // Simple right answers take cubic time.
    sizes: sizesUpTo(150),
    run(learner, letters) {
      const run = new ScriptedRun(learner, programOf(learner, false), nodes, { type: "read" });
      const hasAll = (id: string, number: number) => run.viewOf(id)["messages"]?.length >= number;
      run.isLate = ({ dest }) => dest === "n3";
      for (let number = 1; number <= letters; number += 1) {
        const node = number % 2 === 1 ? "n1" : partner;
        if (!run.waitFor(() => hasAll(node, number - 1))) break;
        run.request(node, { type: "broadcast", message: `${number}` });
      }
      run.isLate = () => false;
      run.release((late) => (order === "in order" ? late.slice(1) : late.slice(1).reverse()));
      run.passYear();
      run.release();
      run.waitFor(() => nodes.every((id) => hasAll(id, letters)));
      return run.finding(judgeCausal, [
        `People at n1 and ${partner} write ${count(letters, "message")} in turn, from "1" to "${letters}". Each answers the one before.`,
        `n3 receives all but "1", ${order}.`,
        'A year later, n3 receives "1".',
      ]);
    },
  };
}

function programOf(learner: Learner, isShown: boolean): Program {
  return learnersProgram(learner, (node) => startCausal(learner, node, isShown), isShown);
}

function startCausal(learner: Learner, node: Node, isShown: boolean): Handlers {
  const { deliver, read } = new Delivery(learner, isShown);
  const tellAll = (letter: Letter) => {
    for (const other of node.ids) if (other !== node.id) node.send(other, { type: "letter", message: letter });
    order.receive(letter, node.id);
  };
  const order = functionOf<Causal>(learner, "causal")(node, tellAll, deliver);
  withFunctions(order, ["broadcast", "receive"], "causal");
  return {
    read,
    letter: ({ message }, { src }) => void order.receive(message, src),
    broadcast: ({ message }) => {
      order.broadcast(message);
      return {};
    },
  };
}
