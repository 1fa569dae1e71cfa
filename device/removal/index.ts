/** Whether boards can go, for a restart or for good, and the steps of their removal. See decision 0056. */

export {
  type ClusterState,
  canGo,
  failuresSurvived,
  forecast,
  type Margins,
  type Removal,
  type Tolerance,
} from "./can-go.ts";
export { type Copies, type Metadata, metadataFrom, metadataIn, metadataQuestion } from "./event-log-copies.ts";
export { inheritanceOf, onlyCopiesOf } from "./event-log-inheritance.ts";
export {
  cancelDrain,
  type DrainCall,
  drainingBoards,
  type Move,
  movesUnderWay,
} from "./event-log-moves.ts";
export {
  nextRemovalStep,
  planRemoval,
  type RemovalObstacle,
  type RemovalPlan,
  type RemovalState,
  type RemovalStep,
} from "./removal.ts";
export { type RemovalRules, removalRules } from "./rules.ts";
