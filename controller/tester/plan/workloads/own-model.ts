/** The workload of `adrift test --model`: a user's generator makes the requests, and the user's model judges the answers. */

import { messageOf } from "../../../../device/errors.ts";
import { type Body, errorCodes } from "../../../../device/node/message.ts";
import { createRandom, type Random } from "../../../../device/random.ts";
import { count, listed } from "../../../base/words.ts";
import { excerpt } from "../../../check/history/history.ts";
import { timeCalls } from "../../../check/own-model/calls.ts";
import { isPlain } from "../../../check/own-model/data.ts";
import { GuardedModel } from "../../../check/own-model/guarded-model.ts";
import { type Call, type Model, ModelError } from "../../../check/own-model/model.ts";
import { findDoubts, readsAbout } from "../../../check/workloads/doubted-reads.ts";
import type { HttpEnding } from "../../../check/workloads/http-calls.ts";
import { modelCallOf } from "../../../check/workloads/model-calls.ts";
import { findNonJson } from "../../../check/workloads/model-misfit.ts";
import { DrawAhead, type DrawContext } from "./draw-ahead.ts";
import { judgeWithinHeap } from "./heap-limit.ts";
import { checkedOutcome, HttpOutcomes, httpMessageOf } from "./http-model.ts";
import { mostLike } from "./likeness.ts";
import type { Doubts, EndDecisions, EndDemands, Requests, Workload } from "./workload.ts";

/** The exports of a model file. The results of its functions are not yet validated. */
export type ModelFile = {
  readonly model: Model<unknown, Body>;
  readonly generate: (random: Random, context: object) => unknown;
  readonly finalReads: (calls: readonly Call[]) => unknown;
  readonly mayWait?: ((request: Body) => unknown) | undefined;
  readonly nodesWithClients?: ((nodes: readonly string[]) => unknown) | undefined;
  readonly timeoutMs: number;
  readonly demands: EndDemands;
  /** Set if the requests are for HTTP servers. */
  readonly http?: {
    readonly outcomeOf?: ((ending: HttpEnding, request: Body) => unknown) | undefined;
    readonly readinessRequest?: Body | undefined;
  };
};

/** Runs a user's code with the time limit for that task, and reports a `ModelError`. */
export type RunUserCode = <Result>(task: UserTask, work: () => Result) => Result;

type UserTask = "generate" | "finalReads" | "mayWait" | "nodesWithClients" | "outcomeOf" | "step" | "check";

/** What the workloads of all model files share. */
export const modelProtocol = {
  answers: {},
  answeringErrors: { "*": [errorCodes.keyDoesNotExist, errorCodes.keyAlreadyExists, errorCodes.preconditionFailed] },
  isUserDefined: true,
} as const;

/** The rehearsal ends at the first of these limits, since it keeps its requests. */
const rehearsal = { requests: 100, textBytes: 4 << 20 } as const;
/** How often the generator is asked for one probe, and within one time limit. Only one of these requests is sent. */
const candidateLimits = { total: 200, batch: 20 } as const;

/** The workload of a model file. */
export function modelWorkload(file: ModelFile, runUserCode: RunUserCode): Workload {
  let isRunning = false;
  const run: RunUserCode = (task, work) => {
    isRunning = true;
    const result = runUserCode(task, work);
    isRunning = false;
    return result;
  };
  // The end of a run asks about the same requests many times, and each call of user code starts a watchdog.
  const waits = new Map<string, boolean>();
  const http = httpOutcomesOf(file, run);
  return {
    ...modelProtocol,
    demands: file.demands,
    isRunning: () => isRunning,
    http,
    nodesWithClients: clientChoiceOf(file, run),
    readinessRequest: file.http?.readinessRequest,
    patienceMs: file.timeoutMs,
    mayWait: (request) => {
      if (file.mayWait === undefined) return false;
      const key = JSON.stringify(request);
      const mayWait = waits.get(key) ?? run("mayWait", () => askMayWait(file, request));
      waits.set(key, mayWait);
      return mayWait;
    },
    start: (random) => startRequests(file, run, random, http),
    judge: (calls, { checkStepsMax }) => run("check", () => judgeWithinHeap(file.model, calls, checkStepsMax)),
  };
}

/** Whether the generator's first request is one for an HTTP server, which has a method and a path but no type. */
export function speaksHttp({ generate }: Pick<ModelFile, "generate">, run: RunUserCode): boolean {
  const make = () => generate(createRandom("rehearsal").fork("0"), { index: 0, client: 0, calls: [] });
  const first = run("generate", () => callTwice(`generate, with ${count(0, "ended call")},`, make));
  return isPlain(first) && first["type"] === undefined && ("method" in first || "path" in first);
}

/** Tries the generator and the model on each other, so that most mistakes show before any node starts. */
export function rehearse(file: ModelFile, run: RunUserCode): void {
  const draw = () => {
    const { next } = startRequests(file, run, createRandom("rehearsal"));
    const drawn: Body[] = [];
    for (let bytes = 0; drawn.length < rehearsal.requests && bytes < rehearsal.textBytes;) {
      drawn.push(next(0));
      bytes += JSON.stringify(drawn.at(-1)).length;
    }
    return drawn;
  };
  const inputs = draw();
  const again = draw();
  run("step", () => {
    for (const [index, input] of inputs.entries()) requireSame("generate", input, again[index]);
    for (const input of inputs) askMayWait(file, input);
    const model = new GuardedModel(file.model);
    for (const call of timeCalls(inputs.map((input) => ({ input, start: 0 }))).timed) {
      model.partOf(call);
      model.answersTo(model.initial, call);
    }
  });
}

/** Remembers its choice, since each call of user code starts a watchdog. */
function clientChoiceOf({ nodesWithClients: choose }: ModelFile, run: RunUserCode): Workload["nodesWithClients"] {
  if (choose === undefined) return undefined;
  const choices = new Map<string, readonly string[]>();
  return (nodes) => {
    const ask = () =>
      checkedNodes(
        callTwice("nodesWithClients", () => choose([...nodes])),
        nodes,
      );
    const chosen = choices.get(nodes.join()) ?? run("nodesWithClients", ask);
    choices.set(nodes.join(), chosen);
    return chosen;
  };
}

function checkedNodes(chosen: unknown, nodes: readonly string[]): readonly string[] {
  if (!Array.isArray(chosen) || chosen.length === 0) {
    throw new ModelError(
      `nodesWithClients gives ${chosen === undefined ? "nothing" : shown(chosen)}. It must be a list of one or more nodes, such as ["${nodes[0]}"], or a ` +
        "function that chooses them, such as (nodes) => nodes.slice(0, 1).",
    );
  }
  const strangers = chosen.filter((name) => !nodes.includes(name));
  if (strangers.length === 0) return nodes.filter((node) => chosen.includes(node));
  throw new ModelError(
    `nodesWithClients names ${shown(strangers[0] ?? null)}, which is no node. The nodes are ${listed(nodes)}.`,
  );
}

function httpOutcomesOf({ http }: ModelFile, run: RunUserCode): HttpOutcomes | undefined {
  if (http === undefined) return undefined;
  const { outcomeOf } = http;
  return new HttpOutcomes((endingOf, request) => {
    if (outcomeOf === undefined) return undefined;
    const ask = () => checkedOutcome(outcomeOf(endingOf(), structuredClone(request)), endingOf());
    return run("outcomeOf", () => callTwice("outcomeOf", ask));
  });
}

function startRequests(file: ModelFile, run: RunUserCode, random: Random, http?: HttpOutcomes): Requests {
  const check = file.http === undefined ? requestOf : httpRequestOf;
  const { model, generate, finalReads, timeoutMs, demands } = file;
  const calls: Call[] = [];
  const requests: Body[] = [];
  const doubts: Doubts[] = [];
  let reads: readonly Body[] = [];
  let laterReads: readonly Body[] = [];
  const make = (label: string, contextOf: () => DrawContext): Body =>
    callTwice(`generate, with ${count(calls.length, "ended call")},`, () =>
      check("generate", generate(random.fork(label), contextOf())),
    );
  const draw = (client: number, label: string): Body =>
    run("generate", () => make(label, () => ({ index: requests.length, client, calls })));
  const ahead = new DrawAhead(
    (context) => make(String(context.index), () => context),
    (work) => run("generate", work),
  );
  const take = (request: Body): Body => {
    requests.push(request);
    return request;
  };
  const allReads = () => run("finalReads", () => callTwice("finalReads", () => readsOf(finalReads(calls), check)));
  // The batches double, since most searches end at once, and each call of user code starts a watchdog.
  function* candidates(client: number): Iterable<Body> {
    const contextOf = () => ({ index: requests.length, client, calls });
    for (let made = 0; made < candidateLimits.total;) {
      const length = Math.min(made + 1, candidateLimits.batch);
      yield* run("generate", () =>
        Array.from({ length }, (_, at) => make(`probe ${requests.length} ${made + at}`, contextOf)),
      );
      made += length;
    }
  }
  const ending: EndDecisions = {
    nextLike: (client, example) => take(mostLike(example, candidates(client))),
    readAgain: (changes) => {
      const all = allReads();
      laterReads = run("check", () => readsAbout(model, changes, all));
      return laterReads;
    },
    findDoubts: (settled, open, scope, isLast) => {
      const found = run("check", () => findDoubts(model, settled, open, scope, isLast));
      doubts.push(found);
      return found;
    },
  };
  return {
    next: (client, number = requests.length) => {
      const drawn = number === requests.length ? ahead.requestAt(number) : undefined;
      return take(drawn ?? draw(client, String(number)));
    },
    completed: (client, call) => calls.push({ ...modelCallOf(call), process: client }),
    final: () => null,
    readBack: () => {
      reads = allReads();
      return reads;
    },
    ending,
    script: () => {
      const all = [...requests, ...reads, ...laterReads];
      const waiting = run("mayWait", () => all.filter((request) => askMayWait(file, request)));
      const outcomes = http && { changedOutcomes: http.changesOf(all), readinessRequest: file.http?.readinessRequest };
      return { requests, finalReads: reads, timeoutMs, waiting, ...outcomes, ending: { demands, laterReads, doubts } };
    },
  };
}

function askMayWait({ mayWait }: ModelFile, request: Body): boolean {
  if (mayWait === undefined) return false;
  const answer = callTwice("mayWait", () => mayWait(structuredClone(request)));
  if (typeof answer === "boolean") return answer;
  throw new ModelError(`mayWait returned ${shown(answer)} for ${shown(request)}. It must return true or false.`);
}

/** Requests that do not follow from the seed would make the program look nondeterministic. */
function callTwice<Result>(name: string, work: () => Result): Result {
  try {
    const result = work();
    requireSame(name, result, work());
    return result;
  } catch (cause) {
    if (cause instanceof ModelError) throw cause;
    throw new ModelError(`${name} threw an error: ${excerpt(messageOf(cause), 300)}`, { cause });
  }
}

function requireSame(name: string, first: unknown, second: unknown): void {
  if (JSON.stringify(first) === JSON.stringify(second)) return;
  throw new ModelError(
    `${name} returned ${shown(first)} and then ${shown(second)} for the same arguments, so a seed would not repeat its run. ` +
      "Use only its arguments: random instead of Math.random, and index or calls instead of a variable or the time.",
  );
}

function readsOf(value: unknown, check: typeof requestOf): readonly Body[] {
  if (!Array.isArray(value)) throw new ModelError("finalReads must return an array of requests.");
  const reads = value.map((each) => check("finalReads", each));
  return [...new Map(reads.map((read) => [JSON.stringify(read), read])).values()];
}

function httpRequestOf(name: string, value: unknown): Body {
  // `finalReads` may return the input of an earlier call, with the type that it got here.
  const isRequest = isPlain(value) && (value["type"] === undefined || /^[A-Z-]+ \//.test(String(value["type"])));
  const example = '{ method: "GET", path: "/keys/1" }';
  const message = isRequest ? httpMessageOf(value) : `${shown(value)}. An HTTP request has no type, as in ${example}`;
  if (typeof message === "string") throw new ModelError(`${name} returned ${message}.`);
  return requestOf(name, message);
}

function requestOf(name: string, value: unknown): Body {
  const refuse = (problem: string) => new ModelError(`${name} returned ${problem}.`);
  if (!isPlain(value) || typeof value["type"] !== "string" || value["type"] === "") {
    const example = '{ type: "get", key: 1 }, or one for HTTP, such as { method: "GET", path: "/keys/1" }';
    throw refuse(`${findNonJson(value) ?? shown(value)}. A request is an object with a type, such as ${example}`);
  }
  const { type } = value;
  if (type === "init" || type === "error") throw refuse(`the type "${type}", which the protocol reserves. Rename it`);
  for (const [field, part] of Object.entries(value)) {
    if (field === "msg_id" || field === "in_reply_to") {
      throw refuse(`the field "${field}", which the protocol reserves. Rename it`);
    }
    const foreign = findNonJson(part);
    if (foreign !== undefined) throw refuse(`a request "${type}" with ${foreign} in "${field}". Use only JSON values`);
  }
  return JSON.parse(JSON.stringify(value));
}

function shown(value: unknown): string {
  return excerpt(JSON.stringify(value), 100);
}
