/** Checks for logical clocks, and for causal delivery: a reply must not arrive before the message it answers. */

import { bestEffort } from "../../../device/algorithms/broadcast/index.ts";
import { isBefore, type Vector } from "../../../device/algorithms/clock/index.ts";
import type { Json } from "../../../device/json.ts";
import type { Body, Handlers, Node } from "../../../device/node/index.ts";
import type { ClientRequest, SmallCase } from "../../../sim/nodes/surprises.ts";
import { broadcastCase, broadcastJudge } from "../../check/workloads/broadcast-cases.ts";
import {
  type CausalEvent,
  type ClockPromise,
  checkClocks,
  type StampedEvent,
} from "../../check/workloads/clock-runs.ts";
import { broadcastNarrator } from "../../report/broadcast-narrator.ts";
import { type EventsFigure, type FigureEvent, pictured } from "../../report/figure.ts";
import { count, ordinal } from "../../words.ts";
import type { Check, Failure, Sentence } from "../check.ts";
import { Delivery, placeOfDelivery } from "../delivery.ts";
import { copyFromLearner, functionOf, type Learner, LearnerMistake, withFunctions } from "../learner.ts";
import { learnersProgram } from "../learners-program.ts";
import { beat } from "../pulse.ts";
import { surpriseCheck } from "../surprise-check.ts";
import type { Clock, Letter } from "../types.ts";

/** A node sends a message to another one, which receives it before the next message is sent. */
type Sending = { readonly node: string; readonly to: string };

const ids = ["n1", "n2", "n3"];
const sendings: readonly Sending[] = ids.flatMap((node) => ids.filter((id) => id !== node).map((to) => ({ node, to })));
const messagesMax = 4;

/** The clock of n2 is 2 s slow. One second passes between two messages. */
const slowMs = { n1: 0, n2: 2_000, n3: 0 };
const startMs = 10_000;

/** Checks the clock that the learner exports as `name`, in all runs with up to four messages. */
export function clockCheck(name: string, promise: ClockPromise, isSmaller: (one: Json, other: Json) => boolean): Check {
  function repeat(learner: Learner, again: Json): Failure | null {
    const { figure, ...run } = runEvents(learner, name, again as Sending[]);
    const problem = checkClocks(promise, run.stamped, isSmaller);
    return problem === null ? null : { problem, found: "the same case as before", ...run, ...pictured(figure), again };
  }
  return {
    repeat,
    search(learner) {
      let runs = 0;
      let lists: (readonly Sending[])[] = [[]];
      for (let length = 1; length <= messagesMax; length += 1) {
        lists = lists.flatMap((list) => sendings.map((sending) => [...list, sending]));
        for (const list of lists) {
          runs += 1;
          if (checkClocks(promise, runEvents(learner, name, list).stamped, isSmaller) === null) continue;
          const failure = repeat(learner, list as Json);
          const found = `${count(length, "message")}, found in the ${ordinal(runs)} run`;
          if (failure !== null) return { summary: found, failure: { ...failure, found } };
        }
      }
      return { summary: `holds in all ${count(runs, "run")} with up to ${messagesMax} messages`, failure: null };
    },
  };
}

/** For `clockCheck`: compares numbers. */
export function isLess(one: Json, other: Json): boolean {
  return Number(one) < Number(other);
}

/** For `clockCheck`: compares counts by node. */
export function isVectorBefore(one: Json, other: Json): boolean {
  return isBefore(one as Vector, other as Vector);
}

/** Sends messages between new clocks. Returns them with their stamps, a row for each node, and sentences. */
function runEvents(learner: Learner, name: string, list: readonly Sending[]) {
  beat();
  let nowMs = startMs;
  const clocks = new Map(
    ids.map((id) => {
      const node = {
        id,
        ids,
        get nowMs() {
          return nowMs - slowMs[id as keyof typeof slowMs];
        },
      };
      return [
        id,
        withFunctions(functionOf<(node: unknown) => Clock<Json>>(learner, name)(node), ["tick", "receive"], name),
      ];
    }),
  );
  const latest = new Map<string, CausalEvent>();
  const stamped: StampedEvent[] = [];
  const story: Sentence[] = [];
  const drawn: FigureEvent[] = [];

  function add(
    node: string,
    mark: FigureEvent["mark"],
    cause: CausalEvent | null,
    stamp: Json | undefined,
  ): CausalEvent {
    const causes = [latest.get(node) ?? null, cause].filter((event) => event !== null);
    const event = { node, message: null, past: new Set(causes.flatMap((each) => [each, ...each.past])) };
    latest.set(node, event);
    if (stamp === undefined || stamp === null) throw new LearnerMistake(`The clock "${name}" returns no timestamp.`);
    // Copy the stamp: the learner's code may return the same object each time and mutate it.
    stamped.push({ event, stamp: copyFromLearner(stamp, "timestamp") });
    drawn.push({ node, mark, text: textOf(stamp) });
    return event;
  }

  for (const { node, to } of list) {
    nowMs += 1_000;
    const sent = clocks.get(node)?.tick();
    const cause = add(node, "●", null, sent);
    const message = copyFromLearner(sent, "timestamp");
    const received = clocks.get(to)?.receive(message);
    add(to, "▶", cause, received);
    const text = `${node} sends a message: ${textOf(message)}. ${to} receives it: ${textOf(received)}.`;
    story.push({ text, place: null });
  }
  const figure: EventsFigure = { kind: "events", nodes: ids, events: drawn };
  return { stamped, story, figure };
}

function textOf(stamp: Json | undefined): string {
  if (typeof stamp !== "object" || stamp === null) return String(stamp);
  return `{${Object.entries(stamp)
    .map(([id, number]) => `${id}: ${number}`)
    .join(", ")}}`;
}

/** What the learner writes: `tellAll` is a broadcast of lab 14. No node dies, so best effort is enough. */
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

/** The check that no node delivers an answer before its question. */
export const causalCheck: Check = surpriseCheck({
  program: (learner, isShown) => learnersProgram(learner, (node) => startCausal(learner, node, isShown), isShown),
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
  // Nodes do not die here, so a message that is never delivered is a mistake.
  judge: (run) => broadcastJudge("causal")(run) ?? broadcastJudge("best-effort")(run),
  narrator: broadcastNarrator,
  placeOfView: placeOfDelivery,
});

function startCausal(learner: Learner, node: Node, isShown: boolean): Handlers {
  const { deliver, read } = new Delivery(learner, isShown);
  const all = bestEffort<Letter>(node, (letter, from) => order.receive(letter, from));
  const order = functionOf<Causal>(learner, "causal")(node, (letter) => all.broadcast(letter), deliver);
  withFunctions(order, ["broadcast", "receive"], "causal");
  return {
    ...all.handlers,
    read,
    broadcast: ({ message }) => {
      order.broadcast(message);
      return {};
    },
  };
}
