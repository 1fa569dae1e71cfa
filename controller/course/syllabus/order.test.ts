import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { type CourseStep, mainSteps, nextStep, pathOf } from "./course.ts";
import { readCourse } from "./read-course.ts";
import { readProgress } from "./read-progress.ts";

const path = pathOf(readCourse());
const main = mainSteps(path);

/** About half the usual speed of reading, which leaves time to look and to click. */
const wordsPerMinute = 125;

function transcriptOf({ story }: CourseStep): string {
  if (story === undefined) return "";
  return readFileSync(new URL(`../../page/stories/transcripts/${story}.txt`, import.meta.url), "utf8");
}

test.each([
  ["a cable that the learner cuts", 5, (step) => /<.*: cut /.test(transcriptOf(step))],
  ["an election", 20, ({ story }) => story === "election"],
  ["a passed lab, without a terminal,", 40, ({ lab, commands }) => lab && !commands],
])("Next leads to %s within %i minutes", (_, limit, isGoal) => {
  const steps = main.slice(0, main.findIndex(isGoal) + 1);
  expect(steps).not.toEqual([]);
  expect(steps.reduce((sum, { minutes }) => sum + minutes, 0)).toBeLessThanOrEqual(limit);
});

test.each(main.filter(({ story, isBasic }) => story && isBasic))("$id can be read in $minutes minutes", (step) => {
  const words = transcriptOf(step)
    .replaceAll(/<.*>|\(.* ms\)/g, "")
    .match(/\p{L}\S*/gu);
  expect(Math.round(words.length / wordsPerMinute)).toBeLessThanOrEqual(step.minutes);
});

test.each([
  ["elections", "story election", "try lost-cable"],
  ["acknowledgements", "story generals", "lab 02-it-may-go-away"],
  ["suspicions", "story detector", "try timeout"],
  ["histories", "story one-row", "try overlap"],
  ["overlaps", "try overlap", "try moments"],
  ["logs", "story write", "try rule"],
  ["conflicts between logs", "story repair", "lab 04-which-rule-is-broken"],
  ["the previous entry", "story repair", "lab 04-which-rule-is-broken"],
  ["the rules of Figure 2", "paper raft", "read rules"],
])("%s are taught in %s, before %s needs them", (_, ...ids) => {
  expect(path.map(({ id }) => id).filter((id) => ids.includes(id))).toEqual(ids);
});

/** Links and saved progress name these steps. */
const released = {
  story:
    "one-row copies generals detector election split-vote write split figure-8 pre-vote partial replace " +
    "paxos duel ballots commit lock cache acks pull broadcast order cap liar",
  try: "moments overlap timeout lost-cable next-leader rule votes lock cache partition quorums",
  watch: "1 14",
  read:
    "report consensus rules invariants divergence paxos coordination cache event-log pull broadcasts " +
    "algorithms real-servers architecture",
  terminal: "own-raft experiments own-experiment multi-paxos own-node real-time cluster",
  paper:
    "linearizability note raft bendersky state-machines paxos chubby zookeeper memcache kafka kraft " +
    "clocks quorums dissertation",
};

test.each(Object.entries(released))("each released step of the group %s keeps its id and address", (group, names) => {
  for (const name of names.split(" ")) {
    const address = { story: `#story/${name}/1`, try: `#try/${name}` }[group] ?? `labs.html#${group}/${name}`;
    expect(path.find(({ id }) => id === `${group} ${name}`)?.address).toBe(address);
  }
});

test("a folder from the earlier order keeps its progress, and goes on with what it lacks", () => {
  const folder = mkdtempSync(join(tmpdir(), "adrift-course-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const done = ["story copies", "story one-row", "try moments", "watch 1", "paper linearizability"];
  mkdirSync(join(folder, "my-labs"));
  writeFileSync(join(folder, "my-labs", ".finished-steps.txt"), `${done.join("\n")}\n`);
  const stateOf = readProgress(folder);
  expect(path.filter((step) => stateOf(step) === "passed").map(({ id }) => id)).toEqual(done);
  expect(nextStep(path, stateOf).id).toBe("story election");
});
