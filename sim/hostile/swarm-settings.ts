/**
 * What a seed decides about a schedule: its boards, and the scheduler's settings. As in swarm testing (Groce et al., 2012),
 * each schedule omits some kinds of input and exaggerates others.
 */

import { defaultRaftOptions, type RaftOptions } from "../../device/raft/index.ts";
import type { Random } from "../../device/random.ts";
import type { Replication } from "../../hardware/model.ts";
import { endingNames, type Setup } from "./steps.ts";

/** What the scheduler can do besides delivering, flushing and letting time pass. */
export const moves = [
  "propose",
  "read",
  "transfer",
  "changeMembers",
  "compact",
  "forgetLeader",
  "expedite",
  "replay",
  "restart",
  "timeOut",
  "pause",
  "cut",
  "depose",
  "leaveBehind",
  "outdate",
  "stall",
  "heal",
] as const;

/** A kind of move. */
export type Move = (typeof moves)[number];

/** How a scheduler behaves in one schedule. Chances are in per cent. */
export type SwarmSettings = {
  /** Each kind appears as often as it is likely. */
  readonly moves: readonly Move[];
  /** The same for the moves of an ambush. */
  readonly attacks: readonly Move[];
  /** The chance of a move in each turn. */
  readonly restlessness: number;
  /** The chance that moves are aimed at a board whose role, log or members have just changed. */
  readonly ambush: number;
  /** The chances that a message is lost, overtakes others, or stays in flight after its delivery. */
  readonly loss: number;
  readonly reordering: number;
  readonly duplication: number;
  /** The chance that an older message of the same sender and type arrives first, which could be mistaken for it. */
  readonly echo: number;
  /** The chance that messages that a cut has held arrive after it. */
  readonly lateness: number;
  /** The chance that a pending save completes before the next message arrives. */
  readonly diskSpeed: number;
  /** The chance that an input is not followed by a drain. */
  readonly batching: number;
  /** The chance that a command is so large that boards extend their timeouts. */
  readonly largeCommands: number;
};

/** The weights to choose from, for moves without which little else can happen. */
const weights: Partial<Record<Move, readonly number[]>> = {
  propose: [2, 6, 20],
  changeMembers: [0, 2, 6, 12],
  read: [0, 2, 6, 12],
  depose: [0, 2, 4, 8],
  leaveBehind: [0, 2, 4],
  outdate: [0, 1, 2, 4],
  heal: [1, 2, 4],
};

const attacks: readonly Move[] = ["restart", "timeOut", "replay", "replay", "cut", "depose"];

/** Draws the scheduler's settings for one schedule. */
export function drawSwarmSettings(random: Random): SwarmSettings {
  const weighted = moves.flatMap((move) => {
    return new Array<Move>(random.pick(weights[move] ?? [0, 0, 1, 2, 6])).fill(move);
  });
  return {
    moves: weighted,
    attacks: [...attacks, ...attacks.filter(() => random.chance(1, 2)), random.pick(weighted), random.pick(weighted)],
    restlessness: random.pick([2, 5, 10, 20]),
    ambush: random.pick([0, 5, 20, 50]),
    loss: random.pick([0, 0, 3, 20]),
    reordering: random.pick([0, 5, 30, 100]),
    duplication: random.pick([0, 0, 5, 30]),
    echo: random.pick([0, 0, 10, 40]),
    lateness: random.pick([0, 30, 100]),
    diskSpeed: random.pick([5, 30, 100]),
    batching: random.pick([0, 0, 10, 50]),
    largeCommands: random.pick([0, 0, 0, 0, 2]),
  };
}

/** Draws the boards of a schedule. */
export function drawSetup(random: Random, seed: string, replication: Replication): Setup {
  const boards = ["a", "b", "c", "d", "e", "f"].slice(0, random.pick([2, 3, 3, 3, 3, 4, 4, 5, 5, 5, 6]));
  const voters = random.chance(2, 3) ? boards : boards.slice(0, random.between(1, boards.length));
  const snapshotParts = random.pick([1, 1, 2, 3, 6]);
  const options = { ...drawOptions(random), replication };
  return { seed, boards, voters, options, snapshotParts, trial: random.pick(endingNames) };
}

/** Each limit is often so small that a few entries reach it. */
function drawOptions(random: Random): RaftOptions {
  const limit = (name: LimitName, ...small: readonly number[]): number =>
    random.chance(1, 2) ? defaultRaftOptions[name] : random.pick(small);
  return {
    ...defaultRaftOptions,
    // Few heartbeats in an election timeout leave more steps for other messages.
    heartbeatUs: random.pick([50_000, 100_000, 150_000, 150_000]),
    firstElectionTimeoutMinUs: random.pick([1_000, 100_000, 300_000]),
    batchIntervalUs: random.pick([0, 0, 10_000, 100_000]),
    leaseReads: random.chance(1, 4),
    entryBytesMax: limit("entryBytesMax", 50),
    appendEntriesMax: limit("appendEntriesMax", 1, 1, 2, 3),
    appendBytesMax: limit("appendBytesMax", 1, 100, 300),
    inFlightAppendsMax: limit("inFlightAppendsMax", 1, 2, 3),
    inFlightBytesMax: limit("inFlightBytesMax", 1, 100, 300),
    uncommittedBytesMax: limit("uncommittedBytesMax", 1, 150, 600),
    pendingReadsMax: limit("pendingReadsMax", 1, 3),
    snapshotPartsInFlightMax: limit("snapshotPartsInFlightMax", 1, 2),
    logBytesMax: limit("logBytesMax", 1, 200, 1_000),
    applyBytesMax: limit("applyBytesMax", 1, 100),
    promotionLagEntriesMax: limit("promotionLagEntriesMax", 1, 3),
  };
}

type LimitName = Extract<keyof RaftOptions, `${string}Max`>;
