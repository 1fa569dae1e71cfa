/** Metadata: where clients find boards and the leaders of partitions. It also creates a topic at its first use. */

import { isTopicName, type Topic } from "../../../machine/topics/index.ts";
import { type ErrorCode, errors, noTopicId, type ResponseInput } from "../codec/index.ts";
import type { OpenRequest } from "../connections/index.ts";
import { limits } from "../limits.ts";
import { gather } from "../waits.ts";
import { defaultReplicas, execute } from "./commands.ts";
import { type Context, endpointOf, leaderFor, topicsOf, whenCurrent } from "./context.ts";
import { clusterIdOf, topicIdOf, uuidOf } from "./ids.ts";

type Request = OpenRequest<"metadata">;
type Described = ResponseInput<"metadata">["topics"][number];

/**
 * Answers from current metadata. A board that is cut off or behind names all boards but no leader, and then closes the
 * connection: clients would otherwise keep asking it.
 */
export function metadata(context: Context, request: Request): void {
  whenCurrent(context, (isCurrent) => {
    const names = namesIn(context, request);
    const mayCreate = isCurrent && context.settings.autoCreateTopics && request.body.allowAutoTopicCreation;
    const topics = topicsOf(context);
    const missing = mayCreate ? names.filter((name) => isTopicName(name) && !topics.topicNamed(name)) : [];
    const created = missing.slice(0, limits.createdTopics);
    gather<string, ErrorCode>(
      created,
      (name, done) => create(context, name, done),
      (codes) => {
        const whyMissing = (name: string): ErrorCode => {
          if (!isTopicName(name)) return errors.invalidTopicException;
          if (isCurrent && !mayCreate) return errors.unknownTopicOrPartition;
          return codes[created.indexOf(name)] ?? errors.leaderNotAvailable;
        };
        request.respond(describe(context, request, { names, isCurrent, whyMissing }));
        if (!isCurrent) request.connection.finish(context.host, "noLeader");
      },
    );
  });
}

/** Each name counts once, so that a small request cannot have a huge response. */
function namesIn(context: Context, { body, version }: Request): readonly string[] {
  const topics = topicsOf(context);
  if (body.topics === null || (version === 0 && body.topics.length === 0)) {
    return Array.from(topics.topics(), ({ name }) => name);
  }
  return [
    ...new Set(body.topics.map(({ name, topicId }) => name ?? topics.topic(topicIdOf(context, topicId))?.name ?? "")),
  ];
}

/** `done` receives the error for the case that this board still lacks the topic. */
function create(context: Context, name: string, done: (code: ErrorCode) => void): void {
  const { partitions } = context.settings;
  execute(context, { op: "create", name, partitions, replicas: defaultReplicas(context), settings: {} }, (result) => {
    const { error, message } = result;
    if (message === null || error === errors.topicAlreadyExists || error === errors.requestTimedOut) {
      done(errors.leaderNotAvailable);
    } else {
      context.host.warn("could not create a topic for a Kafka client", { topic: name, reason: message });
      done(error);
    }
  });
}

type Findings = {
  readonly names: readonly string[];
  readonly isCurrent: boolean;
  readonly whyMissing: (name: string) => ErrorCode;
};

function describe(context: Context, request: Request, findings: Findings): ResponseInput<"metadata"> {
  const { names, isCurrent, whyMissing } = findings;
  const { peer } = request.connection;
  const topics = topicsOf(context);
  const brokers = topics.boards.flatMap((board) => {
    if (isCurrent && board.isFenced) return [];
    const endpoint = endpointOf(board, peer);
    // Clients know boards by number. Only the rack can give them the name.
    if (endpoint !== null) return [{ nodeId: endpoint.id, host: endpoint.host, port: endpoint.port, rack: board.name }];
    context.host.warn("Kafka's clients cannot find a board: add it to `addresses`", { board: board.name });
    return [];
  });
  const available = new Set(isCurrent ? brokers.map(({ nodeId }) => nodeId) : []);
  const controller = leaderFor(context, peer)?.id ?? -1;
  return {
    brokers,
    clusterId: clusterIdOf(context),
    // Every board passes commands on to Raft's leader, so any other can stand in for it.
    controllerId: available.has(controller) ? controller : ([...available][0] ?? -1),
    topics: names.map((name) => {
      const topic = topics.topicNamed(name);
      if (topic !== undefined) return describeTopic(context, topic, available);
      return { error: whyMissing(name), name, topicId: noTopicId, partitions: [] };
    }),
  };
}

function describeTopic(context: Context, { id, name, partitions }: Topic, available: ReadonlySet<number>): Described {
  return {
    error: errors.none,
    name,
    topicId: uuidOf(context, id),
    partitions: partitions.map(({ leader, leaderEpoch, replicas, isr }, partition) => {
      const leaderId = leader !== null && available.has(leader) ? leader : -1;
      const error = leaderId === -1 ? errors.leaderNotAvailable : errors.none;
      const offlineReplicas = replicas.filter((board) => !available.has(board));
      return { error, partition, leaderId, leaderEpoch, replicas, isr, offlineReplicas };
    }),
  };
}
