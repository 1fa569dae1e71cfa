/** What each action of `adrift topics` asks, and its result as JSON and as text. */

import type { RequestInput } from "../../../../device/gateway/kafka/codec/index.ts";
import { topicConfigs } from "../../../../device/gateway/kafka/requests/configs.ts";
import type { Json } from "../../../../device/json.ts";
import {
  type BoardNumber,
  minIsrOf,
  replicationFactorOf,
  type Topic,
  type TopicsView,
} from "../../../../device/machine/topics/index.ts";
import { printable } from "../../../../device/printable.ts";
import { clientCommand } from "../../../base/advice.ts";
import { alignedRows, count, listed } from "../../../base/words.ts";
import type { EventLog, Metadata, Ranges } from "../../../bench/running/event-log/event-log.ts";
import { currentMetadata, groupsOf, lagOf, noLeader, topicNamed } from "../../../bench/running/event-log/lookup.ts";
import type { Action } from "./options.ts";

/** The name of the topic or group, and for `create` the rest. A count of -1 selects the default. */
export type Request = RequestInput<"createTopics">["topics"][number];

/** The result of an action. `unknown` has a sentence for each part that is missing or may be outdated. */
export type Report = { readonly result: Json; readonly lines: readonly string[]; readonly unknown: readonly string[] };

const done: Report = { result: null, lines: ["ok"], unknown: [] };

/** The actions, by name. */
export const actions: Readonly<Record<Action, (log: EventLog, request: Request) => Promise<Report>>> = {
  list,
  create,
  describe,
  delete: remove,
  groups,
  lag,
};

async function list(log: EventLog): Promise<Report> {
  const metadata = await log.metadata();
  const result = Array.from(metadata.view.topics(), (topic) => ({
    name: topic.name,
    partitions: topic.partitions.length,
    replicas: replicationFactorOf(topic),
    underReplicated: topic.partitions.filter(({ isr }) => isr.length < replicationFactorOf(topic)).length,
    offline: topic.partitions.filter(({ leader }) => leader === null).length,
  })).sort(byName);
  const lines =
    result.length === 0
      ? [`There are no topics. Create one with "${clientCommand("topics", "create", "NAME")}", or produce to it.`]
      : table(["TOPIC", "PARTITIONS", "REPLICAS", "UNDER-REPLICATED", "OFFLINE"], result.map(Object.values));
  return { result, lines, unknown: outdated(metadata) };
}

async function create(log: EventLog, request: Request): Promise<Report> {
  await currentMetadata(log, "The topic was not created.");
  await log.create(request);
  return done;
}

async function describe(log: EventLog, { name }: Request): Promise<Report> {
  const found = await log.ranges([name]);
  const topic = topicNamed(name, found);
  const names = (numbers: readonly BoardNumber[]) => numbers.map((number) => boardName(number, found.view));
  const partitions = topic.partitions.map((each, partition) => ({
    partition,
    leader: each.leader === null ? null : boardName(each.leader, found.view),
    leaderEpoch: each.leaderEpoch,
    replicas: names(each.replicas),
    isr: names(each.isr),
    elr: names(each.elr),
    start: found.ranges.get(each)?.start ?? null,
    highWatermark: found.ranges.get(each)?.highWatermark ?? null,
  }));
  const rows = partitions.map((each) => [
    each.partition,
    each.leader ?? "-",
    each.leaderEpoch,
    ...[each.replicas, each.isr, each.elr].map((boards) => boards.join(",") || "-"),
    each.start ?? "?",
    each.highWatermark ?? "?",
  ]);
  const configs = topicConfigs(topic.settings).filter(({ isReadOnly }) => !isReadOnly);
  const lines = [
    ...table(["PARTITION", "LEADER", "EPOCH", "REPLICAS", "ISR", "ELR", "START", "HIGH WATERMARK"], rows),
    ...belowMinIsr(topic),
    "",
    ...table(
      ["SETTING", "VALUE", ""],
      configs.map(({ name, value, source }) => [name, value, source === 1 ? "(not the default)" : ""]),
    ),
  ];
  const settings = Object.fromEntries(configs.map(({ name, value }) => [name, value]));
  return { result: { partitions, settings }, lines, unknown: unknownRanges([topic], found) };
}

async function remove(log: EventLog, { name }: Request): Promise<Report> {
  const metadata = await currentMetadata(log, "The topic was not deleted.");
  await log.delete(topicNamed(name, metadata).name);
  return done;
}

async function groups(log: EventLog): Promise<Report> {
  const result = (await groupsOf(log)).sort(byName);
  const lines = result.length === 0 ? ["There are no groups."] : table(["GROUP", "STATE"], result.map(Object.values));
  return { result, lines, unknown: [] };
}

async function lag(log: EventLog, { name }: Request): Promise<Report> {
  const { group, topics, found, partitions } = await lagOf(log, name);
  const rows = partitions.map((each) => [
    each.topic,
    each.partition,
    each.committed ?? "-",
    each.highWatermark ?? "?",
    each.lag ?? (each.committed === null ? "-" : "?"),
    each.client ?? "-",
  ]);
  const lines = [
    `${name}: ${group.state}, ${count(group.members.length, "member")}`,
    ...(rows.length === 0 ? [] : table(["TOPIC", "PARTITION", "COMMITTED", "HIGH WATERMARK", "LAG", "CLIENT"], rows)),
  ];
  const result = { state: group.state, members: group.members.map(({ clientId }) => clientId), partitions };
  return { result, lines, unknown: unknownRanges(topics, found) };
}

function boardName(number: BoardNumber, view: TopicsView): string {
  return view.board(number)?.name ?? String(number);
}

function belowMinIsr({ partitions, settings }: Topic): readonly string[] {
  const numbers = partitions.flatMap((each, number) =>
    each.leader !== null && each.isr.length < minIsrOf(settings, each) ? [number] : [],
  );
  if (numbers.length === 0) return [];
  return [
    `The ISR of ${partitionsText(numbers)} is below min.insync.replicas: acks=all is refused, and the high watermark stands still.`,
  ];
}

function outdated({ isOutdated }: Metadata): readonly string[] {
  return isOutdated ? [`${noLeader()} This is one board's copy, which may be outdated.`] : [];
}

function unknownRanges(topics: readonly Topic[], found: Ranges): readonly string[] {
  if (found.isOutdated) return outdated(found);
  return topics.flatMap(({ name, partitions }) => {
    const leaders = new Set(partitions.filter((each) => !found.ranges.has(each)).map(({ leader }) => leader));
    return Array.from(leaders, (leader) => {
      const numbers = partitions.flatMap((each, at) => (each.leader === leader && !found.ranges.has(each) ? [at] : []));
      const reason =
        leader === null
          ? "no replica that may lead is available"
          : `the leader ${boardName(leader, found.view)} has not reported them on its port`;
      return `The offsets of ${name}, ${partitionsText(numbers)}, are unknown: ${reason}.`;
    });
  });
}

function partitionsText(numbers: readonly number[]): string {
  return `${numbers.length === 1 ? "partition" : "partitions"} ${listed(numbers.map(String))}`;
}

function byName(one: { readonly name: string }, other: { readonly name: string }): number {
  return one.name < other.name ? -1 : 1;
}

function table(headings: readonly string[], rows: readonly (readonly (string | number)[])[]): readonly string[] {
  const cells = [headings, ...rows].map((row) => row.map((cell) => printable(String(cell))));
  return alignedRows(cells, () => false).map((line) => line.trimEnd());
}
