/** Checks for logical clocks, and for causal delivery: a reply must not arrive before the message it answers. */

import type { Body, Handlers, Node, Program } from "../../../../device/node/index.ts";
import type { ClientRequest, Judge, SmallCase } from "../../../../sim/nodes/surprises.ts";
import { count } from "../../../base/words.ts";
import { type FigureEvent, pictured } from "../../../experiment/report/figure.ts";
import { type Check, plainStory, type Sentence } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import { askToSend, type Exchange, playOfExchanges } from "../../play/exchanges.ts";
import { broadcastOffers } from "../../play/small-rules.ts";
import { problemOfRun } from "../../scenes/caller.ts";
import { caseCheck, type Finding } from "../../scenes/cases.ts";
import { createDelivery } from "../../scenes/delivery.ts";
import { type LongCase, sizesUpTo, withLongCases, withUnusualTexts } from "../../scenes/long-case.ts";
import { boardsOf } from "../../scenes/scene.ts";
import { surpriseCheck } from "../../scenes/surprise-check.ts";
import { functionOf, type Learner, withFunctions } from "../../script/learner.ts";
import { confirming, learnersProgram } from "../../script/learners-program.ts";
import { withRandomRuns } from "../../search/random-runs.ts";
import type { Scenario } from "../../search/scenario.ts";
import type { Letter } from "../../types.ts";
import { BroadcastRun, broadcastJudge, broadcastsOf } from "../14-tell-everybody/broadcast-cases.ts";
import { broadcastNarrator } from "../14-tell-everybody/broadcast-narrator.ts";
import { clockRules } from "./clock-rules.ts";
import type { StampedEvent } from "./clock-runs.ts";
import { type ClockName, Clocks, stampText } from "./clocks.ts";

/** A node sends a message to another one, which receives it at once. */
type Sending = { readonly node: string; readonly to: string };

const ids = ["n1", "n2", "n3"];
const sendings: readonly Sending[] = ids.flatMap((node) => ids.filter((id) => id !== node).map((to) => ({ node, to })));
const messagesMax = 4;
/** In a cluster of 12, these nodes act: their names are easy to confuse. */
const setup = { ids: ["n1", "n2", "n11", "n12"], given: 12, stepsMax: 80, requestsMax: 40 };

/** Checks the clock that the learner exports as `name`, in all runs with up to four messages. */
export function clockCheck(name: ClockName): Check {
  const small = caseCheck<readonly Sending[]>({
    noun: "run",
    list: () => sendings.map((sending) => [sending]),
    run(learner, list, all) {
      if (list.length < messagesMax) all.push(...sendings.map((sending) => [...list, sending]));
      return runEvents(learner, name, list);
    },
    found: (nth, { length }) => `${count(length, "message")}, found in the ${nth} run`,
    summary: (counted) => `holds in all ${counted} with up to ${messagesMax} messages`,
  });
  // More events than a clock with a bound can count.
  const ring: LongCase = {
    sizes: sizesUpTo(150),
    run(learner, length) {
      const list = Array.from({ length }, (_, at) => ({ node: `n${(at % 3) + 1}`, to: `n${((at + 1) % 3) + 1}` }));
      const { problem, story = [], play } = runEvents(learner, name, list) ?? {};
      if (problem === undefined) return null;
      const text = `A message goes round from n1 to n2, n3 and n1, and is sent ${count(length, "time")}.`;
      return { problem, story: story.at(-1)?.isStop ? story : plainStory([text]), play };
    },
  };
  const skewed: LongCase = {
    sizes: [2, 48, 365 * 24],
    run(learner, hours) {
      const { problem, story = [] } = runEvents(learner, name, sendings, hours * 3_600_000) ?? {};
      if (problem === undefined) return null;
      return { problem, story: [...plainStory([`The clock of n2 is ${count(hours, "hour")} slow.`]), ...story] };
    },
  };
  const rulesOf: Scenario["rulesOf"] = (learner, play, narrate) => clockRules(learner, name, play, narrate);
  const playing: Check["playing"] = {
    usual: { ids, given: ids.length },
    rulesOf: (learner, play) => clockRules(learner, name, play),
  };
  const scenario: Scenario = { runs: { early: 40, late: 200 }, setups: [setup], faults: [], rulesOf };
  const check = withRandomRuns(withLongCases({ ...small, playing }, [ring, skewed]), scenario);
  return { ...check, seeds: { ...check.seeds, text: `random runs of ${setup.ids.length} of ${setup.given} nodes` } };
}

/** Sends messages between new clocks. */
function runEvents(learner: Learner, name: ClockName, list: readonly Sending[], skewMs?: number): Finding | null {
  beat();
  learner.journal.clear();
  const clocks = new Clocks(learner, name, ids, skewMs);
  const story: Sentence[] = [];
  const events: FigureEvent[] = [];
  const exchanges: Exchange[] = [];

  function add(node: string, sent?: StampedEvent): StampedEvent {
    const stamped = clocks.stamp(node, sent);
    events.push({ node, mark: sent === undefined ? "●" : "▶", text: stampText(stamped.stamp) });
    return stamped;
  }

  const problem = problemOfRun({ story }, () => {
    for (const id of ids) clocks.start(id);
    for (const { node, to } of list) {
      const asking = askToSend(node, to);
      exchanges.push(asking, { arrivalOf: asking });
      const sent = add(node);
      const sentence = { text: `${node} sends a message: ${stampText(sent.stamp)}.`, place: null };
      story.push(sentence);
      sentence.text += ` ${to} receives it: ${stampText(add(to, sent).stamp)}.`;
    }
    return clocks.judge();
  });
  if (problem === null) return null;
  const play = learner.tracedLines && playOfExchanges(ids, ids.length, "message", exchanges);
  return { problem, story, play, ...pictured({ kind: "events", nodes: ids, events }) };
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

function talkOf(utterances: readonly Utterance[], nodes = 3): SmallCase {
  const requests = utterances.map(([node, answers], place): ClientRequest => {
    const when = ({ messages = [] }: Body) => answers === undefined || messages.includes(talk[answers]);
    return { node, body: { type: "broadcast", message: talk[place] }, when };
  });
  return { ...broadcastsOf(nodes, requests), surprises: ["late"] };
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
    { ...talkOf([["n1"], ["n2"], ["n3"], ["n4"], ["n5"], ["n6", 4]], 6), surprisesMax: 1 },
  ],
  longCases: [
    longTalk("in reverse order"),
    longTalk("in order"),
    { ...longTalk("in reverse order", 12, "n11"), sizes: [3, 30] },
    withUnusualTexts((learner, one, other) => {
      const run = new BroadcastRun(learner, programOf(learner, false), 3);
      run.isLate = ({ dest }) => dest === "n3";
      for (const message of [one, other]) run.write("n1", message);
      if (run.waitFor(() => run.deliveredAt("n2") >= 2)) run.write("n2", "Why?");
      run.release((late) => late.toReversed());
      run.finish();
      return run.finding(judgeCausal, [
        `A person at n1 writes "${one}", and then "${other}". A person at n2 answers "Why?".`,
        "n3 receives these letters in reverse order.",
      ]);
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
});

/**
 * All letters of a talk wait at n3 for the first one. Whichever way a node walks through its list of them, in one of the
 * two orders it finds only one ready letter in each pass.
 */
function longTalk(order: "in order" | "in reverse order", nodes = 3, partner = "n2"): LongCase {
  return {
    // Simple right answers take cubic time.
    sizes: sizesUpTo(150),
    run(learner, letters) {
      const run = new BroadcastRun(learner, programOf(learner, false), nodes);
      run.isLate = ({ dest }) => dest === "n3";
      for (let number = 1; number <= letters; number += 1) {
        const node = number % 2 === 1 ? "n1" : partner;
        if (!run.waitFor(() => run.deliveredAt(node) >= number - 1)) break;
        run.write(node, `${number}`);
      }
      run.isLate = () => false;
      run.release((late) => (order === "in order" ? late.slice(1) : late.slice(1).reverse()));
      run.passYear();
      run.finish();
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
  const { deliver, read } = createDelivery(learner, isShown);
  const tellAll = (letter: Letter) => {
    for (const other of node.ids) if (other !== node.id) node.send(other, { type: "letter", message: letter });
    order.receive(letter, node.id);
  };
  const order = functionOf<Causal>(learner, "causal")(node, tellAll, deliver);
  withFunctions(order, ["broadcast", "receive"], "causal");
  return {
    read,
    letter: ({ message }, { src }) => void order.receive(message, src),
    broadcast: confirming(({ message }) => order.broadcast(message)),
  };
}
