/** Checks for the Raft rules in the learner's file: small scenarios and elections first, then random runs. */

import { type Rules, rules } from "../../../../device/raft/index.ts";
import { count, grouped, listed } from "../../../base/words.ts";
import { type Check, firstFailure } from "../../check.ts";
import type { Rules as PlayRules } from "../../play/rules.ts";
import { requestTo } from "../../play/scene-moves.ts";
import { replayOf, withResultsShown } from "../../play/scene-rules.ts";
import { Caller } from "../../scenes/caller.ts";
import { findingOf, type LongCase, withLongCases } from "../../scenes/long-case.ts";
import { readBoolean } from "../../scenes/results.ts";
import { boardsOf, failureOfScene, failureOfSeed, play, RaftScene } from "../../scenes/scene.ts";
import type { Learner } from "../../script/learner.ts";
import type { Play } from "../../trace/play.ts";
import {
  completeLogElections,
  playRules,
  readMajority,
  singleLeaderElections,
  voteCheck,
  wideNumbers,
} from "../05-votes/checks.ts";

/** The rules that compare two terms. */
const termRules = ["isLaterTerm", "isEarlierTerm", "isConflict", "isConsistent", "mayCommitByCounting"] as const;
/** The starting file has the first four. Files from earlier releases have the last five. */
const names = [...termRules, "isVoteFree", "isLogUpToDate", "majorityOf"] as const;
const { isConsistent: _consistent, ...optionalRules } = rules;

type Scenario = {
  readonly logs: readonly (readonly number[])[];
  /** Returns what is wrong, apart from what `RaftScene` finds. */
  readonly play: (scene: RaftScene) => string | null;
};

const empty = [[], [], []];

const scenarios: readonly Scenario[] = [
  {
    logs: empty,
    play(scene) {
      scene.campaign("n1");
      scene.write("n1", "A");
      scene.settle();
      const lacking = scene.ids.filter((id) => !scene.cluster.board(id).state.includes("A"));
      return lacking.length === 0 ? null : `Nothing is broken, but "A" is never applied on ${listed(lacking)}.`;
    },
  },
  {
    logs: empty,
    play(scene) {
      scene.campaign("n1", "n2");
      return null;
    },
  },
  {
    logs: empty,
    play(scene) {
      scene.campaign("n1");
      scene.settle();
      scene.cut("n3");
      scene.write("n1", "A");
      scene.settle();
      scene.heal();
      scene.campaign("n3");
      scene.settle();
      return null;
    },
  },
  {
    logs: empty,
    play(scene) {
      scene.campaign("n1");
      scene.settle();
      scene.cut("n1");
      scene.write("n1", "A");
      scene.write("n1", "B");
      scene.campaign("n2");
      scene.write("n2", "C");
      scene.settle();
      scene.heal();
      scene.campaign("n3");
      scene.settle();
      return null;
    },
  },
  {
    // Figure 8 of the paper, from its part (b) on.
    logs: [[1, 2], [1, 2], [1], [1], [1, 3]],
    play(scene) {
      const { cluster } = scene;
      scene.campaign("n1");
      scene.exchange("n1", "n2", () => false);
      scene.exchange("n1", "n3", () => cluster.raft("n3").lastIndex === 2);
      scene.note("n1 sends its entry of term 2 to n3. Now three of five nodes have it.");
      scene.cut("n1");
      scene.campaign("n5");
      scene.settle();
      return null;
    },
  },
  {
    logs: [[1, 2], [1], [1, 3]],
    play(scene) {
      scene.campaign("n1");
      scene.settle();
      return null;
    },
  },
];

const elections = [...singleLeaderElections, ...completeLogElections];
const electionCheck = voteCheck(elections, true);

/** A new leader repairs a log that has a conflicting entry. */
const usualRun: Omit<Play, "seed"> = {
  ids: boardsOf(3),
  given: [[1, 3], [1], [1, 2]],
  moves: [requestTo("n1", { type: "campaign" }), { kind: "run" }],
};

const smallCheck: Check = {
  search(learner) {
    const failed = firstFailure(scenarios, "scenario", (_, place) => smallCheck.repeat(learner, place));
    if (failed !== null) return failed;
    const { summary, failure } = electionCheck.search(completed(learner));
    if (failure !== null) return { summary, failure: { ...failure, again: { election: failure.again } } };
    const tried = `${count(scenarios.length, "scenario")} and ${count(elections.length, "election")}`;
    return { summary: `holds in all ${tried}`, failure: null };
  },
  repeat(learner, again) {
    const recordingOf = (scene: RaftScene) => replayOf(learner, scene, byHand);
    if (typeof again === "string") return failureOfSeed(learner, (id) => rulesOf(learner, id), again, recordingOf);
    if (typeof again === "object") {
      const failure = electionCheck.repeat(completed(learner), Object(again).election);
      return failure && { ...failure, again };
    }
    const scenario = scenarios[Number(again)];
    if (scenario === undefined) return null;
    const scene = new RaftScene((id) => rulesOf(learner, id), scenario.logs);
    const problem = play(learner, scene, () => {
      const own = scenario.play(scene);
      return scene.problem ?? own;
    });
    const failure = failureOfScene(scene, problem, "the same scenario as before", again);
    return failure && { ...failure, recording: recordingOf(scene) };
  },
  playing: { usual: usualRun, rulesOf: byHand },
  trySeed: (learner, seed) => failureOfSeed(learner, (id) => rulesOf(learner, id), `${seed}`),
};

/** Asks the rules directly about terms that no short run reaches. */
const manyTerms: LongCase = {
  sizes: [wideNumbers.length],
  run(learner) {
    const own = rulesOf(learner, "n1");
    for (const name of termRules) {
      for (const other of wideNumbers) {
        // These rules are never asked about a term after the board's own.
        const termMax = name === "isEarlierTerm" || name === "mayCommitByCounting" ? other : Number.POSITIVE_INFINITY;
        const term = wideNumbers.find((each) => each <= termMax && own[name](each, other) !== rules[name](each, other));
        if (term === undefined) continue;
        const problem = `\`${name}\` returns the wrong result for the terms ${grouped(term)} and ${grouped(other)}.`;
        return findingOf(problem, [`\`${name}(${term}, ${other})\` returns ${own[name](term, other)}.`]);
      }
    }
    return null;
  },
};

/** The check that no scenario, no election and no random run breaks a promise of Raft. */
export const campaignCheck = withLongCases(smallCheck, [manyTerms]);

/** A trace shows the results of those rules that the learner's file has. */
function byHand(learner: Learner, played: Play): PlayRules {
  const exported = learner.instantiate();
  return playRules(learner, played, (id) => {
    const all = rulesOf(learner, id);
    const own = names.filter((name) => name in exported).map((name) => [name, all[name]]);
    return { ...all, ...withResultsShown(learner, Object.fromEntries(own)) };
  });
}

/** The learner's code, with Raft's own rules for those that a file may lack. */
function completed(learner: Learner): Learner {
  return { ...learner, instantiate: () => ({ ...optionalRules, ...learner.instantiate() }) };
}

/** Raft's rules, overridden by the learner's. Boards may overwrite applied entries, so that the damage shows. */
function rulesOf(learner: Learner, id: string): Rules {
  const caller = new Caller(completed(learner), id);
  const own = names.map((name) => [
    name,
    caller.exported<unknown>(name, name === "majorityOf" ? readMajority : readBoolean),
  ]);
  return { ...rules, mayOverwrite: () => true, ...Object.fromEntries(own) };
}
