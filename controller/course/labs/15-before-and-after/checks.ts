/** Checks for logical clocks, and for causal delivery: a reply must not arrive before the message it answers. */

import type { Json } from "../../../../device/json.ts";
import type { Body, Handlers, Node, Program } from "../../../../device/node/index.ts";
import { createRandom, type Random } from "../../../../device/random.ts";
import type { ClientRequest, Judge, SmallCase } from "../../../../sim/nodes/surprises.ts";
import { count, ordinal } from "../../../base/words.ts";
import { type EventsFigure, type FigureEvent, pictured } from "../../../experiment/report/figure.ts";
import { type Check, type Failure, plainStory, type Sentence } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import { askToSend, type Exchange, movesOf } from "../../play/exchanges.ts";
import { broadcastOffers } from "../../play/small-rules.ts";
import { orStop, Stop } from "../../scenes/caller.ts";
import { Delivery, placeOfDelivery } from "../../scenes/delivery.ts";
import { type LongCase, sizesUpTo, smallestOf, withLongCases, withUnusualTexts } from "../../scenes/long-case.ts";
import { boardsOf } from "../../scenes/scene.ts";
import { ScriptedRun } from "../../scenes/scripted-run.ts";
import { surpriseCheck } from "../../scenes/surprise-check.ts";
import { functionOf, type Learner, withFunctions } from "../../script/learner.ts";
import { learnersProgram } from "../../script/learners-program.ts";
import type { Letter } from "../../types.ts";
import { broadcastCase, broadcastJudge } from "../14-tell-everybody/broadcast-cases.ts";
import { broadcastNarrator } from "../14-tell-everybody/broadcast-narrator.ts";
import { clockRules } from "./clock-rules.ts";
import type { StampedEvent } from "./clock-runs.ts";
import { type ClockName, Clocks, stampText } from "./clocks.ts";

/** A node sends a message to another one, which receives it after `delay` further messages. Default: 0. */
type Sending = { readonly node: string; readonly to: string; readonly delay?: number };

const ids = ["n1", "n2", "n3"];
const sendings: readonly Sending[] = ids.flatMap((node) => ids.filter((id) => id !== node).map((to) => ({ node, to })));
const messagesMax = 4;
/** A larger cluster, and those of its nodes that act: their names are easy to confuse. */
const many = { ids: boardsOf(12), active: ["n1", "n2", "n11", "n12"] };

/** Checks the clock that the learner exports as `name`, in all runs with up to four messages. */
export function clockCheck(name: ClockName): Check {
  function repeat(learner: Learner, again: Json): Failure | null {
    const { problem, figure, story, play } = runEvents(learner, name, again as Sending[]);
    if (problem === null) return null;
    return { problem, found: "the same case as before", story, play, ...pictured(figure), again };
  }
  const small: Check = {
    repeat,
    playing: { usual: { ids, given: ids.length }, rulesOf: (learner, play) => clockRules(learner, name, play) },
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
      const { problem, story, play, isStopped } = runEvents(learner, name, list);
      if (problem === null) return null;
      const text = `A message goes round from n1 to n2, n3 and n1, and is sent ${count(messages, "time")}.`;
      return { problem, story: isStopped ? story : plainStory([text]), play };
    },
  };
  function overtaking(learner: Learner, list: readonly Sending[], found: string): Failure | null {
    const { problem, story, play } = runEvents(learner, name, list, many.ids);
    const sentences = [...plainStory([`There are ${many.ids.length} nodes.`]), ...story];
    return problem === null ? null : { problem, found, picture: [], story: sentences, play, again: { many: list } };
  }
  const check: Check = {
    ...small,
    seeds: { early: 20, late: 50, text: `random runs of ${many.ids.length} nodes` },
    repeat: (learner, again) =>
      Array.isArray(again)
        ? repeat(learner, again)
        : overtaking(learner, Object(again).many, "the same case as before"),
    trySeed: (learner, seed) =>
      smallestOf(drawSendings(createRandom(seed)), (list) => overtaking(learner, list, `a random run, seed ${seed}`)),
  };
  return withLongCases(check, [ring]);
}

function drawSendings(random: Random): readonly Sending[] {
  return Array.from({ length: 30 }, () => {
    const node = random.pick(many.active);
    return { node, to: random.pick(many.active.filter((id) => id !== node)), delay: random.pick([0, 0, 2, 9]) };
  });
}

/** Sends messages between new clocks. Returns what is wrong, a row for each node, and sentences. */
function runEvents(learner: Learner, name: ClockName, list: readonly Sending[], nodes: readonly string[] = ids) {
  beat();
  learner.journal.clear();
  const clocks = new Clocks(learner, name, nodes);
  const story: Sentence[] = [];
  const drawn: FigureEvent[] = [];
  const exchanges: Exchange[] = [];

  function add(node: string, sent?: StampedEvent): StampedEvent {
    const stamped = clocks.stamp(node, sent);
    drawn.push({ node, mark: sent === undefined ? "●" : "▶", text: stampText(stamped.stamp) });
    return stamped;
  }

  const arrivals = list.map((): (() => string)[] => []);

  function send({ node, to, delay = 0 }: Sending, at: number): void {
    const asking = askToSend(node, to);
    exchanges.push(asking);
    const sent = add(node);
    const sentText = stampText(sent.stamp);
    arrivals[Math.min(at + delay, list.length - 1)]?.unshift(() => {
      exchanges.push({ arrivalOf: asking });
      const { stamp } = add(to, sent);
      return `${to} receives ${delay === 0 ? "it" : `the message ${sentText} of ${node}`}: ${stampText(stamp)}.`;
    });
    let text = `${node} sends a message: ${sentText}.`;
    try {
      for (const arrive of arrivals[at] ?? []) text += ` ${arrive()}`;
    } finally {
      story.push({ text, place: null });
    }
  }

  const stop = orStop(() => {
    for (const id of nodes) clocks.start(id);
    for (const [at, sending] of list.entries()) send(sending, at);
  });
  const isStopped = stop instanceof Stop;
  const problem = isStopped ? stop.end({ story }) : clocks.judge();
  const active = nodes === ids ? ids : many.active;
  const play = learner.tracedLines && {
    ids: active,
    given: nodes.length,
    seed: 1,
    moves: movesOf(active, "message", exchanges),
  };
  const figure: EventsFigure = { kind: "events", nodes, events: drawn };
  return { problem, isStopped, story, figure, play };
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
const judgeCausal: Judge = (run) =>
  (broadcastJudge("causal")(run) ?? broadcastJudge("best-effort")(run))?.problem ?? null;

/** The check that no node delivers an answer before its question. */
export const causalCheck = surpriseCheck({
  program: programOf,
  cases: [
    { ...talkOf([["n1"], ["n2", 0]]), surprisesMax: 2 },
    { ...talkOf([["n1"], ["n1", 0], ["n2", 1], ["n1", 2]]), surprisesMax: 3 },
    { ...talkOf([["n1"], ["n2", 0], ["n1", 1]]), reversesLate: true, surprisesMax: 3 },
    { ...talkOf([["n1"], ["n3"], ["n2", 1], ["n1", 2]]), surprisesMax: 2 },
  ],
  longCases: [
    longTalk("in reverse order"),
    longTalk("in order"),
    { ...longTalk("in reverse order", many.ids, "n11"), sizes: [3, 30] },
    withUnusualTexts((learner, one, other) => {
      const run = new ScriptedRun(learner, programOf(learner, false), ids, { type: "read" });
      for (const message of [one, other]) run.request("n1", { type: "broadcast", message });
      run.waitFor(() => ids.every((id) => run.viewOf(id)["messages"]?.length >= 2));
      return run.finding(judgeCausal, [`A person at n1 writes "${one}", and then "${other}".`]);
    }),
  ],
  random: {
    runs: { early: 100, late: 2_000 },
    setups: [
      { ids, stepsMax: 24, requestsMax: 6 },
      { ids: boardsOf(4), stepsMax: 40, requestsMax: 8 },
      { ids, stepsMax: 50, requestsMax: 14 },
      { ids: boardsOf(6), stepsMax: 50, requestsMax: 8 },
    ],
    faults: [],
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
