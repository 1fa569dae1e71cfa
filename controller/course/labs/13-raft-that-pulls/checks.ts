/** Checks for the commit rule of a Raft that pulls. The learner's functions replace Raft's own in scenarios and random runs. */

import { rules } from "../../../../device/raft/index.ts";
import type { Check } from "../../check.ts";
import type { Rules as PlayRules } from "../../play/rules.ts";
import { sceneRules, withResultsShown } from "../../play/scene-rules.ts";
import { Caller } from "../../scenes/caller.ts";
import { type Finding, findingOf } from "../../scenes/cases.ts";
import { numberReader, readBoolean } from "../../scenes/results.ts";
import { boardsOf, figure8Logs, type Logs, logsOf, play } from "../../scenes/scene.ts";
import { type PlayScene, sceneCheck } from "../../scenes/scene-check.ts";
import type { Learner } from "../../script/learner.ts";
import type { Play } from "../../trace/play.ts";
import { type CommitRules, PullScene } from "./pull-scene.ts";

type Scenario = {
  readonly logs: Logs;
  readonly play: (pulling: PullScene) => void;
};

const pair = ["n1", "n2"];

/** n1 leads and n3 is cut off, so n1 needs both its own copy and that of n2. */
function withTwoBoards(logs: Logs, then: Scenario["play"] = () => undefined): Scenario {
  return {
    logs,
    play(pulling) {
      const { scene } = pulling;
      pulling.elect("n1");
      scene.cut("n3");
      pulling.exchange(pair);
      if (pulling.problem === null) then(pulling);
      const { lastIndex, commitIndex } = scene.cluster.raft("n1");
      if (commitIndex === lastIndex) return;
      pulling.problem ??= `n1 and n2 have entry ${lastIndex} on their disks, but n1 never commits it.`;
    },
  };
}

const scenarios: readonly Scenario[] = [
  withTwoBoards([[], [], []]),
  withTwoBoards([[], [], []], (pulling) => {
    const { scene } = pulling;
    scene.setDisk("n1", true);
    scene.write("n1", "A");
    scene.note("n1 begins to write it to its disk, which is slow.");
    pulling.exchange(pair);
    if (pulling.problem !== null) return;
    scene.cluster.saved("n1");
    scene.note("The entry is on the disk of n1.");
  }),
  // n2 has entries of an earlier leader: as many as n1, or more.
  ...["1 11 1", "1 111 1", "12 111 12"].map((text) => withTwoBoards(logsOf(text))),
  withTwoBoards([[1, 1, 1], [], [1, 1, 1]]),
];

/** Figure 8 of the paper, from its part (b) on. */
const figure8: Scenario = {
  logs: figure8Logs,
  play(pulling) {
    const { scene } = pulling;
    pulling.elect("n1");
    pulling.exchange(pair);
    pulling.exchange(["n1", "n3"], (message) => message.type === "fetch" && message.prevIndex === 2);
    if (pulling.problem !== null) return;
    scene.cut("n1");
    pulling.elect("n5");
    scene.note("The others fetch from n5, and n3 replaces its entry 2.");
    pulling.settle();
  },
};

/**
 * The check that a leader commits exactly what a majority has on disk.
 *
 * @param isComplete Whether to use the learner's `mayCommit` as well. If so, Figure 8 and random runs must pass too.
 */
export function fetchCheck(isComplete: boolean): Check {
  const run = (learner: Learner, size: number) =>
    (isComplete ? wrongCommit : wrongCount)(rulesOf(learner, "n1", isComplete), size);
  return sceneCheck({
    noun: "scenario",
    summary: (counted) => `holds in all ${counted}, without an append`,
    scenes: (isComplete ? [...scenarios, figure8] : scenarios).map((scenario) => sceneOf(scenario, isComplete)),
    longCases: [{ sizes: [3, 12, 120], run }],
    hasRandomRuns: isComplete,
    usual: { ids: boardsOf(3), given: [[], [], []] },
    rulesOf: (learner, played) => playRules(learner, played, isComplete),
  });
}

function sceneOf(scenario: Scenario, isComplete: boolean): PlayScene {
  return (learner, seed) => {
    const pulling = new PullScene((id) => rulesOf(learner, id, isComplete), scenario.logs, seed);
    const problem = play(learner, pulling.scene, () => {
      scenario.play(pulling);
      return pulling.problem;
    });
    return { scene: pulling.scene, problem, logs: pulling.logs };
  };
}

function playRules(learner: Learner, { given, seed }: Omit<Play, "moves">, isComplete: boolean): PlayRules {
  const shownRules = (id: string) => withResultsShown(learner, rulesOf(learner, id, isComplete));
  const pulling = new PullScene(shownRules, given as Logs, String(seed));
  return sceneRules(learner, pulling.scene, {
    hasSlowDisks: true,
    deliver: () => pulling.deliverAt(0),
    judge() {
      pulling.check();
      return pulling.problem;
    },
  });
}

/** Asks for the counts in a log of this length, in which each even term has two entries. */
function wrongCount({ heldByFollower, heldByLeader }: CommitRules, length: number): Finding | null {
  const log = Array.from({ length }, (_, place) => place + 2 - (place % 2));
  const current = Math.max(...log);
  const wrong = (problem: string) => findingOf(problem, [`The leader's entries have the terms ${log.join(", ")}.`]);
  for (let has = 0; has <= length; has += 1) {
    const own = heldByLeader(has, length);
    if (own !== has) return wrong(`The leader has ${has} of its entries on its disk, but counts ${own} for itself.`);
    for (let term = 1; term <= current; term += 1) {
      // A term begins at the same entry in all logs.
      if (has === 0 || has <= log.indexOf(term)) continue;
      const [held, proven] = [heldByFollower(has + 1, term, [...log]), Math.min(has, log.lastIndexOf(term) + 1)];
      // Entries of earlier terms need no count: they are committed with a later one.
      if (held === proven || (held < proven && term < current)) continue;
      return wrong(
        `A follower fetches from entry ${has + 1}, and its last entry has term ${term}. So it has ${proven} of the leader's entries, but you count ${held}.`,
      );
    }
  }
  return null;
}

/** Asks what the leader of a term may commit. The term just before is safe either way: no leader fits in between. */
function wrongCommit({ mayCommit }: CommitRules, current: number): Finding | null {
  const leader = `The leader of term ${current}`;
  if (!mayCommit(current, current)) return findingOf(`${leader} never commits an entry of its own term.`, []);
  const old = Array.from({ length: current - 2 }, (_, place) => place + 1).find((term) => mayCommit(term, current));
  if (old === undefined) return null;
  return findingOf(`A node with an entry of term ${old + 1} can still be elected, and replace the committed entry.`, [
    `${leader} commits an entry of term ${old} that a majority has, and dies.`,
  ]);
}

function rulesOf(learner: Learner, id: string, isComplete: boolean): CommitRules {
  const caller = new Caller(learner, id);
  const readCount = numberReader("a whole number", Number.isInteger);
  return {
    heldByFollower: caller.exported("heldByFollower", readCount),
    heldByLeader: caller.exported("heldByLeader", readCount),
    mayCommit: isComplete ? caller.exported("mayCommit", readBoolean) : rules.mayCommitByCounting,
  };
}
