/** The event log's metadata for the boards `a` to `e`, of which `a` has the number 1. */

import { type TopicsCommand, TopicsMachine } from "../machine/topics/index.ts";

/** The boards. */
export const five = ["a", "b", "c", "d", "e"];

/** Creates the metadata with one partition for each topic, on the boards with these numbers. */
export function metadataWith(replicasByTopic: Readonly<Record<string, readonly number[]>>) {
  const topics = new TopicsMachine();
  let index = 0;
  const apply = (command: TopicsCommand) => {
    index += 1;
    return topics.apply(command, { index, timeMs: 0 });
  };
  const register = (board: string, disk = "first") => {
    const epoch = topics.boardNamed(board)?.epoch ?? 0;
    apply({ op: "register", board, epoch, boot: "1", disk, timeoutMs: 700, damaged: [], members: five });
  };
  const fence = (...boards: readonly string[]) =>
    topics.upkeep.apply(boards.map((board) => topics.boardNamed(board).epoch));
  for (const board of five) register(board);
  for (const [name, replicas] of Object.entries(replicasByTopic))
    apply({ op: "create", name, partitions: 1, replicas: replicas.length, settings: {}, assignment: [replicas] });
  return { topics, apply, register, fence };
}
