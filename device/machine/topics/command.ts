/** The commands of the machine `topics`, its answers, and the checks that need no state. */

import { isCount, isList, isObject, isText, type Json, listOr, objectOr } from "../../json.ts";
import { checkSettings, type TopicSettings } from "./settings.ts";
import { type BoardNumber, declaredLimits, type TopicId, topicsLimits } from "./state.ts";

/** A command. Gateways send an `AdminCommand` for their clients; an operator sends `Drain`; the others come from `device/partitions`. */
export type TopicsCommand =
  | AdminCommand
  | Register
  | Drain
  /** These boards are no longer members. Those that are not fenced are ignored. Without `reassigns`, see `format-7.ts`. */
  | { readonly op: "remove"; readonly boards: readonly BoardNumber[]; readonly reassigns?: true }
  | { readonly op: "changeIsr"; readonly changes: readonly IsrChange[] };

/** Starts or cancels the move of all replicas away from these boards. */
export type Drain = { readonly op: "drain" | "undrain"; readonly boards: readonly BoardNumber[] };

/** The first format with reassignments. */
export const drainFormat = 8;

/** A command on behalf of a client. */
export type AdminCommand =
  | {
      readonly op: "create";
      readonly name: string;
      readonly partitions: number;
      readonly replicas: number;
      readonly settings: Partial<TopicSettings>;
      readonly declared?: DeclaredChanges;
      readonly assignment?: Assignment;
    }
  | { readonly op: "delete"; readonly topic: TopicId }
  /** `partitions` is the new total. */
  | {
      readonly op: "addPartitions";
      readonly topic: TopicId;
      readonly partitions: number;
      readonly assignment?: Assignment;
    }
  /** `configure` returns the settings that are left out to their defaults. `amend` keeps them. */
  | {
      readonly op: "configure" | "amend";
      readonly topic: TopicId;
      readonly settings: Partial<TopicSettings>;
      readonly declared?: DeclaredChanges;
    }
  /** Holds the elections that are needed and possible: see `electOnRequest`. */
  | { readonly op: "elect"; readonly kind: ElectionKind; readonly partitions: readonly PartitionPair[] }
  | { readonly op: "producerId" };

/** See `Declared`. `null` takes a declaration back. */
export type DeclaredChanges = Readonly<Record<string, string | null>>;

/** `preferred` moves the leadership to the first replica. `unclean` gives it to any replica if there is no leader. */
export type ElectionKind = "preferred" | "unclean";

/** A partition of a topic. */
export type PartitionPair = readonly [topic: TopicId, partition: number];

/** The replicas of each new partition, if the client chooses them. */
export type Assignment = readonly (readonly BoardNumber[])[];

/** The longest `timeoutMs` of a board. */
export const boardTimeoutMsMax = 600_000;

/** Gives a board a new epoch, after a start or after it was fenced. */
export type Register = {
  readonly op: "register";
  readonly board: string;
  /** The epoch to replace, 0 at first. So a late copy of this command has no effect. */
  readonly epoch: number;
  readonly boot: string;
  readonly disk: string;
  readonly timeoutMs: number;
  /** The replicas that have lost durable records. */
  readonly damaged: readonly PartitionPair[];
  /** The cluster's boards. Unknown ones are added as fenced, so that a topic can be created while one is down. */
  readonly members: readonly string[];
  /** A proposal for `Identity.cluster`. Only the first registration in a cluster decides. */
  readonly cluster?: number;
  /** Format 6: from this entry on, the cluster keeps replicas eligible as `without` describes. */
  readonly holdsElr?: true;
};

/**
 * A leader's request for a new ISR. It names the epoch with which each member has fetched (KIP-903). A leader that
 * leaves itself out resigns.
 */
export type IsrChange = {
  readonly topic: TopicId;
  readonly partition: number;
  readonly partitionEpoch: number;
  readonly isr: readonly (readonly [board: BoardNumber, epoch: number])[];
  /** Also completes the partition's reassignment. */
  readonly completes?: true;
};

/** A query: a board reports that it is alive. The answer is whether that epoch is current and not fenced. */
export type Heartbeat = { readonly op: "heartbeat"; readonly epoch: number };

/** The value of a command's result. `id` is that of the new topic or producer, or the board's new epoch. */
export type TopicsAnswer = { readonly id: number } | TopicsRefusal;

/** Why a command had no effect. */
export type TopicsRefusal = {
  readonly refused:
    | "invalidName"
    | "topicExists"
    | "unknownTopic"
    | "invalidPartitions"
    | "invalidReplicas"
    | "invalidAssignment"
    | "limit"
    | "staleEpoch";
  readonly message: string;
};

/** Whether Kafka allows this name for a topic. */
export function isTopicName(name: string): boolean {
  return name.length <= topicsLimits.nameLength && /^[\w.-]+$/.test(name) && name !== "." && name !== "..";
}

/** Tests one value. A missing field is `undefined`. */
export type Test = (value: Json | undefined) => boolean;

/** A test for a list of at most `lengthMax` items. */
export function listOf(test: Test, lengthMax: number): Test {
  return (value) => isList(value) && value.length <= lengthMax && value.every(test);
}

/** A test for an object with these fields and no others. */
export function objectOf(fields: Readonly<Record<string, Test>>): Test {
  const tests = Object.entries(fields);
  return (value) =>
    isObject(value) &&
    Object.keys(value).every((key) => Object.hasOwn(fields, key)) &&
    tests.every(([key, test]) => test(value[key]));
}

/** Tests a name or an id. */
export const isShortText: Test = (value) => isText(value) && value.length <= 255;

/** Tests a list of boards. During a reassignment, any number of them may have a replica. */
export const isBoardList = listOf(isCount, topicsLimits.boards);

/** Tests a field that is `true` or missing. */
export const isFlag: Test = (value) => value === undefined || value === true;

/** Tests `Identity.cluster`. */
export const isClusterNumber: Test = (value) => isCount(value) && value <= 0xf_ffff_ffff_ffff;

/** A test for declared settings, which may be missing. */
export function declaredOf(allowsNull: boolean): Test {
  const { count, nameLength, valueLength } = declaredLimits;
  const isValue: Test = (value) => (value === null ? allowsNull : isText(value) && value.length <= valueLength);
  return (value) => {
    if (!isObject(value)) return value === undefined;
    const entries = Object.entries(value);
    return entries.length <= count && entries.every(([name, text]) => name.length <= nameLength && isValue(text));
  };
}

const isPair: Test = (value) => isList(value) && value.length === 2 && value.every(isCount);
const isReplicaList = listOf(isCount, topicsLimits.replicas);
const isAssignment: Test = (value) => value === undefined || listOf(isReplicaList, topicsLimits.partitions)(value);
const isIsrChange = objectOf({
  topic: isCount,
  partition: isCount,
  partitionEpoch: isCount,
  isr: listOf(isPair, topicsLimits.boards),
  completes: isFlag,
});

const fieldsByOp: ReadonlyMap<Json | undefined, Readonly<Record<string, Test>>> = new Map(
  Object.entries<Readonly<Record<string, Test>>>({
    create: {
      name: isShortText,
      partitions: Number.isSafeInteger,
      replicas: Number.isSafeInteger,
      settings: isObject,
      declared: declaredOf(true),
      assignment: isAssignment,
    },
    delete: { topic: isCount },
    addPartitions: { topic: isCount, partitions: Number.isSafeInteger, assignment: isAssignment },
    configure: { topic: isCount, settings: isObject, declared: declaredOf(true) },
    amend: { topic: isCount, settings: isObject, declared: declaredOf(true) },
    elect: {
      kind: (value) => value === "preferred" || value === "unclean",
      partitions: listOf(isPair, topicsLimits.partitions),
    },
    producerId: {},
    register: {
      board: isShortText,
      epoch: isCount,
      boot: isShortText,
      disk: isShortText,
      timeoutMs: (value) => isCount(value) && value >= 300 && value <= boardTimeoutMsMax,
      damaged: listOf(isPair, topicsLimits.partitions),
      members: listOf(isShortText, topicsLimits.boards),
      cluster: (value) => value === undefined || isClusterNumber(value),
      holdsElr: isFlag,
    },
    drain: { boards: isBoardList },
    undrain: { boards: isBoardList },
    remove: { boards: isBoardList, reassigns: isFlag },
    changeIsr: { changes: listOf(isIsrChange, topicsLimits.partitions) },
  } satisfies Record<TopicsCommand["op"], Record<string, Test>>),
);

/** Returns why a value is not a `TopicsCommand`, or `null`. */
export function checkCommand(command: Json): string | null {
  const { op, ...given } = objectOr(command);
  const fields = fieldsByOp.get(op);
  if (fields === undefined) return `The "op" of a command must be one of: ${[...fieldsByOp.keys()].join(", ")}.`;
  const wrong = Object.entries(fields).find(([key, test]) => !test(given[key]));
  if (wrong !== undefined) return `The "${wrong[0]}" of "${op}" is missing, too large or of the wrong type.`;
  if (!objectOf(fields)(given)) return `"${op}" has only these fields: ${["op", ...Object.keys(fields)].join(", ")}.`;
  const { settings = {} } = given;
  return checkSettings(settings);
}

/** See `Machine.formatOf`. */
export function formatOf(command: Json): number {
  const { op, reassigns, changes } = objectOr(command);
  const completes = listOr(changes).some((change) => "completes" in objectOr(change));
  if (op === "drain" || op === "undrain" || reassigns !== undefined || completes) return drainFormat;
  if (isObject(command) && "holdsElr" in command) return 6;
  return isObject(command) && (op === "elect" || "declared" in command || "cluster" in command) ? 4 : 3;
}
