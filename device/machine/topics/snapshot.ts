/** The items of a snapshot: the cluster's identity, all boards, then each topic followed by its partitions. */

import { isCount, isObject, type Json, toAsciiJson } from "../../json.ts";
import {
  declaredOf,
  isBoardList,
  isClusterNumber,
  isFlag,
  isShortText,
  listOf,
  objectOf,
  type Test,
} from "./command.ts";
import { checkSettings, defaultTopicSettings } from "./settings.ts";
import { type Board, type Identity, type Partition, type Topic, topicsLimits } from "./state.ts";

/** An item. A topic with many partitions takes several, each with the next partitions. */
export type Item = Identity | { readonly holdsElr: true } | { readonly boards: readonly Board[] } | Topic;

const partitionsPerItem = 256;

/** The items of a state. */
export function* itemsOf(
  identity: Identity | null,
  boards: readonly Board[],
  topics: readonly Topic[],
  holdsElr = false,
): Generator<Item> {
  if (identity !== null) yield identity;
  if (holdsElr) yield { holdsElr };
  if (boards.length > 0) yield { boards };
  for (const topic of topics) {
    for (let first = 0; first < topic.partitions.length; first += partitionsPerItem)
      yield { ...topic, partitions: topic.partitions.slice(first, first + partitionsPerItem) };
  }
}

/** An item without the fields of format 8, which the programs of earlier releases reject. */
export function withoutReassignments(item: Item): Item {
  if ("boards" in item) return { boards: item.boards.map(({ isDraining: _, ...board }) => board) };
  if (!("partitions" in item)) return item;
  const { replicationFactor: _factor, partitions, ...topic } = item;
  return { ...topic, partitions: partitions.map(({ reassignment: _, ...partition }) => partition) };
}

const isBoardOrNull: Test = (value) => value === null || isCount(value);

const isBoard = objectOf({
  name: isShortText,
  number: isCount,
  epoch: isCount,
  isFenced: (value) => typeof value === "boolean",
  isRemoved: isFlag,
  isDraining: isFlag,
  boot: isShortText,
  disk: isShortText,
  timeoutMs: isCount,
} satisfies Record<keyof Board, Test>);

const isReassignment = objectOf({ adding: isBoardList, removing: isBoardList });

const isPartition = objectOf({
  replicas: isBoardList,
  leader: isBoardOrNull,
  leaderEpoch: isCount,
  partitionEpoch: isCount,
  isr: isBoardList,
  elr: isBoardList,
  lastLeader: isBoardOrNull,
  reassignment: (value) => value === undefined || isReassignment(value),
} satisfies Record<keyof Partition, Test>);

const isIdentity = objectOf({ cluster: isClusterNumber, lastDeletion: isCount } satisfies Record<keyof Identity, Test>);

const isHoldsElr = objectOf({ holdsElr: (value) => value === true });

const isBoards = objectOf({ boards: listOf(isBoard, topicsLimits.boards) });

const isTopic = objectOf({
  id: isCount,
  name: isShortText,
  settings: (value) =>
    isObject(value) && checkSettings(value) === null && Object.keys(defaultTopicSettings).every((key) => key in value),
  declared: declaredOf(false),
  replicationFactor: (value) => value === undefined || isCount(value),
  partitions: listOf(isPartition, partitionsPerItem),
} satisfies Record<keyof Topic, Test>);

/** Checks an item, and throws if it is invalid. */
export function parseItem(item: Json): Item {
  if (isIdentity(item) || isHoldsElr(item) || isBoards(item) || isTopic(item)) return item as Item;
  throw new Error(`This is not an item of the topics' state: ${toAsciiJson(item).slice(0, 80)}.`);
}
