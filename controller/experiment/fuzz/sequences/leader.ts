/** Sequences of faults for a service that elects a leader of its own, which need not be Raft's. */

import { sessionLimits } from "../../../../device/machine/sessions.ts";
import type { Random } from "../../../../device/random.ts";
import type { Bench } from "../../../../hardware/bench.ts";
import type { ScheduledFault, Target } from "../../model.ts";
import { named, once } from "../random-fault.ts";

/** The service's leader, and how long it may be silent before another board takes over. */
export type Election = { readonly bench: Bench; readonly target: Target; readonly timeoutUs: number };

/** Draws the faults of one sequence. */
export type LeaderSequence = (random: Random, election: Election, beginUs: number) => readonly ScheduledFault[];

/** Draws one sequence after another. Between two of them, the service has a moment to work. */
export function drawLeaderFaults(
  random: Random,
  election: Election,
  durationUs: number,
  sequences = electionSequences,
): readonly ScheduledFault[] {
  const faults: ScheduledFault[] = [];
  for (let beginUs = random.between(1_000_000, 2_000_000); beginUs < durationUs - election.timeoutUs;) {
    const sequence = random.pick(sequences)(random.fork(`story ${beginUs}`), election, beginUs);
    faults.push(...sequence);
    beginUs = Math.max(...sequence.map(endUsOf)) + random.between(300_000, 1_500_000);
  }
  return faults;
}

/** The leader continues for its own clients, and its messages arrive after its successor's. */
const deposed: LeaderSequence = (random, { target, timeoutUs }, beginUs) => {
  const kind = random.pick(["isolate", "isolate", "isolate", "pause", "crash"] as const);
  return [once({ kind, target }, beginUs, random.between(timeoutUs + 300_000, 2 * timeoutUs + 300_000))];
};

/** One process leads twice: before and after its cut, all other boards restart and lose their places. */
const leadsAgain: LeaderSequence = (random, { bench, timeoutUs }, beginUs) => {
  const names = bench.boards.map(({ name }) => name);
  const board = random.pick(names);
  const restart = { kind: "crash", target: { kind: "named", names: names.filter((name) => name !== board) } } as const;
  const cutUs = beginUs + random.between(1_000_000, 1_500_000);
  const healUs = cutUs + timeoutUs + random.between(700_000, 1_200_000);
  return [
    once(restart, beginUs, 10_000),
    once({ kind: "isolate", target: named(board) }, cutUs, healUs - cutUs),
    once(restart, healUs + random.between(700_000, 1_200_000), 10_000),
  ];
};

/**
 * The leader's entry waits for all disks, and loses its answer with Raft's leader. Then the clocks end all client sessions
 * while the leader's own board applies nothing, so it sends the committed entry again in a new session.
 */
const repeatsInANewSession: LeaderSequence = (random, { target }, beginUs) => {
  const stallUs = beginUs + 200_000;
  const waitUs = random.between(200_000, 500_000);
  const all = { kind: "all" } as const;
  return [
    // At first, the same board usually leads both.
    once({ kind: "transfer-leadership", target: { kind: "follower" } }, beginUs, null),
    once({ kind: "disk-stall", target }, stallUs, waitUs + random.between(1_500_000, 2_200_000)),
    once({ kind: "disk-stall", target: all }, stallUs, waitUs + 1),
    once({ kind: "crash", target: { kind: "leader" } }, stallUs + waitUs, 10_000),
    once(
      { kind: "clock-jump", target: all, byUs: 1_000 * (sessionLimits.timeToLiveMs + 1_000) },
      stallUs + waitUs,
      null,
    ),
  ];
};

const electionSequences: readonly LeaderSequence[] = [deposed, leadsAgain, repeatsInANewSession];

function endUsOf({ schedule, lastsUs }: ScheduledFault): number {
  return (schedule.kind === "once" ? schedule.atUs : 0) + (lastsUs ?? 0);
}
