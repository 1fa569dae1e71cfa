/** The longer timers and time limits that emulated boards need. */

import type { Bench, Timing } from "../../../hardware/bench.ts";
import type { Expectation } from "../../experiment/file/expectations.ts";
import type { Experiment } from "../../experiment/model.ts";

/** How many times longer than on a LAN everything may take. Programs run about 17 times slower, but waits do not. */
export const slowdown = 4;

const timing: Timing = { heartbeatMs: 50 * slowdown, electionMinMs: 300 * slowdown, electionMaxMs: 600 * slowdown };

/** The bench with Raft's timers for emulated boards, whatever its file says. */
export function emulatedBench(bench: Bench): Bench {
  return { ...bench, timing: { ...bench.timing, ...timing } };
}

/** Stretches the clients' timeouts and the promises of time. The faults and the promises of safety stay as written. */
export function forEmulatedBoards({ experiment, bench }: { readonly experiment: Experiment; readonly bench: Bench }) {
  const { timeoutUs, retryAfterUs } = experiment.workload;
  const workload = { ...experiment.workload, timeoutUs: timeoutUs * slowdown, retryAfterUs: retryAfterUs * slowdown };
  return {
    experiment: { ...experiment, workload, expect: experiment.expect.map(stretched) },
    bench: emulatedBench(bench),
  };
}

function stretched({ promise, outcome }: Expectation): Expectation {
  return { promise: "withinUs" in promise ? { ...promise, withinUs: promise.withinUs * slowdown } : promise, outcome };
}
