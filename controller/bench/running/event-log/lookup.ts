/** Looks up the event log's topics and groups by name, and computes a group's lag. */

import { assignmentPayload } from "../../../../device/gateway/kafka/codec/index.ts";
import type { Topic } from "../../../../device/machine/topics/index.ts";
import { DefiniteError } from "../../../../device/mqtt/client.ts";
import { suggestion } from "../../../../hardware/suggestion.ts";
import { clientCommand } from "../../../base/advice.ts";
import type { EventLog, Group, Metadata, Ranges } from "./event-log.ts";

/** How far a group has come in one partition. `null` is unknown, or none. */
type PartitionLag = {
  readonly topic: string;
  readonly partition: number;
  readonly committed: number | null;
  readonly highWatermark: number | null;
  readonly lag: number | null;
  readonly client: string | null;
};

/** A group, with the topics that it reads and their offsets. */
export type GroupLag = {
  readonly group: Group;
  readonly topics: readonly Topic[];
  readonly found: Ranges;
  readonly partitions: readonly PartitionLag[];
};

/** Reads the commits before the high watermarks, so that a lag is negative only if records were lost. */
export async function lagOf(log: EventLog, name: string): Promise<GroupLag> {
  const known = (await groupsOf(log)).map((each) => each.name);
  if (!known.includes(name)) throw notFound("group", name, known, "topics groups");
  const group = await log.group(name);
  const owned = ownersIn(group);
  const names = [...new Set([...group.committed, ...owned].map((each) => each.name))].sort();
  const found = await log.ranges(names);
  const topics = names.flatMap((topic) => found.view.topicNamed(topic) ?? []);
  const partitions = topics.flatMap(({ name: topic, partitions: all }) => {
    const commits = group.committed.find((each) => each.name === topic)?.partitions ?? [];
    return all.map((each, partition) => {
      const committed = commits.find((commit) => commit.partition === partition && commit.offset >= 0)?.offset ?? null;
      const highWatermark = found.ranges.get(each)?.highWatermark ?? null;
      const behind = committed === null || highWatermark === null ? null : highWatermark - committed;
      const client = owned.find((part) => part.name === topic && part.partitions.includes(partition))?.client ?? null;
      return { topic, partition, committed, highWatermark, lag: behind, client };
    });
  });
  return { group, topics, found, partitions };
}

/** Sends no request to a port while the event log is unused, since the first one makes the boards register. */
export async function groupsOf(log: EventLog): Promise<{ readonly name: string; readonly state: string }[]> {
  const { view } = await currentMetadata(log, "The groups could not be read.");
  return view.boards.length === 0 ? [] : (await log.groups()).map(({ groupId, state }) => ({ name: groupId, state }));
}

/** The partitions of each member, by topic. Only a stable group of consumers has an assignment. */
function ownersIn({ protocolType, members }: Group) {
  return (protocolType === "consumer" ? members : []).flatMap(({ clientId: client, assignment }) =>
    (assignmentPayload.decode(assignment)?.topics ?? []).map((each) => ({ ...each, client })),
  );
}

/** The leader's metadata. @throws {DefiniteError} that begins with `failure`, if no leader answers */
export async function currentMetadata(log: EventLog, failure: string): Promise<Metadata> {
  const metadata = await log.metadata();
  if (metadata.isOutdated) throw new DefiniteError(`${failure} ${noLeader()}`);
  return metadata;
}

/** @throws {DefiniteError} if the metadata lacks the topic */
export function topicNamed(name: string, { view, isOutdated }: Metadata): Topic {
  const topic = view.topicNamed(name);
  if (topic !== undefined) return topic;
  if (isOutdated) throw new DefiniteError(`The topic could not be read. ${noLeader()}`);
  const known = Array.from(view.topics(), (each) => each.name);
  throw notFound("topic", name, known, "topics");
}

function notFound(what: string, name: string, known: readonly string[], command: string): DefiniteError {
  const advice = suggestion(name, known) || ` "${clientCommand(...command.split(" "))}" lists them.`;
  return new DefiniteError(`There is no ${what} "${name}".${advice}`);
}

/** Why the metadata is outdated, and what to do. */
export const noLeader = (): string => `No leader of Raft answers: check with "${clientCommand("status")}".`;
