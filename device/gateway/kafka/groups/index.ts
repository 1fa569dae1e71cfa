/**
 * The coordinator of consumer groups. Each gateway has one, and that of Raft's leader serves all groups.
 *
 * The gateway passes each decoded request to the method of its name. It also calls `disconnected`, `nextWakeUs` and
 * `wake`, and `flush` in each `drain`: after it has passed on its `Client`'s outcomes, and before it takes that client's
 * requests and the responses.
 */

export { Coordinator, type CoordinatorOptions } from "./coordinator.ts";
export type { Caller, CoordinatorHost } from "./host.ts";
export { type CoordinatorLimits, coordinatorLimits } from "./limits.ts";
export { type CoordinatorRules, coordinatorRules } from "./rules.ts";
