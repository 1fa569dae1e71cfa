/** Checks a schedule of faults: it must make a Raft with a broken rule lose an entry. */

import { type Rules, rules } from "../../../../device/raft/index.ts";
import { count, listed } from "../../../base/words.ts";
import type { Check } from "../../check.ts";
import { Caller } from "../../scenes/caller.ts";
import { caseCheck, type Finding } from "../../scenes/cases.ts";
import { valueText } from "../../scenes/results.ts";
import { findingOfScene, play, RaftScene } from "../../scenes/scene.ts";
import { functionOf, type Learner, LearnerMistake } from "../../script/learner.ts";
import type { Bench } from "../../types.ts";

const faultsMax = 6;

/** Applied entries may be overwritten, so that the loss can be seen. */
const correct: Rules = { ...rules, mayOverwrite: () => true };
const broken: Rules = { ...correct, mayCommitByCounting: () => true };

/** Checks that a schedule exposes the broken rule, and does no damage under the correct rules. */
export const figure8Check: Check = {
  ...caseCheck({
    list: () => [null],
    run: judgeSchedule,
    summary: () => "the broken Raft loses an entry, and the correct one does not",
  }),
  tracePassed(learner) {
    const { scene, problem } = runSchedule(learner, broken);
    return scene.recording?.end(problem ?? "");
  },
};

function judgeSchedule(learner: Learner): Finding | null {
  const { scene, faults, dropped, problem: loss } = runSchedule(learner, broken);
  const failed = (problem: string | null, found: string, shown = scene) => {
    const finding = findingOfScene(shown, problem);
    return finding && { ...finding, found };
  };
  if (scene.isStopped) return failed(loss, "with the broken rule");
  if (faults > faultsMax)
    return failed(`The schedule has ${count(faults, "fault")}. ${faultsMax} are enough.`, "too many faults");
  if (loss === null) {
    const problem =
      dropped === undefined
        ? "Your schedule replaces no entry that a node has applied."
        : `"${dropped}" was replaced, but no node had applied it yet.`;
    return failed(problem, "with the broken rule");
  }
  const correctRun = runSchedule(learner, correct);
  return failed(correctRun.problem, "with the correct rules", correctRun.scene);
}

/** Runs the learner's schedule, then heals all cables and delivers all messages. `dropped` is a value lost before it was applied. */
function runSchedule(learner: Learner, tested: Rules) {
  const scene = new RaftScene(() => tested, [[], [], [], [], []]);
  const { cluster } = scene;
  let faults = 0;
  const written: { value: string; index: number; term: number }[] = [];
  const cutOff = new Set<string>();
  const candidates = new Set<string>();
  const areConnected = (one: string, other: string) => one !== other && !cutOff.has(one) && !cutOff.has(other);
  const needBoard = (id: string) => {
    if (!scene.ids.includes(id))
      throw new LearnerMistake(`There is no node ${valueText(id)}. The nodes are "n1" to "n5".`);
  };
  const needLeader = (id: string) => {
    needBoard(id);
    if (cluster.raft(id).role === "leader") return;
    if (!candidates.has(id)) throw new LearnerMistake(`${id} does not lead. It has never asked for votes.`);
    const advice = cutOff.has(id) ? "Its cable is still cut, so it can get no votes." : "Did it get enough votes?";
    throw new LearnerMistake(`${id} does not lead. ${advice}`);
  };
  const bench: Bench = {
    lead(id) {
      needBoard(id);
      candidates.add(id);
      scene.campaign(id);
      if (cluster.raft(id).role !== "leader") return scene.note(`${id} gets too few votes.`);
      for (const other of scene.ids) if (areConnected(id, other)) append(scene, id, other, false);
    },
    write(id, value) {
      needLeader(id);
      if (!["string", "number"].includes(typeof value)) {
        throw new LearnerMistake(`\`write\` needs a value after the node, such as "A", but got ${valueText(value)}.`);
      }
      scene.write(id, value);
      written.push({ value, index: cluster.raft(id).lastIndex, term: cluster.raft(id).term });
    },
    copy(from, to) {
      needLeader(from);
      needBoard(to);
      const index = areConnected(from, to) ? append(scene, from, to, true) : null;
      scene.note(`${to} gets ${index === null ? "no entry" : `entry ${index}`} from ${from}.`);
    },
    cut(id) {
      needBoard(id);
      faults += 1;
      cutOff.add(id);
      scene.cut(id);
    },
    heal() {
      faults += 1;
      cutOff.clear();
      scene.heal();
    },
  };
  const byTerm = (one: string, other: string) => cluster.raft(one).term - cluster.raft(other).term;
  const problem = play(learner, scene, () => {
    const caller = new Caller(learner, "the schedule");
    const observed = caller.observed(withFrames(bench, scene, learner));
    caller.step(
      () => "starts",
      () => functionOf<(bench: Bench) => void>(learner, "default")(observed),
    );
    cluster.heal();
    scene.recording?.tell("The schedule is over, and all cables are healed.");
    const leader = scene.ids
      .filter((id) => cluster.raft(id).role === "leader")
      .sort(byTerm)
      .at(-1);
    for (const id of scene.ids)
      while (leader !== undefined && id !== leader && append(scene, leader, id, true) !== null);
    scene.settle();
    scene.recording?.addFrame("In the end, all cables are healed, and the leader copies its log.");
    return scene.problem;
  });
  const dropped = written.find(({ index, term }) =>
    [...cluster.boards.values()].every(
      ({ raft, applied }) =>
        raft.termAt(index) !== term && !applied.some((each) => each.index === index && each.term === term),
    ),
  )?.value;
  return { scene, faults, dropped, problem };
}

/** In a traced run, each call leaves a frame with the logs after it. */
function withFrames(bench: Bench, scene: RaftScene, learner: Learner): Bench {
  const { recording, story } = scene;
  if (recording === undefined) return bench;
  const shown =
    <Given extends string[]>(call: (...given: Given) => void) =>
    (...given: Given) => {
      const before = story.length;
      recording.place = learner.lineOf();
      scene.refusers = [];
      call(...given);
      const sentences = story.slice(before).map(({ text }) => text);
      if (scene.refusers.length > 0)
        sentences.splice(1, 0, `${listed(scene.refusers)} ${scene.refusers.length > 1 ? "refuse" : "refuses"}.`);
      recording.addFrame(sentences.join(" "));
      recording.place = null;
    };
  const { lead, write, copy, cut, heal } = bench;
  return { lead: shown(lead), write: shown(write), copy: shown(copy), cut: shown(cut), heal: shown(heal) };
}

/**
 * Delivers an append that follows the entries which both logs share, and its answer. Raft's own appends would move several
 * entries at once. Returns the index of the entry that the follower has stored, if any.
 */
function append({ cluster }: RaftScene, from: string, to: string, hasEntry: boolean): number | null {
  const [leader, follower] = [cluster.raft(from), cluster.raft(to)];
  if (leader.role !== "leader") return null;
  let prevIndex = leader.lastIndex;
  while (leader.termAt(prevIndex) !== follower.termAt(prevIndex)) prevIndex -= 1;
  const entry = hasEntry ? leader.entryAt(prevIndex + 1) : null;
  const position = {
    term: leader.term,
    prevIndex,
    prevTerm: leader.termAt(prevIndex) ?? 0,
    commit: leader.commitIndex,
  };
  cluster.inject({ type: "append", from, to, ...position, entries: entry === null ? [] : [entry] });
  for (const type of ["appendAccepted", "appendRejected"] as const) cluster.deliver({ type, from: to, to: from });
  return entry !== null && follower.termAt(entry.index) === entry.term ? entry.index : null;
}
