/** Refuses mistyped settings of `simulateMachine`. Tests often run without a type check, and would pass without their faults. */

import type { Random } from "../../device/random.ts";
import { defaultReplicaOptions } from "../../device/replica/options.ts";
import type { SimulateOptions } from "../cluster/harness-settings.ts";

/** The options of `simulateMachine`. By default, its boards take a snapshot every 20 entries. */
export type MachineOptions = Omit<SimulateOptions, "laws" | "workload">;

const optionNames = "bench boards wiring seed clients reads timeout raft replica network disk onEvent onMessage";

/** @throws RangeError for an unknown option or wiring. */
export function requireOptions(options: MachineOptions): void {
  const { replica = {}, raft = {}, wiring = "switch" } = options;
  requireNames(options, optionNames.split(" "));
  requireNames(replica, Object.keys(defaultReplicaOptions));
  requireNames(raft, Object.keys(defaultReplicaOptions.raft));
  if (wiring !== "switch" && wiring !== "direct") throw new RangeError('wiring must be "switch" or "direct".');
}

/** @throws RangeError if the settings have a field that is not `known`. */
export function requireNames(settings: object, known: readonly string[]): void {
  const unknown = Object.keys(settings).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new RangeError(`There is no setting "${unknown}". Choose from ${known.join(", ")}.`);
}

/** The same generator, but `chance` refuses a fraction. */
export function withCheckedChance(random: Random): Random {
  return {
    ...random,
    chance(numerator, denominator) {
      if (!Number.isInteger(numerator) || !Number.isInteger(denominator) || denominator < 1) {
        throw new RangeError("chance takes two whole numbers, as in chance(3, 10).");
      }
      return random.chance(numerator, denominator);
    },
    fork: (purpose) => withCheckedChance(random.fork(purpose)),
  };
}
