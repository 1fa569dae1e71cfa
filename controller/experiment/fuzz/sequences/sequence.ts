/**
 * Sequences of faults that independent faults seldom produce. Each leads to a state in which implementations
 * of Raft are known to fail. The times, and where possible the boards, remain random.
 */

import { type Random, shuffled } from "../../../../device/random.ts";
import type { Bench } from "../../../../hardware/bench.ts";
import type { Fault, ScheduledFault, Target } from "../../model.ts";
import { addAll, type FaultDraw, named, once } from "../random-fault.ts";
import { drawWithEnds } from "../ranges.ts";
import { whenBoard } from "../triggered-fault.ts";

/** Draws faults that begin at about `beginUs`. */
export type Sequence = (random: Random, draw: FaultDraw, beginUs: number) => readonly ScheduledFault[];

/** Draws a sequence that begins at about `beginUs`. */
export function drawSequence(random: Random, draw: FaultDraw, beginUs: number): readonly ScheduledFault[] {
  return random.pick(draw.hasLeases ? [...sequences, ...leaseSequences] : sequences)(random, draw, beginUs);
}

/** Draws a sequence in which a follower gets a snapshot. */
export function drawSnapshotSequence(random: Random, draw: FaultDraw, beginUs: number): readonly ScheduledFault[] {
  return random.pick([snapshotInterrupted, disksFallBehind, longLogDiscarded])(random, draw, beginUs);
}

/** Draws a sequence in which elections follow each other closely. */
export function drawElectionSequence(random: Random, draw: FaultDraw, beginUs: number): readonly ScheduledFault[] {
  const sequence = random.chance(2, 3) ? restartsAmongLateMessages : random.pick([transferFails, leadsAgain, toAndFro]);
  return sequence(random, draw, beginUs);
}

/** Draws a sequence for the sessions of a service. `timeoutUs` is when they expire. */
export function drawSessionSequence(
  random: Random,
  draw: FaultDraw,
  beginUs: number,
  timeoutUs: number,
): readonly ScheduledFault[] {
  return random.pick(sessionSequences)(random, draw, beginUs, timeoutUs);
}

const leader: Target = { kind: "leader" };

/** A leader with a slow clock is cut off. The others elect the next one before it steps down (§6.4). */
const deposedWithoutNoticing: Sequence = (random, draw, beginUs) => {
  const lastsUs = random.between(1_000_000, 3_000_000);
  return [
    once({ kind: "clock-drift", target: leader, driftPpm: -draw.driftPpmMax }, beginUs, lastsUs + 1_500_000),
    once(cutOffLeader(draw.bench), beginUs + random.between(100_000, 1_000_000), lastsUs),
  ];
};

/** A leader is cut off with entries that no other board has, and returns two elections later (§3.5, Figure 3.6). */
const deposedTwice: Sequence = (random, draw, beginUs) => {
  const secondUs = beginUs + random.between(700_000, 1_800_000);
  return [
    once(cutOffLeader(draw.bench), beginUs, random.between(2_500_000, 4_000_000)),
    once({ kind: random.pick(["crash", "power-cut"] as const), target: leader }, secondUs, random.between(1, 900_000)),
  ];
};

/** All boards lose power during an election, and restart immediately (§3.8). */
const cutBetweenVotes: Sequence = (random, _draw, beginUs) => {
  const electionUs = beginUs + random.between(250_000, 700_000);
  return [
    once({ kind: "crash", target: leader }, beginUs, random.between(500_000, 2_000_000)),
    once({ kind: "power-cut", target: { kind: "all" } }, electionUs, random.between(1_000, 60_000)),
  ];
};

/**
 * A leader is cut off with one follower, which receives its entries; the others elect the next leader. The old one
 * returns and leads again while that follower is still away, with other entries than when they last communicated
 * (§3.5).
 */
const leadsAgain: Sequence = (random, { bench }, beginUs) => {
  const { few, many } = drawSides(random, bench);
  const [first = "", friend = first] = few;
  const splitUs = beginUs + random.between(200_000, 600_000);
  const healUs = splitUs + random.between(1_000_000, 3_000_000);
  const againUs = healUs + random.between(300_000, 800_000);
  return [
    transferTo(first, beginUs),
    once({ kind: "split", groups: [few, many] }, splitUs, healUs - splitUs),
    once({ kind: "isolate", target: named(friend) }, healUs - 50_000, random.between(1_500_000, 3_000_000)),
    transferTo(first, againUs),
    transferTo(first, againUs + random.between(100_000, 600_000)),
  ];
};

/**
 * A minority's log grows without being committed. When the split heals, all boards except one of the majority
 * restart, so that a candidate needs a vote from the other side (§3.6.1).
 */
const longerButOlder: Sequence = (random, { bench }, beginUs) => {
  const { few, many } = drawSides(random, bench);
  const splitUs = beginUs + random.between(200_000, 600_000);
  // Just long enough for an election; later the majority's log is longer too.
  const lastsUs = random.between(350_000, 900_000);
  const restartUs = splitUs + lastsUs + random.between(-50_000, 50_000);
  const restart = { kind: random.pick(["crash", "power-cut"] as const), target: { kind: "all" } } as const;
  const away = { kind: "crash", target: named(many[0] ?? "") } as const;
  return [
    transferTo(few[0] ?? "", beginUs),
    once({ kind: "split", groups: [few, many] }, splitUs, lastsUs),
    once(away, restartUs - 1, random.between(1_500_000, 3_000_000)),
    once(restart, restartUs, random.between(1_000, 50_000)),
  ];
};

/** A leader that is cut off changes the members just before it is replaced, so that the change is undone (§4.1). */
const changeTakenBack: Sequence = (random, { bench }, beginUs) => {
  const { few, many } = drawSides(random, bench);
  const splitUs = beginUs + random.between(200_000, 600_000);
  const gone = named(random.pick(bench.boards).name);
  const lastsUs = random.between(800_000, 2_500_000);
  return [
    transferTo(few[0] ?? "", beginUs),
    once({ kind: "split", groups: [few, many] }, splitUs, lastsUs),
    once({ kind: "remove-member", target: gone }, splitUs + random.between(1_000, 200_000), null),
    addAll(splitUs + lastsUs + random.between(500_000, 2_000_000)),
  ];
};

/** The leader fails during a change of half of the cluster. Old and new voters elect the next one (§4.3). */
const changeInterrupted: Sequence = (random, _draw, beginUs) => {
  const change = { kind: "remove-member", target: { kind: "minority" } } as const;
  const end = { kind: random.pick(["crash", "isolate", "pause"] as const), target: leader } as const;
  return [
    once({ kind: "disk-slow", target: { kind: "majority" }, flushUs: random.between(5_000, 60_000) }, beginUs, 500_000),
    once(change, beginUs + 1_000, null),
    once(end, beginUs + random.between(2_000, 120_000), random.between(500_000, 2_000_000)),
    addAll(beginUs + random.between(2_000_000, 3_000_000)),
  ];
};

/** Each new leader is cut off soon after its election (§3.4). */
const cutsFollowTheLeader: Sequence = (random, { bench }, beginUs) => {
  const cuts: ScheduledFault[] = [];
  let atUs = beginUs;
  for (let left = random.between(3, 7); left > 0; left -= 1) {
    cuts.push(once({ kind: "isolate", target: leader }, atUs, random.between(400_000, 1_500_000)));
    atUs += random.between(350_000, 900_000);
  }
  return random.chance(1, 3) ? [...cuts, once(cutOffLeader(bench), atUs, 1_000_000)] : cuts;
};

/** The leader's disk falls behind, then its power fails, so that it loses entries that its followers have (§10.2.1). */
const slowDiskThenPowerCut: Sequence = (random, _draw, beginUs) => {
  const disk = random.chance(1, 2)
    ? ({ kind: "disk-stall", target: leader } as const)
    : ({ kind: "disk-slow", target: leader, flushUs: random.between(50_000, 300_000) } as const);
  return [
    once(disk, beginUs, random.between(300_000, 1_500_000)),
    once(
      { kind: "power-cut", target: leader },
      beginUs + random.between(20_000, 900_000),
      random.between(1_000, 500_000),
    ),
  ];
};

/**
 * A follower receives entries, but its answers are lost. The leader compacts its log meanwhile, and sends a snapshot
 * (§5.1).
 */
const acknowledgementsLost: Sequence = (random, _draw, beginUs) => [
  once(
    { kind: "one-way", target: { kind: "follower" }, loses: "outgoing" },
    beginUs,
    random.between(800_000, 3_000_000),
  ),
];

/**
 * Disks fall behind repeatedly. Followers hold entries that they cannot acknowledge yet, and the leader, which has
 * compacted its log meanwhile, sends a snapshot that their logs already cover (§5.1).
 */
const disksFallBehind: Sequence = (random, _draw, beginUs) => {
  const target: Target = { kind: random.pick(["majority", "minority"] as const) };
  const faults: ScheduledFault[] = [];
  let atUs = beginUs;
  for (let left = random.between(2, 5); left > 0; left -= 1) {
    const disk = random.chance(1, 2)
      ? ({ kind: "disk-stall", target } as const)
      : ({ kind: "disk-slow", target, flushUs: random.between(60_000, 300_000) } as const);
    faults.push(once(disk, atUs, random.between(60_000, 900_000)));
    atUs += random.between(800_000, 1_500_000);
  }
  return faults;
};

/**
 * A board needs a snapshot, which its slow disk receives part by part. It or its leader restarts during the transfer
 * (§5.1).
 */
const snapshotInterrupted: Sequence = (random, { bench }, beginUs) => {
  const target = named(random.pick(bench.boards).name);
  const lastsUs = random.between(300_000, 1_500_000);
  const faults = [
    once({ kind: random.pick(["wipe", "isolate"] as const), target }, beginUs, lastsUs),
    once({ kind: "disk-slow", target, flushUs: random.between(10_000, 60_000) }, beginUs + lastsUs, 2_500_000),
  ];
  let atUs = beginUs + lastsUs;
  for (let left = random.between(2, 5); left > 0; left -= 1) {
    atUs += random.between(100_000, 700_000);
    faults.push(once({ kind: "crash", target: random.pick([target, leader]) }, atUs, random.between(1_000, 30_000)));
  }
  return faults;
};

/**
 * A board stops receiving heartbeats and asks for votes, while others restart quickly that may just have renewed the
 * leader's lease (§6.4.1).
 */
const restartsWithinALease: Sequence = (random, { bench }, beginUs) => {
  const [asker = "", ...others] = shuffledBoards(random, bench);
  const restartUs = beginUs + random.between(400_000, 650_000);
  const deaf = { kind: "one-way", target: named(asker), loses: "incoming" } as const;
  // If the leader restarts too, no heartbeat renews the promises that the others may have forgotten.
  const restarted = { kind: "named", names: random.chance(1, 3) ? others.slice(0, 1) : others } as const;
  return [
    once(deaf, beginUs, restartUs - beginUs + random.between(30_000, 200_000)),
    once({ kind: "crash", target: restarted }, restartUs, random.between(1_000, 30_000)),
  ];
};

/** Two boards transfer leadership back and forth, while messages of the previous term are still in flight (§3.10). */
const toAndFro: Sequence = (random, { bench }, beginUs) => {
  const [one = "", other = ""] = shuffledBoards(random, bench);
  const transfers: ScheduledFault[] = [];
  let atUs = beginUs;
  for (let left = random.between(3, 9); left > 0; left -= 1) {
    transfers.push(transferTo(left % 2 === 0 ? one : other, atUs));
    atUs += random.between(5_000, 400_000);
  }
  return transfers;
};

/**
 * Elections take place while most messages are late, and boards restart just after a step of an election. Requests
 * and votes then reach a later process than the one that they were meant for (§3.4, §3.8).
 */
const restartsAmongLateMessages: Sequence = (random, _draw, beginUs) => {
  const noise = {
    kind: "noise",
    lossPpm: 0,
    duplicationPpm: random.pick([0, 1_000_000]),
    delayPpm: drawWithEnds(random, 700_000, 1_000_000),
    delayUsMax: drawWithEnds(random, 300_000, 1_200_000),
  } as const;
  const end = { kind: random.pick(["crash", "power-cut"] as const), target: leader } as const;
  const restart = once(end, beginUs, drawWithEnds(random, 200, 50_000));
  const step = random.pick(["wins an election", "wins an election", "votes", "campaigns"] as const);
  return [
    once(noise, beginUs, random.between(3_000_000, 8_000_000)),
    restart,
    whenBoard(random, step, restart, beginUs, true),
  ];
};

/** The target of a transfer fails just before or during it, so that the leader must give it up (§3.10). */
const transferFails: Sequence = (random, { bench }, beginUs) => {
  const { name } = random.pick(bench.boards);
  const fails = { kind: random.pick(["crash", "power-cut", "isolate", "pause"] as const), target: named(name) };
  return [
    once(fails, beginUs + random.between(-50_000, 1_000), random.between(100_000, 4_000_000)),
    transferTo(name, beginUs),
  ];
};

/**
 * A leader appends for seconds while no other disk works, at last a change of members. All boards fail, and it returns
 * after the others have elected a leader. Its log is longer than theirs and conflicts with it (§3.5, §4.1, §5.1).
 */
const longLogDiscarded: Sequence = (random, { bench }, beginUs) => {
  const [first = "", ...names] = shuffledBoards(random, bench);
  const others: Target = { kind: "named", names };
  const stallUs = beginUs + random.between(100_000, 400_000);
  const endUs = stallUs + random.between(1_000_000, 3_500_000);
  const change = { kind: random.pick(["remove-member", "demote-member"] as const), target: named(random.pick(names)) };
  return [
    transferTo(first, beginUs),
    once({ kind: "disk-stall", target: others }, stallUs, endUs - stallUs + 1),
    once(change, endUs - random.between(10_000, 300_000), null),
    once({ kind: "crash", target: named(first) }, endUs, random.between(400_000, 1_200_000)),
    once({ kind: "power-cut", target: others }, endUs, random.between(1_000, 50_000)),
    addAll(endUs + 2_000_000),
  ];
};

type SessionSequence = (
  random: Random,
  draw: FaultDraw,
  beginUs: number,
  timeoutUs: number,
) => readonly ScheduledFault[];

/** A board is cut off with its clients until the leader has ended their sessions. */
const cutOffWithClients: SessionSequence = (random, { bench }, beginUs, timeoutUs) => {
  const target = named(random.pick(bench.boards).name);
  return [once({ kind: "isolate", target }, beginUs, random.between(timeoutUs, 3 * timeoutUs))];
};

/** The next leader's clock differs from that of the last one. It must not count this as silence of the clients. */
const leaderWithAnotherClock: SessionSequence = (random, { bench }, beginUs, timeoutUs) => {
  const next = random.pick(bench.boards).name;
  const byUs = random.pick([-1, 1]) * random.between(timeoutUs, 20 * timeoutUs);
  return [
    once({ kind: "clock-jump", target: named(next), byUs }, beginUs, null),
    transferTo(next, beginUs + random.between(1_000, 500_000)),
  ];
};

/** Messages overtake each other while the leader changes, so that gateways repeat commands in flight. */
const leaderChangesAmongLateMessages: SessionSequence = (random, { bench }, beginUs) => {
  const delayPpm = random.between(50_000, 150_000);
  const noise = { kind: "noise", lossPpm: 50_000, duplicationPpm: 0, delayPpm, delayUsMax: 1_000_000 } as const;
  const transfers = [1, 2, 3].map((number) =>
    transferTo(random.pick(bench.boards).name, beginUs + number * random.between(300_000, 900_000)),
  );
  return [once(noise, beginUs, 3_000_000), ...transfers];
};

const sessionSequences: readonly SessionSequence[] = [
  cutOffWithClients,
  cutOffWithClients,
  leaderWithAnotherClock,
  leaderChangesAmongLateMessages,
];

/** Sequences that need a certain bench or workload are listed repeatedly, so that they are drawn more often. */
const sequences: readonly Sequence[] = [
  deposedWithoutNoticing,
  deposedTwice,
  cutBetweenVotes,
  leadsAgain,
  leadsAgain,
  longerButOlder,
  longerButOlder,
  longerButOlder,
  changeTakenBack,
  changeInterrupted,
  changeInterrupted,
  cutsFollowTheLeader,
  slowDiskThenPowerCut,
  disksFallBehind,
  disksFallBehind,
  disksFallBehind,
  snapshotInterrupted,
  snapshotInterrupted,
  snapshotInterrupted,
  toAndFro,
  transferFails,
  transferFails,
  longLogDiscarded,
  restartsAmongLateMessages,
  acknowledgementsLost,
  acknowledgementsLost,
];

const leaseSequences: readonly Sequence[] = new Array(12).fill(restartsWithinALease);

function transferTo(board: string, atUs: number): ScheduledFault {
  return once({ kind: "transfer-leadership", target: named(board) }, atUs, null);
}

/** Behind a trunk, the old leader still receives requests. On a single switch, it can only be isolated. */
function cutOffLeader(bench: Bench): Fault {
  const trunk = trunkOf(bench);
  return trunk === undefined ? { kind: "isolate", target: leader } : { kind: "cut", target: named(trunk) };
}

function trunkOf(bench: Bench): string | undefined {
  const isSwitch = (node: string): boolean => bench.switches.some(({ name }) => name === node);
  return bench.cables.find(({ ends }) => isSwitch(ends[0].node) && isSwitch(ends[1].node))?.name;
}

/** A random minority and the rest. If there is a trunk, the sides are the boards of each inbox. */
function drawSides(
  random: Random,
  bench: Bench,
): { readonly few: readonly string[]; readonly many: readonly string[] } {
  const names = shuffledBoards(random, bench);
  const size = Math.ceil(names.length / 2) - 1;
  if (trunkOf(bench) !== undefined) {
    const inboxOf = (name: string) => bench.boards.find((board) => board.name === name)?.inbox;
    for (const inbox of new Set(names.map(inboxOf))) {
      const few = names.filter((name) => inboxOf(name) === inbox);
      if (few.length === size) return { few, many: names.filter((name) => inboxOf(name) !== inbox) };
    }
  }
  return { few: names.slice(0, size), many: names.slice(size) };
}

function shuffledBoards(random: Random, { boards }: Bench): readonly string[] {
  return shuffled(
    boards.map(({ name }) => name),
    random,
  );
}
