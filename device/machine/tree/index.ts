/** The machine `tree`: the part that gateways and clients use. */

export { isPermitted, visibleAcl } from "./acl.ts";
export type { Operation, OperationResult, Step, StepResult, TreeCommand } from "./command.ts";
export { stepsMax } from "./command.ts";
export { type TreeError, treeError } from "./errors.ts";
export {
  type Acl,
  type AclEntry,
  dataLengthOf,
  type Identity,
  indexOfZxid,
  type NodeData,
  openAcl,
  permission,
  type TreeNode,
  zxidOf,
} from "./node.ts";
export type { AppliedOperation, NodeChange } from "./operations.ts";
export { ancestorsOf, childOf, isPath, nameOf, parentOf } from "./paths.ts";
export { previewLength, type TreeQuery } from "./query.ts";
export { type TreeRules, treeRules } from "./rules.ts";
export type { TreeSession } from "./sessions.ts";
export { type AppliedStep, type AppliedSteps, Tree } from "./tree.ts";
