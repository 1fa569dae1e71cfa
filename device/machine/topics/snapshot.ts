/** The items of a snapshot: the cluster's identity, all boards, then each topic followed by its partitions. */

import { isCount, isObject, type Json, toAsciiJson } from "../../json.ts";
import { declaredOf, isClusterNumber, isReplicaList, isShortText, listOf, objectOf, type Test } from "./command.ts";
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

const isBoardOrNull: Test = (value) => value === null || isCount(value);

const isBoard = objectOf({
  name: isShortText,
  number: isCount,
  epoch: isCount,
  isFenced: (value) => typeof value === "boolean",
  isRemoved: (value) => value === undefined || value === true,
  boot: isShortText,
  disk: isShortText,
  timeoutMs: isCount,
} satisfies Record<keyof Board, Test>);

const isPartition = objectOf({
  replicas: isReplicaList,
  leader: isBoardOrNull,
  leaderEpoch: isCount,
  partitionEpoch: isCount,
  isr: isReplicaList,
  elr: isReplicaList,
  lastLeader: isBoardOrNull,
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
  partitions: listOf(isPartition, partitionsPerItem),
} satisfies Record<keyof Topic, Test>);

/** Checks an item, and throws if it is invalid. */
export function parseItem(item: Json): Item {
  if (isIdentity(item) || isHoldsElr(item) || isBoards(item) || isTopic(item)) return item as Item;
  throw new Error(`This is not an item of the topics' state: ${toAsciiJson(item).slice(0, 80)}.`);
}
