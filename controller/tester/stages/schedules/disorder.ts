/**
 * Random schedules in which messages overtake each other while clients work, and any old message may still arrive.
 * A wrong store on a follower breaks no invariant of the logs, so each schedule ends by reading the stores of all nodes.
 */

import type { Random } from "../../../../device/random.ts";
import { lettersOf, type StageCase, scheduleOf } from "../../plan/stage-schedule.ts";

/** `A` is the leader. A burst makes the nodes commit in different strides, and so take their snapshots at different entries. */
const openings = [
  "writes:A,writes:A",
  "writes:A,writes:A",
  "writes:A,writes:A,writes:A,writes:A",
  "cut:?,snap,heal,writes:A",
];

/** Each of these writes is retried at the end, and takes effect again on a node that has lost its session. */
const unanswered = (writes: number) => `${"lose,write:A,".repeat(writes)}write:A`;

const requests = [
  "snap,swaps:A,swaps:A,swaps:A",
  `snap,${unanswered(5)}`,
  `snap,${unanswered(5)}`,
  unanswered(20),
  "fill",
];

/** `R` is one of the requests, `?` one follower, and `*` all nodes. Half of the runs have only the first of these faults. */
const faults = [
  "reorder,R",
  "mute:?,R",
  "crash:?,R,reorder,start:?,R",
  "reorder,R,crash:?,start:?",
  "cut:?,R,cut:A?,elect:A,replay:*",
  "reorder,R,cut:A,write:A,elect:A,replay:*",
] as const;

/** Draws a case of the stage `snapshot`. It is short, since a later restart or snapshot would repair a wrong store. */
export function disorderCase(seed: number, random: Random, nodeCount = random.pick([3, 3, 5])): StageCase {
  const fault = random.chance(1, 2) ? faults[0] : random.pick(faults.slice(1));
  const phrases = [
    "swaps:A",
    random.pick(openings),
    fault.replaceAll("R", () => random.pick(requests)),
    "heal,elect:A,swaps:A,replay:*,retry,audit:*",
  ];
  const schedule = scheduleOf(phrases)
    .replaceAll("?", random.pick(["B", "C"]))
    .replaceAll("*", lettersOf(nodeCount).join(""));
  return { stage: "snapshot", seed, nodeCount, schedule };
}

/** Adds disorder to a case of the stage `hostile`. Only every second seed reorders, since that upsets the planned elections. */
export function withDisorder(stageCase: StageCase): StageCase {
  const all = lettersOf(stageCase.nodeCount).join("");
  const replayed = stageCase.schedule.replaceAll("repeat", "replay");
  const steps = stageCase.seed % 2 === 0 ? `reorder,${replayed.replaceAll("heal", "heal,reorder")}` : replayed;
  return { ...stageCase, schedule: `${steps},heal,replay:${all},audit:${all}` };
}
