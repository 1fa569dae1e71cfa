/**
 * A bench in virtual time for your own tests: inject faults, then state what you expect.
 *
 * ```ts
 * import { simulate } from "adrift-raft";
 *
 * const bench = simulate({ boards: 5, seed: 1 });
 * const first = bench.expectOneLeader();
 * bench.expectAnswer({ op: "write", key: "x", value: 1 });
 *
 * bench.cut(first.board);
 * const second = bench.expectOneLeader({ among: bench.others(first.board), within: "3s" });
 * const value = bench.expectAnswer({ op: "read", key: "x" }); // 1: the acknowledged write is not lost
 *
 * bench.healAll();
 * bench.expectAgreement(); // the old leader has caught up, byte for byte
 * ```
 *
 * Nothing waits in real time: virtual time passes in `advance`, `submit`, `outcome`, `rest`, verbs that begin with
 * `expect`, and those that send a request to the leader. The invariants of Raft are checked after each event; a
 * violation throws a `ScenarioFailure` with the invariant, the seed and the time. The same calls with the same seed
 * give the same run, byte for byte.
 */

export type { CallOutcome } from "../device/client/client.ts";
export type { KeyValueOperation } from "../device/client/key-value-call.ts";
export type { ApplyContext } from "../device/machine/machine.ts";
export type { Random } from "../device/random.ts";
export type { Status } from "../device/replica/host.ts";
export type { MachineOptions } from "./checks/machine-options.ts";
export type { StateMachine } from "./checks/own-machine.ts";
export type { Among, ByClient, Leader, Pending, Within } from "./cluster/harness-bench.ts";
export { SimulatedBench, simulate } from "./cluster/harness-bench.ts";
export { type NoiseSettings, ScenarioFailure } from "./cluster/harness-faults.ts";
export { MachineBench, type MachineCall, type MachineRequest, simulateMachine } from "./cluster/harness-machine.ts";
export type { Duration, SimulateOptions } from "./cluster/harness-settings.ts";
export type { LoggedEntry } from "./cluster/harness-views.ts";
export type { HistoryEvent } from "./cluster/history.ts";
