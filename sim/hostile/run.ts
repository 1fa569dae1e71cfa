/**
 * Runs the core alone under a hostile scheduler. There are no brokers and no shared clock: any message that was ever sent
 * may arrive at any time, again, and after any restart, and a power cut may end a save after any record.
 *
 * Read next: `steps.ts` for the inputs, `scheduler.ts` for their choice, `cluster.ts` for their execution and checks.
 */

import { messageOf } from "../../device/errors.ts";
import type { Rules } from "../../device/raft/index.ts";
import { createRandom } from "../../device/random.ts";
import type { Replication } from "../../hardware/model.ts";
import type { BrokenInvariant } from "../checks/violation.ts";
import { mixMessage } from "../cluster/message-fingerprint.ts";
import { Fingerprint } from "../kernel/fingerprint.ts";
import { Broken } from "./broken.ts";
import { HostileCluster, type Observer } from "./cluster.ts";
import { demandRecovery } from "./recovery.ts";
import { Scheduler } from "./scheduler.ts";
import type { Schedule } from "./steps.ts";
import { drawSetup } from "./swarm-settings.ts";

/** The outcome of one or more schedules. The same schedules always give the same. */
export type Outcome = {
  readonly violation: BrokenInvariant | null;
  /** Including those of the recoveries. */
  readonly steps: number;
  readonly elections: number;
  readonly fingerprint: string;
};

/** The outcome of a seed, and its last schedule: the one that failed, if any. */
export type HostileRun = Outcome & { readonly schedules: number; readonly last: Schedule };

/** Many short schedules find more than a few long ones, and their failures are easier to read. */
const schedulesPerSeed = 40;

/** Draws and runs the schedules of a seed, until one fails. `rules` is called at each start of a board. */
export function runHostileSeed(
  seed: number,
  rules: () => Rules,
  replication: Replication,
  schedulesMax: number = schedulesPerSeed,
): HostileRun {
  const fingerprint = new Fingerprint();
  let steps = 0;
  let elections = 0;
  for (let schedules = 1; ; schedules += 1) {
    const name = `hostile ${seed}/${schedules}`;
    const random = createRandom(name);
    const setup = drawSetup(random, name, replication);
    const cluster = new HostileCluster(setup, rules, null);
    const scheduler = new Scheduler(cluster, random);
    const outcome = conclude(cluster, () => scheduler.run(random.pick([300, 1_000, 2_000])));
    steps += outcome.steps;
    elections += outcome.elections;
    fingerprint.mixText(outcome.fingerprint);
    const { violation } = outcome;
    if (violation === null && schedules < schedulesMax) continue;
    const last = { setup, steps: scheduler.steps };
    return { violation, steps, elections, fingerprint: fingerprint.digest(), schedules, last };
  }
}

/** Runs a given schedule, and the recovery after it. */
export function runSchedule({ setup, steps }: Schedule, rules: () => Rules, observer: Observer | null = null): Outcome {
  const cluster = new HostileCluster(setup, rules, observer);
  return conclude(cluster, () => {
    for (const step of steps) cluster.execute(step);
  });
}

function conclude(cluster: HostileCluster, executeSteps: () => void): Outcome {
  let violation: BrokenInvariant | null = null;
  try {
    executeSteps();
    demandRecovery(cluster);
  } catch (error) {
    const invariant = error instanceof Broken ? error.invariant : "no board meets an impossible state";
    violation = { invariant, detail: `${cluster.current}: ${messageOf(error)}` };
  }
  const fingerprint = new Fingerprint();
  for (const { message } of cluster.sentMessages.all) mixMessage(fingerprint, message);
  const { steps, elections } = cluster;
  return { violation, steps, elections: elections.elections, fingerprint: fingerprint.digest() };
}
