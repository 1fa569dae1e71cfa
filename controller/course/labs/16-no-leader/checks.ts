/** Checks of a value that clients share without a leader. */

import { createCopies } from "../../../../device/algorithms/register/copies.ts";
import type { Json } from "../../../../device/json.ts";
import type { Body, Message, Node, Program } from "../../../../device/node/index.ts";
import type { Flight } from "../../../../sim/nodes/nodes.ts";
import type { Call, ClientRequest, SmallCase, SmallRun } from "../../../../sim/nodes/surprises.ts";
import { count, listed } from "../../../base/words.ts";
import type { Check, Problem } from "../../check.ts";
import type { Offer, PlayedRun } from "../../play/rules.ts";
import { unusedText } from "../../play/small-rules.ts";
import type { Finding } from "../../scenes/cases.ts";
import { type LongCase, withUnusualTexts } from "../../scenes/long-case.ts";
import { ScriptedRun } from "../../scenes/scripted-run.ts";
import { type SearchedCase, surpriseCheck } from "../../scenes/surprise-check.ts";
import { functionOf, type Learner, LearnerMistake, withFunctions } from "../../script/learner.ts";
import { learnersProgram, withLine } from "../../script/learners-program.ts";
import { durationUs, type FreeRun } from "../../search/free-run.ts";
import type { Copies, Copy, Register } from "../../types.ts";
import { judgeOrder, type RegisterPromise, readValue, registerCase } from "./register-cases.ts";
import { copyIn, registerLooks, registerNarrator } from "./register-looks.ts";

const key = "x";
/** Two rounds, each with the questions and answers of two nodes. */
const messagesPerRead = 8;

/** The check of one promise. */
export function registerCheck(promise: RegisterPromise): Check {
  return surpriseCheck({
    program: programOf,
    cases: cases[promise],
    longCases: promise === "atomic" ? [slowCopies, contestedRead, shortcuts] : [unusualTexts],
    random: {
      runs: { early: 0, late: promise === "atomic" ? 1_200 : 300 },
      setups: [
        { ids: registerCase.ids, stepsMax: 250, requestsMax: 60, given: "prompt answers" },
        { ids: registerCase.ids, stepsMax: 150, requestsMax: 30 },
        { ids: registerCase.ids, stepsMax: 250, requestsMax: 60, given: "prompt answers" },
        { ids: registerCase.ids, stepsMax: 400, requestsMax: 60, given: "one writer", style: "stalls" },
      ],
      faults: [],
      // Late answers matter only to requests that overlap at a node. Without them, a run gets further.
      isPrompt: ({ body }, { given }) => body.type === "answer" && given === "prompt answers",
      requestsAt: (node, run, given) => overlappingRequests(run, given === "one writer" ? run.ids : [node]),
    },
    aim: promise === "atomic" ? readAroundLoneCopy : undefined,
    judge: (run) => judge(run, promise),
    byHand: { requestsAt, isTooEarly, judge: (run, isOver) => (isOver ? judge : judgeAnswers)(run, promise) },
    patienceMs: 20_000,
    narrator: registerNarrator,
    looks: registerLooks(),
  });
}

const write = (node: string, value: string): ClientRequest => ({ node, body: { type: "write", value } });
const read = (node: string, pauseMs = 0): ClientRequest => ({ node, body: { type: "read" }, pauseMs });
const clientAt = (node: string): string => node.replace("n", "c");
const ask = (run: ScriptedRun, node: string, body: Body): Call => run.request(node, body, clientAt(node));
const isCopy = ({ body }: Message): boolean => Boolean(body["question"]?.copy);

/** A late answer has the same effect as a late question. */
function caseOf(...clients: SmallCase["clients"]): SmallCase {
  return { ...registerCase, clients, holdsOwnMessages: true, isRoutine: ({ body }) => body.type === "answer" };
}

/** One write and two reads. What the reads return does not depend on the writer's own question. */
const oneWrite: SearchedCase = {
  ...registerCase,
  isRoutine: (message) => message.body.type === "answer" || (message.src === "n1" && !isCopy(message)),
  surprisesMax: 3,
};

const cases: Record<RegisterPromise, readonly [SearchedCase, ...SearchedCase[]]> = {
  majority: [
    { ...oneWrite, surprisesMax: 2 },
    // Later writes replace earlier ones: at the same node, and at one whose name loses a tie.
    { ...caseOf([write("n3", "A"), write("n3", "B"), read("n1"), write("n1", "C"), read("n3")]), surprisesMax: 1 },
    // A write must not end before a majority has it.
    { ...caseOf([write("n1", "new"), read("n3")]), surprisesMax: 2 },
  ],
  atomic: [
    oneWrite,
    // Only the writer has the new copy, and the last reader cannot reach it.
    {
      ...caseOf([write("n1", "new")], [read("n2", 3), read("n3")]),
      isAlwaysLate: (message) =>
        message.src === "n1" ? isCopy(message) && message.dest !== "n1" : message.src === "n3" && message.dest === "n1",
      surprisesMax: 2,
    },
    // Two writes at the same time get the same number.
    { ...caseOf([write("n1", "A")], [write("n3", "B"), read("n1"), read("n3"), read("n2")]), surprisesMax: 2 },
  ],
};

/** In the long cases n1 writes, and at first only its own copy arrives. */
const isOfWrite = (message: Message): boolean => message.src === "n1" && message.dest !== "n1" && isCopy(message);

/** A write and a read wait longer for their copies than a node with a timeout does. */
const slowCopies: LongCase = {
  sizes: [1],
  run(learner) {
    const run = new ScriptedRun(learner, programOf(learner, false), registerCase.ids);
    run.isLate = (message) => isOfWrite(message) || (message.src === "n2" && isCopy(message));
    const calls = [ask(run, "n1", { type: "write", value: "new" }), ask(run, "n2", { type: "read" })];
    run.passYear(3_000);
    return readAtN3(run, [
      'A client writes "new" at n1, and another one reads at n2.',
      "For a year, only n1 has the new copy: all others are late.",
      ...calls.flatMap(answerText),
    ]);
  },
};

/** Each time a read at n2 asks for the newest copy, it finds a newer one that only n1 has. */
const contestedRead: LongCase = {
  // A try can ask several times.
  sizes: [3_100],
  run(learner, writesMax) {
    const run = new ScriptedRun(learner, programOf(learner, false), registerCase.ids);
    const isOfRead = ({ src, body }: Message) => src === "n2" && body.type === "question";
    run.isLate = (message) => isOfWrite(message) || isOfRead(message);
    const reading = ask(run, "n2", { type: "read" });
    let writing: Call | null = null;
    let writes = 0;
    while (reading.answer === null && writes < writesMax) {
      run.release((late) => late.filter(({ message }) => isOfWrite(message)));
      // A node gets its next write only when it has answered the last one.
      if (writing?.answer === null) break;
      writes += 1;
      writing = ask(run, "n1", { type: "write", value: `${writes}` });
      run.release((late) => late.filter(({ message }) => isOfRead(message) && message.dest !== "n3"));
    }
    return readAtN3(run, [
      "A client reads at n2.",
      `Each time n2 asks the others, n1 has begun another write, whose copies are late. This happens ${count(writes, "time")}.`,
      ...answerText(reading),
    ]);
  },
};

/** A request, and the nodes that its questions and copies reach. Without a `body`, an earlier request goes on. */
type Step = {
  readonly node: string;
  readonly body: Body | null;
  readonly asks: readonly string[];
  readonly stores: readonly string[];
};

/**
 * Schedules for code that skips a `store`, or mixes up two requests. `n1 write:A 12 1` writes "A" at n1. Its `newest` can reach
 * n1 and n2, and its `store` only n1. With `resume`, the node's oldest request goes on.
 */
const scripts = [
  // Reads overlap at one node, and one of them finds a newer copy.
  "n2 read 12 1, n1 write:A 12 1, n2 read 12 1, n2 read 12 1, n2 resume 12 12, n3 read 23 23",
  "n2 read 12 1, n1 write:A 12 1, n2 read 12 1, n2 read 23 1, n2 resume 12 12, n2 resume 23 23, n3 read 23 23",
  // Two copies have the same number, the same value, or both.
  "n3 write:B 12 3, n2 write:A 12 12, n1 read 12 12, n1 read 13 12, n2 read 12 12",
  "n1 write: 12 12, n2 read 12 12, n3 write:B 12 12, n1 write: 12 1, n2 read 12 12, n3 read 23 23",
  "n1 write:A 12 1, n2 write:A 12 12, n3 read 23 23",
  "n2 write:B 12 -, n3 write:A 12 3, n1 write:A 12 12, n2 resume 12 12, n1 read 13 12, n2 read 12 12",
  "n3 write:B 12 3, n2 write:A 12 12, n1 read 12 1, n1 read 13 1, n1 resume 12 12, n2 read 12 12",
  // A node reads its own unfinished write.
  "n1 write:A 12 1, n1 read 12 12, n3 read 23 23",
  // Numbers reach two digits.
  [..."ABCDEFGHIJK"].map((value) => `n1 write:${value} 12 12, n2 read 12 12`).join(", "),
].map((script) => script.split(", ").map(stepOf));

function stepOf(move: string): Step {
  const [node = "", request = "", asked = "", stored = ""] = move.split(" ");
  const [type, value] = request.split(":");
  const { body } = value === undefined ? read(node) : write(node, value);
  const nodesOf = (digits: string) => registerCase.ids.filter((id) => digits.includes(id.charAt(1)));
  return { node, body: type === "resume" ? null : body, asks: nodesOf(asked), stores: nodesOf(stored) };
}

const shortcuts: LongCase = { sizes: [...scripts.keys()], run: (learner, at) => playSteps(learner, scripts[at] ?? []) };

const unusualTexts = withUnusualTexts((learner, ...texts) => {
  const reading = stepOf("n2 read 12 12");
  const steps = texts.flatMap((text) => [{ ...reading, ...write("n1", text) }, reading]);
  return playSteps(learner, steps, "majority");
});

function playSteps(learner: Learner, steps: readonly Step[], promise: RegisterPromise = "atomic"): Finding | null {
  const run = new ScriptedRun(learner, programOf(learner, false), registerCase.ids);
  const story: string[] = [];
  const openCalls = () => run.calls.filter(({ answer }) => answer === null);
  for (const { node, body, asks, stores } of steps) {
    const open: Call[] = openCalls();
    if (body?.type === "write" && open.some((call) => call.node === node && call.body.type === "write")) continue;
    const arrives = (message: Message) =>
      message.src === node && (isCopy(message) ? stores : asks).includes(message.dest);
    run.isLate = (message) => message.body.type === "question" && !arrives(message);
    if (body === null) run.release((late) => oldestRound(late, node).filter(({ message }) => arrives(message)));
    else open.push(ask(run, node, body));
    const deed = body?.type === "write" ? `writes "${body["value"]}"` : "reads";
    const event = body === null ? `A request that waits at ${node} goes on` : `A client ${deed} at ${node}`;
    const reach = `\`newest\` can reach ${listed(asks)}, and \`store\` ${listed(stores) || "no node"}`;
    story.push(`${event}. ${reach}.`, ...open.flatMap(answerText));
  }
  const open = openCalls();
  run.endDelays(() => run.calls.every(({ answer }) => answer !== null));
  if (open.length > 0) story.push("All late messages arrive.", ...open.flatMap(answerText));
  return run.finding((ended) => judge(ended, promise), story);
}

/** The late messages of a node's oldest `newest` or `store` that has not reached a majority. */
function oldestRound(late: readonly Flight[], node: string): readonly Flight[] {
  const own = late.filter(({ by }) => by === node);
  const rounds = own.map((one) => own.filter(({ message }) => message.body["number"] === one.message.body["number"]));
  return rounds.find((round) => round.length > 1) ?? [];
}

/** Ends a long case with a read that cannot reach n1. Then all late messages arrive. */
function readAtN3(run: ScriptedRun, story: readonly string[]): Finding | null {
  run.isLate = ({ src, dest }) => src === "n3" && dest === "n1";
  const reading = ask(run, "n3", { type: "read" });
  run.endDelays(() => run.calls.every(({ answer }) => answer !== null));
  const ending = ["A client reads at n3. The request from n3 to n1 is late.", ...answerText(reading)];
  return run.finding((ended) => judge(ended, "atomic"), [...story, ...ending]);
}

/** A sentence about the answer to a call, if it has one so far. */
function answerText(call: Call): readonly string[] {
  return call.answer === null ? [] : [`${call.node} ${registerNarrator.answer?.(call)?.text}.`];
}

function judge(run: SmallRun, promise: RegisterPromise): Problem | null {
  const waiting = run.calls.find(({ answer }) => answer === null);
  if (waiting === undefined) return judgeAnswers(run, promise);
  const { node, body } = waiting;
  return { problem: `${node} never answers a ${body.type}. Is \`then\` called?`, stuck: [node] };
}

function judgeAnswers(run: SmallRun, promise: RegisterPromise): string | null {
  const { calls } = run;
  const writes = calls.filter(({ body }) => body.type === "write");
  for (const call of calls.filter(({ body, answer }) => body.type === "read" && answer !== null)) {
    const value = readValue(call);
    const sources = writes.filter((each) => each.body["value"] === value && !isBefore(call, each));
    if (sources.length === 0 && value !== null) return `A client read ${JSON.stringify(value)}, which no client wrote.`;
    const newer = writes.findLast((each) => isBefore(each, call) && sources.every((source) => isBefore(source, each)));
    if (newer === undefined) continue;
    return `A client read an old value at ${call.node}, although the write of "${newer.body["value"]}" had finished.`;
  }
  if (promise === "majority" || judgeOrder(run) === null) return null;
  return "The value went back in time: a client read a newer value, and a later read found an older one.";
}

/** Each node has one client, which waits for its answer. */
function requestsAt(node: string, run: PlayedRun): readonly Offer[] {
  if (run.calls.some((call) => call.node === node && call.answer === null)) return [];
  const [client, value, msg_id] = [clientAt(node), unusedText(run, "value"), run.calls.length + 1];
  return [
    { label: `write ${value}`, client, body: { type: "write", value, msg_id } },
    { label: "read", client, body: { type: "read", msg_id } },
  ];
}

/**
 * Reads overlap at a node, also with its write. A write has a new value, or one that may have been written before.
 *
 * @param writers The nodes whose open writes keep a new one from beginning. A lost write shows only if no other overlaps it.
 */
function overlappingRequests(run: PlayedRun, writers: readonly string[]): readonly Offer[] {
  const writes = [unusedText(run, "value"), "A", ""].map((value) => ({
    label: `write "${value}"`,
    body: { type: "write", value, msg_id: 1 },
  }));
  const reading = { label: "read", body: { type: "read", msg_id: 1 } };
  const mayWrite = !writers.some((writer) => isTooEarly(writer, { type: "write" }, run));
  return [reading, reading, reading, reading, ...(mayWrite ? writes : [])];
}

/** If a client has just got a value that two nodes lack, the next client reads from these two. */
function readAroundLoneCopy(run: FreeRun): void {
  const { nowUs } = run.world;
  const call = run.calls.find(({ answeredUs }) => answeredUs !== null && answeredUs > nowUs - durationUs.step);
  const value = call && (call.body["value"] ?? readValue(call));
  const lacking = call === undefined ? [] : run.ids.filter((id) => copyIn(run.world.savedBy(id)).value !== value);
  const pair = lacking.slice(0, 2);
  if (pair.length < 2) return;
  run.take({ kind: "request", node: pair[0] ?? "", offer: 0 });
  const isNear = ({ by, message, atUs }: Flight) => atUs > nowUs && pair.includes(by) && pair.includes(message.dest);
  for (let steps = 0; steps < messagesPerRead; steps += 1) run.take(run.nextStep(isNear));
}

/** Two writes at one node would get the same version. */
function isTooEarly(node: string, { type }: Call["body"], { calls }: PlayedRun): boolean {
  const open = calls.filter((call) => call.node === node && call.answer === null);
  return type === "write" && open.some(({ body }) => body.type === type);
}

function isBefore({ answeredUs }: Call, { sentUs }: Call): boolean {
  return answeredUs !== null && answeredUs <= sentUs;
}

function checked(copy: Copy): Copy {
  const { number, writer, value }: Partial<Copy> = Object(copy);
  if (Number.isFinite(number) && typeof writer === "string" && value !== undefined) return copy;
  throw new LearnerMistake("`store` needs a copy with a `number`, a `writer` and a `value`.");
}

function programOf(learner: Learner, isShown: boolean): Program {
  return learnersProgram(learner, (node) => {
    const { newest, store, handlers } = createCopies(node);
    const copies: Copies = {
      newest: (then) => newest(key, (copy) => then(copy as Copy)),
      store: (copy, then) => store(key, checked(copy), () => then?.()),
    };
    const register = functionOf<(node: Node, copies: Copies) => Register>(learner, "default")(node, copies);
    withFunctions(register, ["read", "write"]);
    const answer = (body: { value?: Json }) => (isShown ? withLine(body, learner) : body);
    return {
      ...handlers,
      read: (_body, request) => register.read((value) => node.reply(request, answer({ value }))),
      write: ({ value }, request) => register.write(value, () => node.reply(request, answer({}))),
    };
  });
}
