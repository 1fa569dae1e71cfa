/** Checks for three voting rules, which replace Raft's own in small elections and in random runs. */

import type { Json } from "../../../../device/json.ts";
import { type Rules, rules } from "../../../../device/raft/index.ts";
import type { Cluster } from "../../../../device/raft/scripted/cluster.ts";
import { count, grouped, listed } from "../../../base/words.ts";
import { picturedLogs } from "../../../experiment/report/figure.ts";
import { type Check, type Failure, firstFailure, plainStory } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import type { Rules as PlayRules } from "../../play/rules.ts";
import { requestTo } from "../../play/scene-moves.ts";
import { replayOf, sceneRules, withResultsShown } from "../../play/scene-rules.ts";
import { Caller, orStop, Stop } from "../../scenes/caller.ts";
import { findingOf, type LongCase, withLongCases } from "../../scenes/long-case.ts";
import { numberReader, readBoolean } from "../../scenes/results.ts";
import {
  boardsOf,
  endWithStop,
  failureOfSeed,
  type Logs,
  RaftScene,
  startElection,
  termsOf,
} from "../../scenes/scene.ts";
import type { Learner } from "../../script/learner.ts";
import type { Play } from "../../trace/play.ts";

/** An election in which some boards become candidates in the same term. */
export type Election = {
  /** By board, from n1: the terms of the entries in its log. `null`: the board is dead. */
  readonly logs: readonly (readonly number[] | null)[];
  readonly candidates: readonly string[];
  /** The boards that the last candidate's request reaches first. */
  readonly reversed?: readonly string[];
  /** The candidate that must win, or `null` if none may. Default: at most one wins. */
  readonly winner?: string | null;
};

/**
 * The check that these elections end as they must.
 *
 * @param isComplete Whether to use the learner's `isLogUpToDate` as well. If so, random runs must pass too.
 */
export function voteCheck(elections: readonly Election[], isComplete: boolean): Check {
  const rulesFor = (learner: Learner) => (id: string) => rulesOf(learner, id, isComplete);
  const byHand = (learner: Learner, play: Play) =>
    playRules(learner, play, (id) => withResultsShown(learner, rulesOf(learner, id, isComplete)));
  function repeat(learner: Learner, again: Json): Failure | null {
    const recordingOf = (scene: RaftScene) => replayOf(learner, scene, byHand);
    if (typeof again === "string") return failureOfSeed(learner, rulesFor(learner), again, recordingOf);
    const election = elections[Number(again)];
    if (election === undefined) return null;
    const logs = election.logs.map((log) => log ?? []);
    const scene = new RaftScene(rulesFor(learner), logs);
    const failure = failureOf(learner, scene, election, again);
    return failure && { ...failure, recording: recordingOf(scene) };
  }
  const small: Check = {
    repeat,
    playing: { usual: usualElection, rulesOf: byHand },
    search(learner) {
      const failed = firstFailure(elections, "election", (_, place) => repeat(learner, place));
      return failed ?? { summary: `right in all ${count(elections.length, "election")}`, failure: null };
    },
    ...(isComplete && { trySeed: (learner, seed) => repeat(learner, `${seed}`) }),
  };
  return withLongCases(small, [manyBoards, ...(isComplete ? [longLogs] : [])]);
}

/** Two candidates compete for the vote of a node that lacks an entry. */
const usualElection: Omit<Play, "seed"> = {
  ids: boardsOf(3),
  given: [[1, 1], [1, 1], [1]],
  moves: [...boardsOf(2).map((id) => requestTo(id, { type: "campaign" })), { kind: "run" }],
};

/** The rules for playing by hand. The entries that a majority has at the start count as committed. */
export function playRules(learner: Learner, { ids, given, seed }: Play, tested: (id: string) => Rules): PlayRules {
  const logs = given as Logs;
  const scene = new RaftScene(tested, logs, String(seed));
  const { cluster } = scene;
  const isShared = (term: number, at: number) => 2 * logs.filter((log) => log[at] === term).length > logs.length;
  const committedAt = (id: string) => termsOf(cluster.raft(id)).filter(isShared).length;
  const committed = Math.max(...ids.map(committedAt));
  return sceneRules(learner, scene, {
    committedAt,
    deliver: () => cluster.deliverAt(0),
    judge() {
      const lacking = ids.find((id) => cluster.raft(id).role === "leader" && committedAt(id) < committed);
      return lacking === undefined ? scene.problem : lackText(lacking);
    },
  });
}

/** Numbers that a rule confuses if it compares them as texts, truncates them, or packs two into one. */
export const wideNumbers = [1, 2, 3, 9, 10, 11, 100, 257, 1_001, 65_537, 2_000_001, 2 ** 32 + 1];

/** Asks the rules directly about clusters that are too large to draw. */
const manyBoards: LongCase = {
  sizes: [1_100],
  run(learner, sizeMax) {
    const { majorityOf, isVoteFree } = rulesOf(learner, "n1", false);
    for (let size = 1; size <= sizeMax; size += 1) {
      const votes = majorityOf(size);
      if (votes === rules.majorityOf(size)) continue;
      const harm = 2 * votes > size ? "The smallest majority cannot elect a leader." : "Two candidates can both win.";
      return findingOf(harm, [`With ${count(size, "node")}, a candidate needs ${count(votes, "vote")}.`]);
    }
    const ids = [...boardsOf(12), "pi-1", "pi-2"];
    for (const first of ids) {
      const second = ids.find((id) => id !== first && isVoteFree(first, id));
      if (second === undefined) continue;
      return findingOf("Two candidates can both win.", [
        `A node votes for ${first}, and in the same term for ${second}.`,
      ]);
    }
    return null;
  },
};

/** Asks the rule directly about logs that are too long to draw. */
const longLogs: LongCase = {
  sizes: [3, 6, wideNumbers.length],
  run(learner, size) {
    const { isLogUpToDate } = rulesOf(learner, "n1", true);
    const numbers = wideNumbers.slice(0, size);
    const logs = [[0, 0] as const, ...numbers.flatMap((term) => numbers.map((length) => [term, length] as const))];
    const textOf = (term: number, length: number) =>
      length === 0 ? "is empty" : `has ${count(length, "entry", "entries")}, and ends in term ${grouped(term)}`;
    for (const log of logs) {
      const own = logs.find((each) => isLogUpToDate(...log, ...each) !== rules.isLogUpToDate(...log, ...each));
      if (own === undefined) continue;
      const problem = rules.isLogUpToDate(...log, ...own)
        ? "The voter refuses, although its own log is not more up to date. So a majority may be unable to elect a leader."
        : "The voter agrees, although the candidate lacks an entry that may be committed.";
      return findingOf(problem, [`A candidate's log ${textOf(...log)}.`, `A voter's log ${textOf(...own)}.`]);
    }
    return null;
  },
};

/** One candidate with as many dead boards as Raft tolerates; and two whose requests arrive in every order. */
export const singleLeaderElections: readonly Election[] = [3, 4, 5, 6].flatMap((size): Election[] => {
  const deadMax = Math.ceil(size / 2) - 1;
  const logs = Array.from({ length: size }, () => []);
  return [
    { logs: logs.map((log, place) => (place < size - deadMax ? log : null)), candidates: ["n1"], winner: "n1" },
    ...subsetsOf(boardsOf(size).slice(2)).map((reversed) => ({ logs, candidates: ["n1", "n2"], reversed })),
  ];
});

/** Elections after a majority has stored some entries. A leader that lacks them would overwrite committed data. */
export const completeLogElections: readonly Election[] = [
  { logs: [[1, 1], [1, 1], [1]], candidates: ["n3"], winner: null },
  { logs: [[1, 1], [1, 1], null], candidates: ["n1"], winner: "n1" },
  { logs: [[1, 1], [1], null], candidates: ["n1"], winner: "n1" },
  {
    logs: [
      [1, 1, 1],
      [1, 2],
      [1, 2],
    ],
    candidates: ["n1"],
    winner: null,
  },
  { logs: [[1, 1, 1], [1, 2], null], candidates: ["n2"], winner: "n2" },
  {
    logs: [
      [1, 2],
      [1, 2, 2],
      [1, 2, 2],
    ],
    candidates: ["n1"],
    winner: null,
  },
];

/** Reads the result of `majorityOf`. */
export const readMajority = numberReader(
  "a whole number of at least 1",
  (votes) => Number.isInteger(votes) && votes >= 1,
);

/** Raft's rules, overridden by the learner's. */
function rulesOf(learner: Learner, id: string, isComplete: boolean): Rules {
  const caller = new Caller(learner, id);
  return {
    ...rules,
    isVoteFree: caller.exported("isVoteFree", readBoolean),
    isLogUpToDate: isComplete ? caller.exported("isLogUpToDate", readBoolean) : rules.isLogUpToDate,
    majorityOf: caller.exported("majorityOf", readMajority),
  };
}

function subsetsOf(ids: readonly string[]): readonly (readonly string[])[] {
  return Array.from({ length: 2 ** ids.length }, (_, subset) => {
    return ids.filter((_id, place) => Math.floor(subset / 2 ** place) % 2 === 1);
  });
}

function failureOf(learner: Learner, { cluster, ids }: RaftScene, election: Election, again: Json): Failure | null {
  beat();
  learner.journal.clear();
  const { logs, winner } = election;
  const alive = ids.filter((_, place) => logs[place] !== null);
  const lastTerm = Math.max(0, ...logs.flatMap((log) => log ?? []));
  for (const id of ids) if (!alive.includes(id)) cluster.crash(id);
  const dead = listed(ids.filter((id) => !alive.includes(id)));
  const sentences = dead === "" ? [] : [`${dead} ${dead.includes(" ") ? "are" : "is"} dead.`];
  const stop = orStop(() => elect(cluster, election, lastTerm, sentences));
  const leaders = alive.filter((id) => cluster.raft(id).role === "leader");
  const story = [...plainStory([...sentences, ...leaders.map((id) => `${id} becomes leader.`)])];
  const problem =
    stop instanceof Stop ? endWithStop({ cluster, story }, stop) : problemOf(leaders, winner, lastTerm + 1);
  if (problem === null) return null;
  const rows = ids.map((name, place) => {
    const remark = leaders.includes(name) ? "leads" : alive.includes(name) ? "" : "dead";
    return { name, entries: logs[place] ?? null, remark };
  });
  return { problem, found: "the same election as before", ...picturedLogs(rows), story, again };
}

/** Holds the election of the term after `lastTerm`, and adds its steps to `sentences`. */
function elect(
  cluster: Cluster,
  { logs, candidates, reversed = [], winner }: Election,
  lastTerm: number,
  sentences: string[],
): void {
  for (const id of candidates) {
    const formerLeader = boardsOf(logs.length).findLast((other) => other !== id) ?? id;
    const stop = startElection(cluster, id, formerLeader, lastTerm);
    sentences.push(`${id} asks all nodes for their votes in term ${lastTerm + 1}.`);
    if (stop !== null) throw stop;
  }
  try {
    for (const id of reversed) {
      sentences.push(`The request of ${candidates.at(-1)} reaches ${id} first.`);
      cluster.deliver({ type: "vote", from: candidates.at(-1) ?? "", to: id });
    }
    cluster.settle({ type: "vote" });
  } finally {
    for (const message of cluster.messages()) {
      if (message.type !== "voteReply") continue;
      const { from, to, granted } = message;
      if (granted) sentences.push(`${from} votes for ${to}.`);
      else if (to === winner) sentences.push(`${from} refuses to vote for ${to}.`);
    }
  }
  cluster.settle({ type: "voteReply" });
}

function lackText(leader: string): string {
  return `${leader} leads, but it lacks an entry that may be committed. The entry will be overwritten.`;
}

function problemOf(leaders: readonly string[], winner: string | null | undefined, term: number): string | null {
  if (leaders.length > 1) return `${listed(leaders)} both lead term ${term}.`;
  const [leader] = leaders;
  if (winner === null && leader !== undefined) return lackText(leader);
  if (typeof winner !== "string" || leader === winner) return null;
  return `${winner} does not become leader, although a majority is alive, and no log is more up to date than its own.`;
}
