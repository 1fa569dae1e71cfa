/** Sequences of faults for what a board does beside consensus: it admits new members, ends sessions, and notices a disk that hangs. */

import type { Random } from "../../../../device/random.ts";
import type { ScheduledFault, Target } from "../../model.ts";
import { type FaultDraw, named, once } from "../random-fault.ts";
import type { Sequence } from "./sequence.ts";

/** A board loses its disk repeatedly among late messages, so that requests and offers of its earlier identities arrive. */
export const wipedWhileJoining: Sequence = (random, { bench }, beginUs) => {
  const target = named(random.pick(bench.boards).name);
  const delay = { delayPpm: random.between(700_000, 1_000_000), delayUsMax: random.between(150_000, 400_000) };
  const faults = [once({ kind: "noise", lossPpm: 0, duplicationPpm: 0, ...delay }, beginUs, 2_000_000)];
  let atUs = beginUs;
  for (let left = random.between(6, 15); left > 0; left -= 1) {
    faults.push(once({ kind: "wipe", target }, atUs, random.between(1_000, 10_000)));
    atUs += random.between(50_000, 200_000);
  }
  return faults;
};

/** The leader's disk stops for longer than the `hangUs` after which a leader hands over. */
export function leaderDiskHangs(random: Random, beginUs: number, hangUs: number): ScheduledFault {
  return once({ kind: "disk-stall", target: { kind: "leader" } }, beginUs, random.between(hangUs, 2 * hangUs));
}

/**
 * A board is cut off until the leader has proposed to end its clients' sessions. It returns while that entry still waits
 * for the followers' disks. `timeoutUs` is when sessions expire.
 */
export function expiryWaitsForDisks(
  random: Random,
  { bench }: FaultDraw,
  beginUs: number,
  timeoutUs: number,
): readonly ScheduledFault[] {
  const leader = random.pick(bench.boards).name;
  const others = bench.boards.map(({ name }) => name).filter((name) => name !== leader);
  const followers: Target = { kind: "named", names: others };
  const away = random.pick(others);
  // Its clients still reach it, so it keeps trying to report them as active.
  const split = { kind: "split", groups: [[away], [leader, ...others.filter((name) => name !== away)]] } as const;
  const awayUs = beginUs + random.between(100_000, 400_000);
  const stallUs = awayUs + random.between(0, timeoutUs / 2);
  const backUs = awayUs + timeoutUs + random.between(250_000, 600_000);
  return [
    once({ kind: "transfer-leadership", target: named(leader) }, beginUs, null),
    once(split, awayUs, backUs - awayUs),
    once({ kind: "disk-stall", target: followers }, stallUs, backUs - stallUs + random.between(300_000, 1_200_000)),
  ];
}
