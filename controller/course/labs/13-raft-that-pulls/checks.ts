/** Checks for the commit rule of a Raft that pulls. The learner's functions replace Raft's own in scenarios and random runs. */

import type { Json } from "../../../../device/json.ts";
import { rules } from "../../../../device/raft/index.ts";
import { createRandom, type Random } from "../../../../device/random.ts";
import { count } from "../../../base/words.ts";
import { type Check, type Failure, firstFailure } from "../../check.ts";
import type { Rules as PlayRules } from "../../play/rules.ts";
import { replayOf, sceneRules, withResultsShown } from "../../play/scene-rules.ts";
import { Caller } from "../../scenes/caller.ts";
import { type Finding, findingOf, withLongCases } from "../../scenes/long-case.ts";
import { numberReader, readBoolean } from "../../scenes/results.ts";
import { boardsOf, failureOfScene, type Logs, play } from "../../scenes/scene.ts";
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
  withTwoBoards([[1], [1, 1], [1]]),
  withTwoBoards([[1], [1, 1, 1], [1]]),
  withTwoBoards([
    [1, 2],
    [1, 1, 1],
    [1, 2],
  ]),
  withTwoBoards([[1, 1, 1], [], [1, 1, 1]]),
];

/** Figure 8 of the paper, from its part (b) on. */
const figure8: Scenario = {
  logs: [[1, 2], [1, 2], [1], [1], [1, 3]],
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
  const all = isComplete ? [...scenarios, figure8] : scenarios;
  const byHand = (learner: Learner, played: Play) => playRules(learner, played, isComplete);
  function repeat(learner: Learner, again: Json): Failure | null {
    const isRandom = typeof again === "string";
    const scenario = isRandom ? randomRun(again) : all[Number(again)];
    if (scenario === undefined) return null;
    const pulling = new PullScene((id) => rulesOf(learner, id, isComplete), scenario.logs, String(again));
    const problem = play(learner, pulling.scene, () => {
      scenario.play(pulling);
      return pulling.problem;
    });
    const found = isRandom ? `a random run, seed ${again}` : "the same scenario as before";
    const failure = failureOfScene({ ...pulling.scene, logs: pulling.logs }, problem, found, again);
    return failure && { ...failure, recording: replayOf(learner, pulling.scene, byHand) };
  }
  const small: Check = {
    repeat,
    playing: { usual: { ids: boardsOf(3), given: [[], [], []] }, rulesOf: byHand },
    search(learner) {
      const failed = firstFailure(all, "scenario", (_, place) => repeat(learner, place));
      return failed ?? { summary: `holds in all ${count(all.length, "scenario")}, without an append`, failure: null };
    },
    ...(isComplete && { trySeed: (learner, seed) => repeat(learner, `${seed}`) }),
  };
  const run = (learner: Learner, size: number) =>
    (isComplete ? wrongCommit : wrongCount)(rulesOf(learner, "n1", isComplete), size);
  return withLongCases(small, [{ sizes: [3, 12, 120], run }]);
}

function playRules(learner: Learner, { given, seed }: Play, isComplete: boolean): PlayRules {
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

const stepsOfRun = 300;

/** Five boards with slow disks, crashes, and lost and late messages. */
function randomRun(seed: string): Scenario {
  return {
    logs: [[], [], [], [], []],
    play(pulling) {
      const random = createRandom(seed);
      for (let step = 0; step < stepsOfRun && pulling.problem === null; step += 1) {
        disturb(pulling, random, random.pick(pulling.scene.ids));
        pulling.check();
      }
    },
  };
}

/** Performs one random step, usually the delivery of messages. */
function disturb(pulling: PullScene, random: Random, id: string): void {
  const { cluster } = pulling.scene;
  const board = cluster.board(id);
  const dice = random.between(0, 100);
  const place = random.between(0, Math.max(1, cluster.queue.length));
  if (!board.running) cluster.restart(id);
  else if (dice < 45) for (let each = 0; each < 8; each += 1) pulling.deliverAt(0);
  else if (dice < 50) pulling.deliverAt(place);
  else if (dice < 54) cluster.dropAt(place);
  else if (dice < 72) cluster.propose(id, `${dice}`);
  else if (dice < 82) cluster.heartbeat(id);
  else if (dice < 89) cluster.timeout(id);
  else if (dice < 94) pulling.scene.setDisk(id, !board.isSlow && dice < 92);
  else if (dice < 96) cluster.isolate(id);
  else if (dice < 98) cluster.heal();
  else cluster.crash(id);
}
