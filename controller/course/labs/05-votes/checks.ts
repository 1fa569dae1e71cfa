/** Checks for three voting rules, which replace Raft's own in small elections and in random runs. */

import { type Rules, rules } from "../../../../device/raft/index.ts";
import { subsets } from "../../../../hardware/split.ts";
import { count, grouped, listed } from "../../../base/words.ts";
import type { Check } from "../../check.ts";
import type { Rules as PlayRules } from "../../play/rules.ts";
import { requestTo } from "../../play/scene-moves.ts";
import { sceneRules, withResultsShown } from "../../play/scene-rules.ts";
import { Caller } from "../../scenes/caller.ts";
import { findingOf } from "../../scenes/cases.ts";
import type { LongCase } from "../../scenes/long-case.ts";
import { numberReader, readBoolean } from "../../scenes/results.ts";
import { boardsOf, type Logs, logsOf, play, RaftScene, startElection, termsOf } from "../../scenes/scene.ts";
import { type PlayScene, sceneCheck } from "../../scenes/scene-check.ts";
import type { Learner } from "../../script/learner.ts";
import type { Play } from "../../trace/play.ts";

/** Raft's rules at one board, overridden by the learner's. */
type RulesOf = (learner: Learner, id: string) => Rules;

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
  const tested: RulesOf = (learner, id) => rulesOf(learner, id, isComplete);
  return sceneCheck({
    noun: "election",
    summary: (counted) => `right in all ${counted}`,
    scenes: elections.map((election) => electionScene(election, tested)),
    longCases: [manyBoards(tested), ...(isComplete ? [longLogs(tested)] : [])],
    hasRandomRuns: isComplete,
    usual: usualElection,
    rulesOf: (learner, played) => playRules(learner, played, (id) => withResultsShown(learner, tested(learner, id))),
  });
}

/** Two candidates compete for the vote of a node that lacks an entry. */
const usualElection: Omit<Play, "seed"> = {
  ids: boardsOf(3),
  given: logsOf("11 11 1"),
  moves: [...boardsOf(2).map((id) => requestTo(id, { type: "campaign" })), { kind: "run" }],
};

/** The rules for playing by hand. The entries that a majority has at the start count as committed. */
export function playRules(
  learner: Learner,
  { ids, given, seed }: Omit<Play, "moves">,
  tested: (id: string) => Rules,
): PlayRules {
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
export const manyBoards = (tested: RulesOf): LongCase => ({
  sizes: [1_100],
  run(learner, sizeMax) {
    const { majorityOf, isVoteFree } = tested(learner, "n1");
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
});

/** Asks the rule directly about logs that are too long to draw. */
export const longLogs = (tested: RulesOf): LongCase => ({
  sizes: [3, 6, wideNumbers.length],
  run(learner, size) {
    const { isLogUpToDate } = tested(learner, "n1");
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
});

/** One candidate with as many dead boards as Raft tolerates; and two whose requests arrive in every order. */
export const singleLeaderElections: readonly Election[] = [3, 4, 5, 6].flatMap((size): Election[] => {
  const deadMax = Math.ceil(size / 2) - 1;
  const logs = Array.from({ length: size }, () => []);
  return [
    { logs: logs.map((log, place) => (place < size - deadMax ? log : null)), candidates: ["n1"], winner: "n1" },
    ...subsets(boardsOf(size).slice(2)).map((reversed) => ({ logs, candidates: ["n1", "n2"], reversed })),
  ];
});

/** Elections after a majority has stored some entries. A leader that lacks them would overwrite committed data. */
export const completeLogElections: readonly Election[] = [
  { logs: logsOf("11 11 1"), candidates: ["n3"], winner: null },
  { logs: [...logsOf("11 11"), null], candidates: ["n1"], winner: "n1" },
  { logs: [...logsOf("11 1"), null], candidates: ["n1"], winner: "n1" },
  { logs: logsOf("111 12 12"), candidates: ["n1"], winner: null },
  { logs: [...logsOf("111 12"), null], candidates: ["n2"], winner: "n2" },
  { logs: logsOf("12 122 122"), candidates: ["n1"], winner: null },
];

/** Reads the result of `majorityOf`. */
export const readMajority = numberReader(
  "a whole number of at least 1",
  (votes) => Number.isInteger(votes) && votes >= 1,
);

function rulesOf(learner: Learner, id: string, isComplete: boolean): Rules {
  const caller = new Caller(learner, id);
  return {
    ...rules,
    isVoteFree: caller.exported("isVoteFree", readBoolean),
    isLogUpToDate: isComplete ? caller.exported("isLogUpToDate", readBoolean) : rules.isLogUpToDate,
    majorityOf: caller.exported("majorityOf", readMajority),
  };
}

/** The scene of an election. Its picture has the logs from before it. */
export function electionScene(election: Election, tested: RulesOf): PlayScene {
  return (learner) => {
    const scene = new RaftScene(
      (id) => tested(learner, id),
      election.logs.map((log) => log ?? []),
    );
    const problem = play(learner, scene, () => elect(scene, election));
    const logs = scene.ids.map((name, place) => {
      const entries = election.logs[place] ?? null;
      return { name, entries, remark: entries === null ? "dead" : leadersOf(scene).includes(name) ? "leads" : "" };
    });
    return { scene, problem, logs };
  };
}

/** Holds the election of the next term. Returns what is wrong with its result. */
function elect(scene: RaftScene, { logs, candidates, reversed = [], winner }: Election): string | null {
  const { cluster, ids } = scene;
  const lastTerm = Math.max(0, ...scene.firstLogs.flat());
  const dead = ids.filter((_, place) => logs[place] === null);
  for (const id of dead) cluster.crash(id);
  if (dead.length > 0) scene.note(`${listed(dead)} ${dead.length > 1 ? "are" : "is"} dead.`);
  for (const id of candidates) {
    const stop = startElection(cluster, id, ids.findLast((other) => other !== id) ?? id, lastTerm);
    scene.note(`${id} asks all nodes for their votes in term ${lastTerm + 1}.`);
    if (stop !== null) throw stop;
  }
  try {
    for (const id of reversed) {
      scene.note(`The request of ${candidates.at(-1)} reaches ${id} first.`);
      cluster.deliver({ type: "vote", from: candidates.at(-1) ?? "", to: id });
    }
    cluster.settle({ type: "vote" });
  } finally {
    for (const message of cluster.messages()) {
      if (message.type !== "voteReply") continue;
      const { from, to, granted } = message;
      if (granted) scene.note(`${from} votes for ${to}.`);
      else if (to === winner) scene.note(`${from} refuses to vote for ${to}.`);
    }
  }
  cluster.settle({ type: "voteReply" });
  for (const id of leadersOf(scene)) scene.note(`${id} becomes leader.`);
  return problemOf(leadersOf(scene), winner, lastTerm + 1);
}

function leadersOf({ ids, cluster }: RaftScene): readonly string[] {
  return ids.filter((id) => cluster.raft(id).role === "leader");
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
