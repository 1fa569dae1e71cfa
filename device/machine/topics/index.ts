/** The machine `topics`: the part that the gateway, the partitions and the simulator use. */

export {
  type AdminCommand,
  type Assignment,
  boardTimeoutMsMax,
  type DeclaredChanges,
  type ElectionKind,
  type Heartbeat,
  type IsrChange,
  isTopicName,
  type Register,
  type TopicsAnswer,
  type TopicsCommand,
  type TopicsRefusal,
} from "./command.ts";
export { type TopicsRules, topicsRules } from "./rules.ts";
export { checkSettings, defaultTopicSettings, type TopicSettings } from "./settings.ts";
export {
  type Board,
  type BoardNumber,
  declaredLimits,
  minIsrOf,
  type Partition,
  type Topic,
  type TopicId,
  type TopicsView,
  topicsLimits,
} from "./state.ts";
export { TopicsMachine } from "./topics.ts";
