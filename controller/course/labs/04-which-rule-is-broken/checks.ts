/** Checks for the Raft rules in the learner's file: small scenarios and elections first, then random runs. */

import { type Rules, rules } from "../../../../device/raft/index.ts";
import { count, grouped, listed } from "../../../base/words.ts";
import type { Rules as PlayRules } from "../../play/rules.ts";
import { requestTo } from "../../play/scene-moves.ts";
import { withResultsShown } from "../../play/scene-rules.ts";
import { Caller } from "../../scenes/caller.ts";
import { findingOf } from "../../scenes/cases.ts";
import type { LongCase } from "../../scenes/long-case.ts";
import { readBoolean } from "../../scenes/results.ts";
import { boardsOf, figure8Logs, type Logs, logsOf, play, RaftScene } from "../../scenes/scene.ts";
import { type PlayScene, sceneCheck } from "../../scenes/scene-check.ts";
import type { Learner } from "../../script/learner.ts";
import type { Play } from "../../trace/play.ts";
import * as votes from "../05-votes/checks.ts";

/** The rules that compare two terms. */
const termRules = ["isLaterTerm", "isEarlierTerm", "isConflict", "isConsistent", "mayCommitByCounting"] as const;
/** The starting file has the first four. Files from earlier releases have the last five. */
const names = [...termRules, "isVoteFree", "isLogUpToDate", "majorityOf"] as const;
/** Raft's own rules stand in for those that a file may lack. */
const { isConsistent: _consistent, ...optionalRules } = rules;

/** @param script Returns what is wrong, apart from what `RaftScene` finds. */
function scenario(logs: Logs, script: (scene: RaftScene) => string | undefined): PlayScene {
  return (learner) => {
    const scene = new RaftScene((id) => rulesOf(learner, id), logs);
    const problem = play(learner, scene, () => {
      const own = script(scene);
      return scene.problem ?? own ?? null;
    });
    return { scene, problem };
  };
}

const empty = [[], [], []];

/** n1 leads, and gets a write while a board is cut off. After the heal, n3 tries to lead. */
function withCut(id: string, meanwhile?: (scene: RaftScene) => void): PlayScene {
  return scenario(empty, (scene) => {
    scene.campaign("n1");
    scene.settle();
    scene.cut(id);
    scene.write("n1", "A");
    meanwhile?.(scene);
    scene.settle();
    scene.heal();
    scene.campaign("n3");
    scene.settle();
  });
}

const scenarios = [
  scenario(empty, (scene) => {
    scene.campaign("n1");
    scene.write("n1", "A");
    scene.settle();
    const lacking = scene.ids.filter((id) => !scene.cluster.board(id).state.includes("A"));
    return lacking.length === 0 ? undefined : `Nothing is broken, but "A" is never applied on ${listed(lacking)}.`;
  }),
  scenario(empty, (scene) => void scene.campaign("n1", "n2")),
  withCut("n3"),
  withCut("n1", (scene) => {
    scene.write("n1", "B");
    scene.campaign("n2");
    scene.write("n2", "C");
  }),
  scenario(figure8Logs, (scene) => {
    scene.campaign("n1");
    scene.exchange("n1", "n2", () => false);
    scene.exchange("n1", "n3", () => scene.cluster.raft("n3").lastIndex === 2);
    scene.note("n1 sends its entry of term 2 to n3. Now three of five nodes have it.");
    scene.cut("n1");
    scene.campaign("n5");
    scene.settle();
  }),
  scenario(logsOf("12 1 13"), (scene) => {
    scene.campaign("n1");
    scene.settle();
  }),
];

const elections = [...votes.singleLeaderElections, ...votes.completeLogElections];

/** A new leader repairs a log that has a conflicting entry. */
const usualRun: Omit<Play, "seed"> = {
  ids: boardsOf(3),
  given: logsOf("13 1 12"),
  moves: [requestTo("n1", { type: "campaign" }), { kind: "run" }],
};

/** Asks the rules directly about terms that no short run reaches. */
const manyTerms: LongCase = {
  sizes: [votes.wideNumbers.length],
  run(learner) {
    const own = rulesOf(learner, "n1");
    for (const name of termRules) {
      for (const other of votes.wideNumbers) {
        // These rules are never asked about a term after the board's own.
        const termMax = name === "isEarlierTerm" || name === "mayCommitByCounting" ? other : Number.POSITIVE_INFINITY;
        const term = votes.wideNumbers.find(
          (each) => each <= termMax && own[name](each, other) !== rules[name](each, other),
        );
        if (term === undefined) continue;
        const problem = `\`${name}\` returns the wrong result for the terms ${grouped(term)} and ${grouped(other)}.`;
        return findingOf(problem, [`\`${name}(${term}, ${other})\` returns ${own[name](term, other)}.`]);
      }
    }
    return null;
  },
};

/** The check that no scenario, no election and no random run breaks a promise of Raft. */
export const campaignCheck = sceneCheck({
  noun: "scenario",
  summary: () => `holds in all ${count(scenarios.length, "scenario")} and ${count(elections.length, "election")}`,
  scenes: [...scenarios, ...elections.map((election) => votes.electionScene(election, rulesOf))],
  longCases: [votes.manyBoards(rulesOf), votes.longLogs(rulesOf), manyTerms],
  hasRandomRuns: true,
  usual: usualRun,
  rulesOf: byHand,
});

/** A trace shows the results of those rules that the learner's file has. */
function byHand(learner: Learner, played: Omit<Play, "moves">): PlayRules {
  const exported = learner.instantiate();
  return votes.playRules(learner, played, (id) => {
    const all = rulesOf(learner, id);
    const own = names.filter((name) => name in exported).map((name) => [name, all[name]]);
    return { ...all, ...withResultsShown(learner, Object.fromEntries(own)) };
  });
}

/** Raft's rules, overridden by the learner's. Boards may overwrite applied entries, so that the damage shows. */
function rulesOf(learner: Learner, id: string): Rules {
  const caller = new Caller({ ...learner, instantiate: () => ({ ...optionalRules, ...learner.instantiate() }) }, id);
  const own = names.map((name) => [
    name,
    caller.exported<unknown>(name, name === "majorityOf" ? votes.readMajority : readBoolean),
  ]);
  return { ...rules, mayOverwrite: () => true, ...Object.fromEntries(own) };
}
