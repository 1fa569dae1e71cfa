/** The machine `topics`: the part that the gateway, the partitions and the simulator use. */

export {
  type AdminCommand,
  type Assignment,
  boardTimeoutMsMax,
  type DeclaredChanges,
  type Drain,
  drainFormat,
  type ElectionKind,
  type Heartbeat,
  type IsrChange,
  isTopicName,
  type Register,
  type TopicsAnswer,
  type TopicsCommand,
  type TopicsRefusal,
} from "./command.ts";
export { mayCompleteReassignment, reassign } from "./reassignment.ts";
export { type TopicsRules, topicsRules } from "./rules.ts";
export { checkSettings, defaultTopicSettings, type TopicSettings } from "./settings.ts";
export {
  type Board,
  type BoardNumber,
  declaredLimits,
  isStaying,
  minIsrOf,
  originalReplicas,
  type Partition,
  replicationFactorOf,
  type Topic,
  type TopicId,
  type TopicsView,
  targetReplicas,
  topicsLimits,
} from "./state.ts";
export { TopicsMachine } from "./topics.ts";
