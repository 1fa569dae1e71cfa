/** The exercises in the cluster view. Time stands still until the learner acts, and then runs until the goal is reached. */

import type { Act } from "../../../../experiment/acts.ts";
import type { FilmSearch } from "../../../stories/scene.ts";
import type { RunAddress } from "../../address.ts";
import type { PanelPart } from "../../bench/raft-panel.ts";

/** A button that starts time. Before that, it performs an act, or repeats the last one with a broken rule. */
export type Choice = { readonly label: string; readonly act?: Omit<Act, "atUs">; readonly mutant?: string };

export type Goal = {
  readonly task: string | ((now: FilmSearch) => string);
  /** A goal without buttons is reached in the picture. */
  readonly choices?: (now: FilmSearch) => readonly Choice[];
  /** For a goal that needs pi-1's cable and no other: what to do after a miss, which is undone. */
  readonly hint?: string;
  /** For a goal that needs several acts: what is still missing. */
  readonly progress?: (now: FilmSearch) => string;
  isReached(now: FilmSearch): boolean;
};

export type ExercisePlan = {
  readonly run: Partial<RunAddress>;
  readonly atUs: number;
  /** Microseconds of the run for each real second. */
  readonly speed?: number;
  readonly parts?: readonly PanelPart[];
  /** The learner does not change the run, but chooses among its operations. */
  readonly hasBars?: true;
  readonly goals: readonly Goal[];
  readonly lesson: Goal["task"];
};

const three = { bench: "boards-3", experiment: "quiet", paper: true, seed: 1 } as const;
/** pi-1 leads, and x is 1. */
const opening: readonly Act[] = [
  { atUs: 100_000, name: "timeOut", target: "pi-1" },
  { atUs: 400_000, name: "write", target: "x=1" },
];
const sessionUs = 3_000_000;
const ofElections = ["roles", "terms", "timers", "votes"] as const;
const ofLeader = "Cut only the cable of the leader, pi-1.";
const ofReturn = "Click the gap in pi-1's cable.";
const write: Choice = { label: "Write x = 2 at pi-1", act: { name: "writeAt", target: "pi-1.x=2" } };
const read = ({ leader }: FilmSearch): readonly Choice[] => [
  { label: `Read x at ${leader}`, act: { name: "readAt", target: `${leader}.x` } },
];

export const exercisePlans: { readonly [Name in string]?: ExercisePlan } = {
  overlap: {
    run: {
      bench: "one-board",
      experiment: "quiet",
      seed: 1,
      acts: [
        { atUs: 400_000, name: "write", target: "x=1" },
        { atUs: 500_100, name: "write", target: "x=2" },
        { atUs: 500_200, name: "read", target: "x" },
        { atUs: 502_500, name: "read", target: "x" },
        { atUs: 503_600, name: "write", target: "x=3" },
        { atUs: 504_450, name: "read", target: "x" },
      ],
    },
    atUs: 500_000,
    hasBars: true,
    goals: [
      {
        task: "One client writes x, which is 1 at first, and another reads it. Each bar is an operation, from request to answer. Click a read that overlaps a write, and still gets the old value.",
        isReached: (now) => readsNewValue(now) === false,
      },
      {
        task: "Right: that write had begun, but had not taken effect. Now click a read that overlaps a write, and already gets its new value.",
        isReached: (now) => readsNewValue(now) === true,
      },
    ],
    lesson:
      "Both answers are correct. An operation takes effect at one moment within its bar, so those that overlap may do so in either order. The history is linearizable.",
  },
  "lost-cable": {
    run: { ...three, acts: opening },
    atUs: 710_000,
    speed: 500_000,
    parts: ["roles", "values"],
    goals: [
      {
        task: "What does a client notice when the leader is cut off? Three boards have x = 1, and pi-1 leads. Click its cable to cut it.",
        hint: ofLeader,
        isReached: isReplaced,
      },
      {
        task: ({ leader }) =>
          `The others have elected ${leader}, but pi-1 does not know that. Suppose that you can still reach pi-1. Ask it to change x.`,
        choices: () => [write],
        isReached: (now) => ended(now).some(({ outcome }) => outcome === "unknown"),
      },
      {
        task: "No answer came. A client cannot see the boards as you do, so it cannot tell whether x has changed. Ask the new leader.",
        choices: read,
        isReached: hasRead,
      },
    ],
    lesson:
      "x is still 1. But if the cable had failed just after pi-1 passed your write on, x could be 2, and you would have had no answer either. A missing answer means “unknown”, not “failed”.",
  },
  "next-leader": {
    run: { ...three, bench: "boards-5", acts: opening.slice(0, 1) },
    atUs: 710_000,
    parts: ofElections,
    goals: [
      {
        task: "Back to Raft: a follower starts an election when its timer runs out. Click the leader's cable to cut it.",
        hint: ofLeader,
        isReached: (now) => now.board("pi-1").isCutOff,
      },
      {
        task: "Look at the timers: which board will lead next?",
        choices: (now) => now.boardsThatAre("follower").map((label) => ({ label })),
        isReached: isReplaced,
      },
      {
        task: ({ leader }) =>
          `${leader} leads: the first board to time out is the first to ask for votes. Now cut more cables, until no election can succeed.`,
        progress: (now) =>
          `${now.boards.filter((name) => !now.board(name).isCutOff).length} of 5 boards are still connected: enough to elect a leader. Cut another cable.`,
        isReached: (now) => now.boards.every((name) => now.board(name).isCutOff),
      },
    ],
    lesson: "A leader needs 3 of 5 votes. So five boards survive the loss of any two, but not of three.",
  },
  rule: {
    run: { ...three, acts: opening },
    atUs: 710_000,
    speed: 250_000,
    parts: ["roles", "terms", "log", "values"],
    goals: [
      {
        task: "A leader confirms a write only when a majority has it. To see why, first click the leader's cable to cut it.",
        hint: ofLeader,
        isReached: isReplaced,
      },
      {
        task: "pi-1 is replaced, but still believes that it leads. Suppose that you can still reach it, and ask it to change x.",
        choices: () => [write],
        isReached: ({ waiting, nowUs }) => waiting.some(({ fromUs }) => nowUs - fromUs > 300_000),
      },
      {
        task: "pi-1 keeps the rule: it has the only copy, so you wait. Now repeat this write with a Raft that confirms at once.",
        choices: () => [{ label: "Break the rule", mutant: "answers-before-commit" }],
        isReached: (now) => now.lastAnswer({ op: "write" }).value === "2",
      },
      {
        task: "pi-1 has confirmed x = 2. What does the new leader answer?",
        choices: read,
        isReached: (now) => hasRead(now) && now.film.summary.contradiction !== null,
      },
    ],
    lesson:
      "x is 1: a confirmed write is lost. Each rule of Raft prevents such damage. In the Playground, “break a rule” shows more of them.",
  },
  lock: {
    run: { bench: "three-boards", experiment: "lock-with-tokens", seed: 1 },
    atUs: 2_500_000,
    speed: 1_000_000,
    goals: [
      {
        task: "c1 holds the lock, and runs on pi-1. Click that board's cable to cut it. Will c2 still get the lock?",
        hint: "Cut only the cable of pi-1, where c1 runs.",
        isReached: (now) =>
          [now, now.at(now.nowUs - sessionUs)].every((each) => each.board("pi-1").isCutOff) && hasWritten(now, "c2"),
      },
      {
        task: "c1's session has expired, and c2 holds the lock. Plug the cable in again, and watch how c1 gets the lock back.",
        hint: ofReturn,
        isReached: (now) => hasWritten(now, "c1"),
      },
    ],
    lesson:
      "A holder that is cut off loses its lock, like one that has crashed. It must queue again, and gets a greater token.",
  },
  cache: {
    run: { bench: "three-boards", experiment: "quiet-cache-best-effort", seed: 19 },
    atUs: 3_000_000,
    speed: 1_000_000,
    goals: [
      {
        task: "This cache answers first, and copies later. Which board must be cut off, so that it answers increments that it cannot copy? Cut its cable.",
        hint: ofLeader,
        isReached: hasLost,
      },
      {
        task: "The new leader never got the increments that are struck out. Plug the cable in again, and watch pi-1's count.",
        hint: ofReturn,
        isReached: hasReturned,
      },
    ],
    lesson:
      "pi-1 has adopted the new leader's count, and the clients have counted on from there. What pi-1 confirmed alone is gone, and no client got an error.",
  },
  partition: {
    run: { bench: "three-boards", experiment: "quiet-acks-one", seed: 13 },
    atUs: 3_000_000,
    speed: 1_000_000,
    goals: [
      {
        task: "With acks=1, a record is acknowledged before it is copied. Which board must be cut off, so that acknowledged records are lost? Cut its cable.",
        hint: ofLeader,
        isReached: hasLost,
      },
      {
        task: "The logs differ now. Plug the cable in again, and watch the end of pi-1's log.",
        hint: ofReturn,
        isReached: hasReturned,
      },
    ],
    lesson: ({ film, nowUs }) =>
      `pi-1 has deleted all records that the new leader lacks. It had acknowledged ${film.lostAt(nowUs)} of them, so those are lost. With acks=all, c1 would have waited instead.`,
  },
  votes: {
    run: { ...three, bench: "boards-5" },
    atUs: 20_000,
    parts: ofElections,
    goals: [
      {
        task: "Your own Raft begins with an election. Watch one again: what does each board change, and what does it send?",
        choices: () => [{ label: "Start the timers" }],
        isReached: (now) => now.boardsThatAre("candidate").length > 0,
      },
      {
        task: "A timer has run out. That board raises its term, votes for itself, and asks all others.",
        choices: () => [{ label: "Deliver the messages" }],
        isReached: (now) => now.boardsThatAre("leader").length > 0,
      },
    ],
    lesson:
      "Each board adopts the higher term, and votes once in it. With 3 of 5 votes, the candidate leads. That is the first stage of lab 19.",
  },
};

function ended({ film, nowUs }: FilmSearch) {
  return film.operations.between(0, nowUs).filter(({ toUs }) => toUs !== null && toUs <= nowUs);
}

/** Whether the read that ends now returns the value of a write that it overlaps; `null` if there is no such pair. */
function readsNewValue({ film, nowUs }: FilmSearch): boolean | null {
  const chosen = [...film.operations].find(({ toUs, op }) => toUs === nowUs && op === "read");
  const writes = film.operations.between(chosen?.fromUs ?? nowUs, nowUs).filter(({ op }) => op === "write");
  if (chosen === undefined || writes.length === 0) return null;
  return writes.some(({ value }) => value === chosen.result);
}

/** Whether pi-1 is cut off, and another leader has committed its first entry. */
function isReplaced(now: FilmSearch): boolean {
  const isAhead = (name: string): boolean => now.log(name).committed > now.log("pi-1").committed;
  return now.board("pi-1").isCutOff && now.boardsThatAre("leader").some(isAhead);
}

function hasRead(now: FilmSearch): boolean {
  return ended(now).some(({ op, outcome }) => op === "read" && outcome === "ok");
}

/** Whether the latest accepted write is this client's. */
function hasWritten(now: FilmSearch, client: string): boolean {
  return ended(now).findLast(({ op, outcome }) => op === "cas" && outcome === "ok")?.client === client;
}

/** Whether answers are lost, and all clients have found a leader again. */
function hasLost({ film, nowUs, waiting }: FilmSearch): boolean {
  return film.lostAt(nowUs) > 1 && waiting.length === 0;
}

/** Whether all cables have been whole for long enough to bring a board up to date. */
function hasReturned({ film, nowUs }: FilmSearch): boolean {
  return film.summary.outages.every(({ toUs }) => toUs !== null && nowUs - toUs > 2_500_000);
}
