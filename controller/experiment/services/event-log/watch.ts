/** Reads the event log's topics and groups from real boards. */

import { messageOf } from "../../../../device/errors.ts";
import { type Json, listOr, objectOr } from "../../../../device/json.ts";
import {
  type BoardNumber,
  type Partition,
  TopicsMachine,
  type TopicsView,
} from "../../../../device/machine/topics/index.ts";
import type { EventLogEvent } from "../../../../sim/services/event-log/events.ts";
import { MetadataRecorder, type ShownGroup } from "../../../../sim/services/event-log/metadata-recorder.ts";
import { type Ask, askEach, QueryFailure } from "../poller.ts";
import type { Watching } from "../service.ts";
import { SeenReplicas } from "./seen-replicas.ts";

const describing = { op: "describe" };

/** The topics and the registered boards now. */
export async function findTopics(ask: Ask): Promise<TopicsView> {
  return topicsIn(await ask("topics", describing), "");
}

/** By topic: the board that `select` picks from its partition 0 now. */
export async function findReplicas(
  ask: Ask,
  select: (partition: Partition) => BoardNumber | null | undefined,
): Promise<ReadonlyMap<string, string>> {
  const view = await findTopics(ask);
  const boards = new Map<string, string>();
  for (const { name, partitions } of view.topics()) {
    const board = partitions[0] && view.board(select(partitions[0]) ?? 0);
    if (board !== undefined) boards.set(name, board.name);
  }
  return boards;
}

/** Emits the changes of the topics and groups with the prefix. Only those of topics have no limit, since targets need them. */
export function watchEventLog({ poller, bench, prefix, lengthMax, nowUs, emit }: Watching<EventLogEvent>): void {
  const lengths = { groups: 0, samples: 0 };
  const emitAs = (share: keyof typeof lengths) => (event: EventLogEvent) => {
    lengths[share] += JSON.stringify(event).length;
    if (lengths[share] <= lengthMax) emit(event);
  };
  const topics = new MetadataRecorder(nowUs, emit);
  const groups = new MetadataRecorder(nowUs, emitAs("groups"));
  let replicas: SeenReplicas | null = null;
  void poller.follow("topics", describing, (items, _, index) => {
    const view = topicsIn(items, prefix);
    topics.recordTopics(view, index);
    replicas?.setTopics(view);
    if (replicas === null && view.revision > 0) {
      replicas = new SeenReplicas(view, nowUs, emitAs("samples"));
      bench.watch({ gatewayMessage: (head) => head.protocol === "kafka" && replicas?.add(head) });
    }
    return Promise.resolve("done");
  });
  void poller.follow("groups", { op: "position" }, async (_, ask, index) => {
    const ids = listOr(await ask("groups", { op: "list" })).map(String);
    const own = ids.filter((id) => id.startsWith(prefix));
    const summaries = await askEach(own, (group) => ask("groups", { ...describing, group }));
    groups.recordGroups(new Map(Array.from(summaries, ([id, summary]) => [id, groupOf(id, summary)])), index);
    return "done";
  });
}

function topicsIn(items: Json, prefix: string): TopicsView {
  const view = new TopicsMachine();
  try {
    for (const item of listOr(items)) {
      const { name } = objectOr(item);
      if (typeof name !== "string" || name.startsWith(prefix)) view.restore(item);
    }
  } catch (error) {
    throw new QueryFailure(messageOf(error), { cause: error });
  }
  return view;
}

function groupOf(id: string, summary: Json): ShownGroup {
  const objectsIn = (list: Json = []) => listOr(list).map(objectOr);
  const { generation, isAssigned, ...lists } = objectOr(summary);
  const members = objectsIn(lists["members"]).map(({ clientId, assignment }) => {
    return { clientId: String(clientId), assignment: String(assignment) };
  });
  const topics = objectsIn(lists["topics"]).map(({ id, name, offsets }) => {
    const pairs = objectsIn(offsets).map(({ partition, offset }) => [Number(partition), Number(offset)] as const);
    return [Number(id), { name: String(name), offsets: pairs }] as const;
  });
  const membership = { generation: Number(generation), isAssigned: isAssigned === true, members };
  return { id, membership, topics: new Map(topics) };
}
