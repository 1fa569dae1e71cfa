/** The requests that administer topics. Every board serves them, since it can pass commands to Raft's leader. */

import { type AdminCommand, defaultTopicSettings } from "../../../machine/topics/index.ts";
import { errors, noTopicId, type RequestBody } from "../codec/index.ts";
import type { OpenRequest } from "../connections/index.ts";
import { limits } from "../limits.ts";
import { gather } from "../waits.ts";
import { defaultReplicas, execute, type Failure, notCurrent, type Result, unknownTopic, validate } from "./commands.ts";
import { boardConfigs, type Config, parseConfigs, topicConfigs } from "./configs.ts";
import { type Context, topicsOf, whenCurrent } from "./context.ts";
import { topicIdOf, uuidOf } from "./ids.ts";

const topicResource = 2;
const boardResource = 4;

const tooMany = invalid(`A request may name at most ${limits.adminItems} topics or resources.`);
const otherResource = invalid("Only topics and brokers have settings.");

/** Creates topics. */
export function createTopics(context: Context, { body, respond }: OpenRequest<"createTopics">): void {
  administer(context, {
    items: body.topics,
    validateOnly: body.validateOnly,
    plan: (item) => planTopic(context, item),
    answer({ name }, result, command) {
      const { error, message } = result;
      if (message !== null || command?.op !== "create") return { name, error, message };
      return {
        name,
        error,
        topicId: result.id === null ? noTopicId : uuidOf(context, result.id),
        partitionCount: command.partitions,
        replicationFactor: command.replicas,
        configs: topicConfigs({ ...defaultTopicSettings, ...command.settings }, command.declared),
      };
    },
    done: (topics) => respond({ topics }),
  });
}

/** Deletes topics by name or id. */
export function deleteTopics(context: Context, { body, respond }: OpenRequest<"deleteTopics">): void {
  administer(context, {
    items: [...body.topics, ...body.names.map((name) => ({ name, topicId: noTopicId }))],
    validateOnly: false,
    plan({ name, topicId }) {
      const topics = topicsOf(context);
      if (name !== null && topicId !== noTopicId) return invalid("Name a topic by its name or by its id, not by both.");
      const topic = name === null ? topics.topic(topicIdOf(context, topicId)) : topics.topicNamed(name);
      if (topic !== undefined) return { op: "delete", topic: topic.id };
      return name === null ? { ...unknownTopic, error: errors.unknownTopicId } : unknownTopic;
    },
    answer: ({ name, topicId }, { error, message }, command) => {
      return { name, topicId: command?.op === "delete" ? uuidOf(context, command.topic) : topicId, error, message };
    },
    done: (topics) => respond({ topics }),
  });
}

/** Adds partitions to topics. */
export function createPartitions(context: Context, { body, respond }: OpenRequest<"createPartitions">): void {
  administer(context, {
    items: body.topics,
    validateOnly: body.validateOnly,
    plan({ name, partitionCount, assignments }) {
      const topic = topicsOf(context).topicNamed(name);
      if (topic === undefined) return unknownTopic;
      const command = { op: "addPartitions", topic: topic.id, partitions: partitionCount } as const;
      // Some clients send an empty list instead of none.
      const assignment = (assignments ?? []).map(({ replicas }) => replicas);
      return assignment.length === 0 ? command : { ...command, assignment };
    },
    answer: ({ name }, { error, message }) => ({ name, error, message }),
    done: (topics) => respond({ topics }),
  });
}

/** Replaces all settings of topics, or amends them. */
export function alterConfigs(
  context: Context,
  { body, respond }: OpenRequest<"alterConfigs"> | OpenRequest<"incrementalAlterConfigs">,
  op: "configure" | "amend",
): void {
  administer(context, {
    items: body.resources,
    validateOnly: body.validateOnly,
    plan({ type, name, configs }) {
      if (type === boardResource) return invalid("The settings of a board are in its board.yaml. Change them there.");
      if (type !== topicResource) return otherResource;
      const topic = topicsOf(context).topicNamed(name);
      if (topic === undefined) return unknownTopic;
      const parsed = parseConfigs(context, configs, topic);
      return "error" in parsed ? parsed : { op, topic: topic.id, ...parsed };
    },
    answer: ({ type, name }, { error, message }) => ({ type, name, error, message }),
    done: (resources) => respond({ resources }),
  });
}

/** Lists the settings of topics and boards. */
export function describeConfigs(context: Context, { body, respond }: OpenRequest<"describeConfigs">): void {
  const configsOf = (type: number, name: string): readonly Config[] | Failure => {
    if (body.resources.length > limits.adminItems) return tooMany;
    if (type === boardResource) return boardConfigs(context.settings);
    if (type !== topicResource) return otherResource;
    const topic = topicsOf(context).topicNamed(name);
    return topic === undefined ? unknownTopic : topicConfigs(topic.settings, topic.declared);
  };
  whenCurrent(context, (isCurrent) => {
    const resources = body.resources.map(({ type, name, keys }) => {
      const all = isCurrent ? configsOf(type, name) : { ...notCurrent, error: errors.requestTimedOut };
      if ("error" in all) return { type, name, ...all, configs: [] };
      const configs = all
        .filter((config) => keys === null || keys.length === 0 || keys.includes(config.name))
        .map((config) => ({
          ...config,
          isDefault: config.source === 5,
          synonyms: body.includeSynonyms ? [config] : [],
        }));
      return { type, name, error: errors.none, configs };
    });
    respond({ resources });
  });
}

/** A request with one command for each of its items. */
type Administration<Item, Answer> = {
  readonly items: readonly Item[];
  readonly validateOnly: boolean;
  plan(item: Item): AdminCommand | Failure;
  answer(item: Item, result: Result, command: AdminCommand | null): Answer;
  done(answers: readonly Answer[]): void;
};

function administer<Item, Answer>(context: Context, request: Administration<Item, Answer>): void {
  const { items, validateOnly, plan, answer } = request;
  whenCurrent(context, (isCurrent) => {
    const refusal = items.length > limits.adminItems ? tooMany : isCurrent ? null : notCurrent;
    gather<Item, Answer>(
      items,
      (item, done) => {
        const planned = refusal ?? plan(item);
        if ("error" in planned) done(answer(item, planned, null));
        else if (validateOnly) done(answer(item, validate(context, planned), planned));
        else execute(context, planned, (result) => done(answer(item, result, planned)));
      },
      request.done,
    );
  });
}

function planTopic(context: Context, item: RequestBody<"createTopics">["topics"][number]): AdminCommand | Failure {
  const { name, partitionCount, replicationFactor, assignments } = item;
  const parsed = parseConfigs(context, item.configs, { settings: defaultTopicSettings });
  if ("error" in parsed) return parsed;
  if (assignments.length === 0) {
    const partitions = partitionCount === -1 ? context.settings.partitions : partitionCount;
    const replicas = replicationFactor === -1 ? defaultReplicas(context) : replicationFactor;
    return { op: "create", name, partitions, replicas, ...parsed };
  }
  if (partitionCount !== -1 || replicationFactor !== -1) {
    return invalid("With an assignment, the number of partitions and the replication factor must be -1.");
  }
  const sorted = [...assignments].sort((a, b) => a.partition - b.partition);
  if (sorted.some(({ partition }, at) => partition !== at)) {
    return { error: errors.invalidReplicaAssignment, message: "The assignment must number its partitions 0, 1, 2, …" };
  }
  const assignment = sorted.map(({ replicas }) => replicas);
  return { op: "create", name, partitions: sorted.length, replicas: assignment[0]?.length ?? 0, ...parsed, assignment };
}

function invalid(message: string): Failure {
  return { error: errors.invalidRequest, message };
}
