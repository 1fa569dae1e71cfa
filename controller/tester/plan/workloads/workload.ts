/** What clients ask of nodes that speak Maelstrom's protocol, and what the answers must show. One file for each workload. */

import { ExactNumber, isWhole, stringifyExact } from "../../../../device/node/exact-json.ts";
import type { Body } from "../../../../device/node/message.ts";
import type { Random } from "../../../../device/random.ts";
import type { ConsistencyModel } from "../../../check/isolation/levels.ts";
import type { Call, Judged } from "../../../check/workloads/calls.ts";
import type { Losses } from "../../../check/workloads/losses.ts";
import type { BroadcastPromise } from "../../../check/workloads/orders.ts";
import type { SetHistory } from "../../../check/workloads/sets.ts";
import type { TopologyName } from "../../../experiment/programs/topology.ts";
import type { ChangedOutcome, HttpOutcomes } from "./http-model.ts";

/** A workload. */
export type Workload = {
  /** The fields of the answer to each type of request. */
  readonly answers: { readonly [type: string]: AnswerFields };
  /** A request that is sent to every node before any other request. */
  readonly setup?: (nodes: readonly string[], settings: WorkloadSettings) => Body;
  /** By request type, or `*` for all: the error codes that state a fact about the data, and so count as answers, not refusals. */
  readonly answeringErrors?: { readonly [type: string]: readonly number[] };
  /** Set if a user defines the API. Answers may then have any fields, a type may be rare, and replicas may converge late. */
  readonly isUserDefined?: true;
  /** Set if the nodes are HTTP servers. */
  readonly http?: Pick<HttpOutcomes, "outcomeOf"> | undefined;
  /** Chooses the nodes that get requests, in their order. Without it, all do. @throws {UserError} */
  readonly nodesWithClients?: ((nodes: readonly string[]) => readonly string[]) | undefined;
  /** For HTTP servers: a request that must succeed after each start, before the node gets any other. */
  readonly readinessRequest?: Body | undefined;
  /** Whether every request must succeed, in a run without faults. */
  readonly isAlwaysAvailable?: true;
  /** How long a client waits for an answer, if it differs from the default. */
  readonly patienceMs?: number;
  /** For a model file: whether a request may stay unanswered. */
  readonly mayWait?: (request: Body) => boolean;
  /** Set for a model file. */
  readonly demands?: EndDemands;
  /** For a model file: whether its code runs. It stays true if a guard interrupts that. */
  readonly isRunning?: () => boolean;
  /** Creates the request generator for a run. */
  readonly start: (random: Random, settings: WorkloadSettings) => Requests;
  /** Types of requests that complete the operation before them, and so do not count as operations. */
  readonly followUps?: readonly string[];
  /** For a set that only grows: its additions and reads, which show how fast elements spread. */
  readonly growingSet?: (calls: readonly Call[]) => Pick<SetHistory, "adds" | "reads">;
  /** For a workload that stores data: the acknowledged writes that no node shows. Needs all final reads of at least one node. */
  readonly losses?: (calls: readonly Call[]) => Losses;
  /** Set if an old value is wrong at once, so that reading again cannot change the verdict. */
  readonly forbidsOldReads?: true;
  /** Judges all calls of a run. */
  readonly judge: (calls: readonly Call[], settings: WorkloadSettings) => Judged;
};

/** What a model file demands of the end of a run. The fields are exports of that file. */
export type EndDemands = {
  /** How long a run waits for the nodes to recover, and for replicas to catch up. */
  readonly recoveryMs: number;
  /** Whether the nodes must serve again after the last fault. */
  readonly mustRecover: boolean;
  /** Whether a node that has stayed up must answer each request in the end, whatever the faults were. */
  readonly mustAnswer: boolean;
};

/** The demands of a model file that states none. */
export const defaultDemands: EndDemands = { recoveryMs: 180_000, mustRecover: true, mustAnswer: true };

/** The expected content of each field of an answer. */
export type AnswerFields = { readonly [field: string]: FieldKind };

/** What a field contains. */
export type FieldKind =
  | "anything"
  | "a list"
  | "a number"
  | "a whole number"
  | "a string"
  | "a list of steps, each as [function, key, value]"
  | "an object with a whole number for each key"
  | "an object with a list of [offset, message] for each key";

/** Options that concern workloads. */
export type WorkloadSettings = {
  /** For broadcasts: what must hold in addition. */
  readonly promise: BroadcastPromise | null;
  readonly topology: TopologyName;
  readonly consistencyModels: readonly ConsistencyModel[];
  /** For transactions and logs: how many keys are in use at a time, and how often each is written before another replaces it. */
  readonly keyCount: number;
  readonly writesPerKeyMax: number;
  readonly transactionLengthMax: number;
  /** For a user's model: the limit of steps in the check, if it differs from the default. */
  readonly checkStepsMax?: number;
};

/** The requests of one run. They depend on the seed, and for some workloads on earlier answers. */
export type Requests = {
  /** The next request of a client. Clients are numbered from 0, and each always uses the same node. See `Slot` for `draw`. */
  next(client: number, draw?: number): Body;
  /** Called with each completed call. */
  completed?(client: number, call: Call): void;
  /**
   * The next final request to a node, sent after all faults have ended; `null` if there are no more. `previous` is the
   * preceding call, `null` at first.
   */
  final(previous: Call | null): Body | null;
  /** For a store without such requests: reads of every key that a client has tried to write. Any one node may answer them. */
  readBack?(): readonly Body[];
  /** For a store in which the next write would hide a lost one. While on, clients write new keys that only `readBack` reads. */
  writeApart?(isOn: boolean): void;
  /** For requests from a user's code: all of them so far. */
  script?(): RequestScript;
  /** Set for a model file. */
  readonly ending?: EndDecisions;
};

/** What the end of a run asks a model file. */
export type EndDecisions = {
  /** Like `next`, but prefers a request that resembles the example. */
  nextLike(client: number, example: Body): Body;
  /** The final reads that can show the effects of these requests. */
  readAgain(changes: readonly Body[]): readonly Body[];
  /** See `check/workloads/doubted-reads.ts`. */
  findDoubts(settled: readonly Call[], open: readonly Call[], scope: readonly Body[] | null, isLast: boolean): Doubts;
};

/** For each part of a model whose final reads must be repeated, the positions of their calls. `null` if that cannot help. */
export type Doubts = readonly (readonly number[])[] | null;

/** What a replay needs instead of a model file. */
export type RequestScript = {
  readonly requests: readonly Body[];
  readonly finalReads: readonly Body[];
  readonly timeoutMs: number;
  /** The requests for which `mayWait` holds. The run waits for the answers to the others. */
  readonly waiting?: readonly Body[] | undefined;
  /** Set if the requests are for HTTP servers. */
  readonly changedOutcomes?: readonly ChangedOutcome[] | undefined;
  /** These two are set if the model file has such an export. */
  readonly nodesWithClients?: readonly string[] | undefined;
  readonly readinessRequest?: Body | undefined;
  /** `laterReads` and `doubts` are the results of `EndDecisions`. */
  readonly ending?:
    | { readonly demands: EndDemands; readonly laterReads: readonly Body[]; readonly doubts: readonly Doubts[] }
    | undefined;
  /** When the requests before the final ones were sent. Not stored. */
  readonly slots?: readonly Slot[] | undefined;
};

/** The occasion of one request. */
export type Slot = {
  /** The time since the clients' start, as in an experiment. */
  readonly at: string;
  readonly client: number;
  /** The number of the request in the original run, which selects the random numbers of a user's generator. */
  readonly draw: number;
};

/** After the faults: the quiet time before the final requests. Nodes that gossip every few seconds need all of it. */
export const settleUs = 10_000_000;

/** The final request of workloads that end with one read of each node. */
export function readOnce(previous: Call | null): Body | null {
  return previous === null ? { type: "read" } : null;
}

/** The calls of one type. */
export function requested(calls: readonly Call[], type: string): readonly Call[] {
  return calls.filter(({ request }) => request.type === type);
}

/** The answered calls of one type. */
export function answered(calls: readonly Call[], type: string): readonly (Call & { readonly answer: Body })[] {
  return calls.filter(
    (call): call is Call & { readonly answer: Body } =>
      call.request.type === type && call.outcome === "ok" && call.answer !== null,
  );
}

/** Replaces `null` by an empty list or object where one is expected. Go prints them so, if it never added to them. */
export function withEmptyFields(answer: Body, fields: AnswerFields): Body {
  const empty = Object.entries(fields).flatMap(([field, kind]) => {
    if (answer[field] !== null) return [];
    if (kind.startsWith("a list")) return [[field, []]];
    return kind.startsWith("an object") ? [[field, {}]] : [];
  });
  return empty.length === 0 ? answer : { ...answer, ...Object.fromEntries(empty) };
}

/** The first field of an answer that the workload does not define; `undefined` if there is none. */
export function extraField(answer: Body, fields: AnswerFields): string | undefined {
  return Object.keys(answer).find((field) => !Object.hasOwn(fields, field) && !protocolFields.includes(field));
}

const protocolFields = ["type", "msg_id", "in_reply_to"];

/** What is wrong with the fields of an answer, or `null`. */
export function answerProblem(answer: Body, fields: AnswerFields): string | null {
  for (const [field, kind] of Object.entries(fields)) {
    const value: unknown = answer[field];
    if (value === undefined) return `has no "${field}"${kind === "anything" ? "" : `, which must be ${kind}`}`;
    if (!isKind(value, kind)) return `has the "${field}" ${stringifyExact(value)}, which must be ${kind}`;
  }
  return null;
}

function isKind(value: unknown, kind: FieldKind): boolean {
  switch (kind) {
    case "anything":
      return true;
    case "a list":
      return Array.isArray(value);
    case "a number":
      return typeof value === "number" || value instanceof ExactNumber;
    case "a whole number":
      return isWhole(value);
    case "a string":
      return typeof value === "string";
    case "a list of steps, each as [function, key, value]":
      return Array.isArray(value) && value.every((step) => Array.isArray(step) && step.length === 3);
    case "an object with a whole number for each key":
      return isObject(value) && Object.values(value).every(isWhole);
    case "an object with a list of [offset, message] for each key":
      return (
        isObject(value) &&
        Object.values(value).every((list) => list === null || (Array.isArray(list) && list.every(isRecord)))
      );
    default:
      return kind satisfies never;
  }
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof ExactNumber);
}

function isRecord(value: unknown): boolean {
  return Array.isArray(value) && value.length === 2 && isWhole(value[0]);
}
