/** Stories for a service that elects a leader of its own, which need not be Raft's. */

import type { Random } from "../../device/random.ts";
import type { ScheduledFault, Target } from "../experiment/model.ts";
import { once } from "./random-fault.ts";

/** `timeoutUs`: how long the service's leader may be silent before another board takes over. */
type LeaderStory = (random: Random, target: Target, beginUs: number, timeoutUs: number) => readonly ScheduledFault[];

/** Draws one story after another, so that boards lead more than once. */
export function drawLeaderFaults(
  random: Random,
  target: Target,
  durationUs: number,
  timeoutUs: number,
): readonly ScheduledFault[] {
  const faults: ScheduledFault[] = [];
  for (
    let beginUs = 2 * timeoutUs;
    beginUs < durationUs - timeoutUs;
    beginUs += random.between(timeoutUs, 2 * timeoutUs)
  ) {
    faults.push(...random.pick(stories)(random.fork(`story ${beginUs}`), target, beginUs, timeoutUs));
  }
  return faults;
}

/** The leader continues for its own clients, and its messages arrive after its successor's. */
const deposed: LeaderStory = (random, target, beginUs, timeoutUs) => {
  const kind = random.pick(["isolate", "isolate", "isolate", "pause", "crash"] as const);
  return [once({ kind, target }, beginUs, random.between(timeoutUs, 2 * timeoutUs))];
};

/**
 * The leader's board does not apply its entry, and the answer is lost. Then a clock ends all client sessions, so the
 * leader sends the entry again in a new one.
 */
const repeatsInANewSession: LeaderStory = (random, target, beginUs, timeoutUs) => {
  const lossUs = random.between(150_000, 400_000);
  const jump = { kind: "clock-jump", target: { kind: "all" }, byUs: 70_000_000 } as const;
  return [
    once({ kind: "disk-stall", target }, beginUs, random.between(timeoutUs, 2 * timeoutUs)),
    once({ kind: "noise", lossPpm: 400_000, duplicationPpm: 0, delayPpm: 0, delayUsMax: 0 }, beginUs, lossUs),
    once(jump, beginUs + Math.floor(lossUs / 2), null),
    once(jump, beginUs + lossUs, null),
  ];
};

const stories: readonly LeaderStory[] = [deposed, deposed, repeatsInANewSession];
