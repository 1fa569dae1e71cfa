/** Sequences of faults for a service that replicates data outside Raft's log, from a leader to followers. */

import { shuffled } from "../../../../device/random.ts";
import type { Target } from "../../model.ts";
import { named, once } from "../random-fault.ts";
import type { LeaderSequence } from "./leader.ts";

/** The sequences about a leader and one of its followers. */
export function dataSequences(follower: Target): readonly LeaderSequence[] {
  return [
    leaderFails,
    diesBeforeAnswering,
    clientsAreCutOff,
    powerFails,
    lastReplicaFails(follower),
    returnsSlowly(follower),
    missesTheCleanup(follower),
  ];
}

/** A leader that is cut off continues for the clients beside it. */
const leaderFails: LeaderSequence = (random, { target }, beginUs) => {
  const kind = random.pick(["isolate", "isolate", "isolate", "pause", "power-cut", "disk-full", "wipe"] as const);
  return [once({ kind, target }, beginUs, random.between(1_000_000, 3_500_000))];
};

/** The followers have the latest writes, but the clients get no answer, and repeat them. */
const diesBeforeAnswering: LeaderSequence = (random, { target }, beginUs) => {
  const waitUs = random.between(200_000, 1_500_000);
  return [
    once({ kind: "disk-stall", target: { kind: "all" } }, beginUs, waitUs + 1),
    once({ kind: random.pick(["crash", "power-cut"] as const), target }, beginUs + waitUs, 1_000_000),
  ];
};

/** The clients beside a board lose their sessions, and their last requests arrive late. */
const clientsAreCutOff: LeaderSequence = (random, { bench, timeoutUs }, beginUs) => {
  const target = named(random.pick(bench.boards.slice(0, 3)).name);
  return [once({ kind: "isolate", target }, beginUs, timeoutUs + random.between(500_000, 1_500_000))];
};

const powerFails: LeaderSequence = (random, { bench }, beginUs) =>
  shuffled(bench.boards, random).map(({ name }, place) =>
    once({ kind: "power-cut", target: named(name) }, beginUs, 10_000 + place * random.between(0, 200_000)),
  );

/** While a follower is away, the others delete and compact, and the leader's clock jumps past the default retention. */
function missesTheCleanup(follower: Target): LeaderSequence {
  return (random, { target }, beginUs) => [
    once(
      { kind: random.pick(["isolate", "crash"] as const), target: follower },
      beginUs,
      random.between(2_000_000, 3_500_000),
    ),
    once({ kind: "clock-jump", target, byUs: random.between(8, 36) * 86_400_000_000 }, beginUs + 1_000_000, null),
  ];
}

/** One follower after the other falls behind. Then the last replica standing fails. */
function lastReplicaFails(follower: Target): LeaderSequence {
  return (random, { target }, beginUs) => {
    const kind = random.pick(["isolate", "pause", "disk-full", "disk-stall"] as const);
    const last = random.pick(["power-cut", "power-cut", "isolate", "wipe"] as const);
    return [
      once({ kind, target: follower }, beginUs, 2_600_000),
      ...(random.chance(1, 2) ? [once({ kind, target: follower }, beginUs + 1_200_000, 1_400_000)] : []),
      once({ kind: last, target }, beginUs + 2_500_000, random.between(10_000, 1_200_000)),
    ];
  };
}

/**
 * While one follower is away, the other returns with a slow disk. So the leader learns of that return before it receives
 * the follower's first message.
 */
function returnsSlowly(follower: Target): LeaderSequence {
  return (random, _election, beginUs) => {
    const kind = random.pick(["pause", "pause", "pause", "power-cut"] as const);
    const secondUs = beginUs + 1_000_000;
    return [
      once({ kind: "crash", target: follower }, beginUs, 3_000_000),
      once({ kind: "disk-slow", target: follower, flushUs: random.between(200_000, 400_000) }, secondUs, 2_000_000),
      once({ kind, target: follower }, secondUs + 1, kind === "pause" ? 900_000 : 10_000),
    ];
  };
}
