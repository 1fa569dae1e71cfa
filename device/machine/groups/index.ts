/** The machine `groups`: the part that its coordinator and the simulator use. */

export {
  type Commit,
  type GroupsCommand,
  isName,
  type Member,
  type Membership,
  memberBytesOf,
  membersBytesOf,
  type Offset,
  type Position,
  type Step,
  type StepResult,
  stepBytesOf,
} from "./command.ts";
export type { StoredGroup, TopicOffsets } from "./group.ts";
export { GroupsMachine } from "./groups.ts";
export { groupLimits } from "./limits.ts";
export { type GroupsRules, groupsRules } from "./rules.ts";
