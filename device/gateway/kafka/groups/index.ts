/**
 * The coordinator of consumer groups. Each gateway has one, and that of Raft's leader serves all groups.
 *
 * `new Coordinator(host)` has a method `(request, caller, nowUs)` for each request: `findCoordinator`, `joinGroup`,
 * `syncGroup`, `heartbeat`, `leaveGroup`, `offsetCommit`, `offsetFetch`, `describeGroups`, `listGroups` and `deleteGroups`.
 * Requests and responses are the codec's decoded bodies. The gateway also calls `disconnected(connection, nowUs)`,
 * `nextWakeUs()`, `wake(nowUs)`, and `flush(nowUs)` in each `drain`, before it drains its `Client` and its responses.
 */

export type { Caller, CoordinatorHost } from "./host.ts";
