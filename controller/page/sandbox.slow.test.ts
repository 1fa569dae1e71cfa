import { describe, expect, test } from "vitest";
import type { Bench } from "../../hardware/model.ts";
import type { Act, ActName } from "../experiment/acts.ts";
import { allParts } from "../experiment/parts.ts";
import { Film } from "./film/film.ts";
import { messagesBefore } from "./film/film-message.ts";
import { readOffered, readQuietExperiment } from "./site.ts";
import { clientPanel } from "./tab/bench/client-panel.ts";
import { ownOperations } from "./tab/sandbox/own-operations.ts";
import { leaderAt, planSplit, sandboxSeed } from "./tab/sandbox/split.ts";
import { clientFlights } from "./tab/travel/client-flights.ts";
import { InteractiveRun } from "./worker/interactive-run.ts";

const { benches } = readOffered();
const experiment = readQuietExperiment();

function benchNamed(name: string): Bench {
  const bench = benches.find((each) => each.name === name);
  if (bench === undefined) throw new Error(`The page offers no bench ${name}.`);
  return bench;
}

type Written = readonly [seconds: number, name: ActName, target: string];

/** Plays a quiet run in which pi-1 leads from the first second on. */
function play(
  benchName: string,
  written: readonly Written[],
  { seed = 6, untilUs = 8_000_000, stepUs = untilUs } = {},
) {
  const bench = benchNamed(benchName);
  const acts = [[1, "handOver", "pi-1"] as const, ...written]
    .toSorted(([one], [other]) => one - other)
    .map(([seconds, name, target]): Act => {
      return { atUs: Math.round(seconds * 1_000_000), name, target };
    });
  const run = { bench, experiment, seed, mutant: null, acts };
  const simulation = new InteractiveRun(run, 0, { ...allParts, mutants: [] });
  while (simulation.nowUs < untilUs && !simulation.recorder.isOver)
    simulation.to(Math.min(untilUs, simulation.nowUs + stepUs));
  const film = new Film(bench);
  film.append(simulation.recorder.takePart());
  const { world, fingerprint } = simulation.recorder.session;
  expect([film.summary.failure, film.summary.contradiction]).toEqual([null, null]);
  const answers = [...film.operations].map(({ text, outcome, board }) => [text.split(" → ")[1], outcome, board]);
  return { run, film, world, fingerprint, answers };
}

describe("the acts of the sandbox", () => {
  test.each([1, 2, 3, 4, 5, 6, 7])("given %i boards, then a read returns the write, which is one entry", (count) => {
    const before = play(`boards-${count}`, [], { untilUs: 2_000_000 }).world.leader?.status?.lastIndex ?? 0;
    const { world, answers } = play(`boards-${count}`, [
      [2, "write", "x=1"],
      [3, "readAt", `pi-${count}.x`],
    ]);
    expect(answers.map(([, outcome]) => outcome)).toEqual(["ok", "ok"]);
    expect(answers[1]).toEqual(['"1"', "ok", `pi-${count}`]);
    expect(world.leader?.status?.lastIndex).toBe(before + 1);
  });

  test("given a bench with other services, then a missing value points to their stores", () => {
    const branch = play("boards-3", [[2, "read", "greeting"]], { untilUs: 3_000_000 });
    const answer = () => ownOperations(branch, 3_000_000)[0]?.answer;
    expect(answer()).toMatch(/has no value\.$/);
    Object.assign(branch.film.summary, { sections: { cache: [{}] } });
    expect(answer()).toMatch(/has no value\. Redis and ZooKeeper clients have other stores\.$/);
  });

  test("given reads during a write, then only a right answer for the same key is explained by the overlap", () => {
    const written: Written[] = [
      [2, "write", "x=1"],
      [2.0001, "read", "x"],
      [2.0002, "read", "y"],
    ];
    const branch = play("boards-3", written, { untilUs: 3_000_000 });
    const remarks = () => ownOperations(branch, 3_000_000).map(({ answer }) => answer.includes("either value"));
    expect(remarks()).toEqual([false, true, false]);
    Object.assign(branch.film.summary, { contradiction: { atUs: [...branch.film.operations][1]?.toUs } });
    expect(remarks()).toEqual([false, false, false]);
  });

  test.each([
    ["x", "null", "x", "null"],
    ["a b", "1", "a b", "1"],
    ["x", "1 → 2", "x", "1 → 2"],
    ['"', 'a"\\', '"', 'a"\\'],
    ["x", "", "x", '""'],
    [" ", "  ", '" "', '"  "'],
  ])("given the key %j and the value %j, then the page shows %s and %s", (key, value, shownKey, shownValue) => {
    const written: Written[] = [
      [2, "write", `${key}=${value}`],
      [2.5, "read", key],
    ];
    const branch = play("boards-3", written, { untilUs: 3_000_000 });
    const words = `${shownKey} = ${shownValue}`;
    const lines = clientPanel(branch.film, "you", 3_000_000, 2).lines?.map(({ text }) => text);
    expect(lines).toEqual([`write ${words}`, "pi-1: done", `read ${shownKey}`, `pi-1: ${words}`]);
    expect(clientFlights(branch.film, 0, 3_000_000).map(({ detail }) => detail)).toEqual([words, "", shownKey, words]);
    const [write, read] = ownOperations(branch, 3_000_000);
    expect([write?.request, write?.news.text, read?.news.text]).toEqual([
      `write ${shownKey} = ${JSON.stringify(value)}:`,
      `Your write ${words} is done. pi-1 has confirmed it.`,
      `Your read ${shownKey}: pi-1 answers ${JSON.stringify(value)}.`,
    ]);
  });

  test("given minutes between two writes, then the second is one entry too", () => {
    const written: Written[] = [
      [2, "write", "x=1"],
      [130, "writeAt", "pi-1.x=2"],
    ];
    const operations = [...play("boards-3", written, { untilUs: 131_000_000 }).film.operations];
    const first = operations[0]?.entry ?? 0;
    expect(operations.map(({ entry, outcome }) => [entry, outcome])).toEqual([
      [first, "ok"],
      [first + 1, "ok"],
    ]);
  });

  test("given a write at a follower, then it is refused and has no effect", () => {
    const { answers } = play("five-boards", [
      [2, "writeAt", "pi-2.x=1"],
      [3, "read", "x"],
    ]);
    expect(answers[0]).toEqual([undefined, "failed", "pi-2"]);
    expect(answers[1]?.[0]).not.toBe('"1"');
  });

  const split: readonly Written[] = [
    [2, "split", "pi-1.pi-2"],
    [2, "writeAt", "pi-1.x=old"],
    [2.01, "readAt", "pi-1.x"],
    [3, "write", "x=new"],
    [4, "healAll", ""],
    [7, "readAt", "pi-2.x"],
  ];

  test.each(["boards-5", "two-switches"])("given a split of %s, then the minority stores a write in vain", (bench) => {
    const { world } = play(bench, split, { untilUs: 2_100_000 });
    const uncommitted = world.boards.map(({ status }) => (status?.lastIndex ?? 0) - (status?.commitIndex ?? 0));
    expect(uncommitted).toEqual([1, 1, 0, 0, 0]);
    const { answers } = play(bench, split);
    expect(answers.map(([, outcome]) => outcome)).toEqual(["unknown", "failed", "ok", "ok"]);
    expect(answers[3]?.[0]).toBe('"new"');
  });

  test("given a write in the minority, then the client shows the wait, the timeout and the lost entry", () => {
    const branch = play("boards-5", split);
    const answersAt = (atUs: number) =>
      ownOperations(branch, atUs).map(({ request, answer }) => `${request} ${answer}`);
    expect(answersAt(2_050_000)).toEqual([
      'write x = "old" at pi-1: waits. pi-1 has it, but no majority: only 2 of 5.',
      "read x at pi-1: waits. pi-1 reaches no majority, so its value may be out of date.",
    ]);
    expect(answersAt(7_500_000)).toEqual([
      expect.stringMatching(/no answer in 2.* cannot know the outcome. pi-1 has lost its entry to a newer leader.$/),
      "read x at pi-1: refused. pi-1 reaches no majority, so its value may be out of date.",
      expect.stringMatching(/^write x = "new": done/),
      'read x at pi-2: pi-2 answers "new".',
    ]);
  });

  test("given a bench and its leader, then a split is planned only if both sides stay connected", () => {
    const sideOf = (bench: string, leader: string) => planSplit(benchNamed(bench), leader, true)?.side;
    expect(sideOf("boards-5", "pi-4")).toEqual(["pi-4", "pi-5"]);
    expect(sideOf("two-switches", "pi-2")).toEqual(["pi-1", "pi-2"]);
    expect(sideOf("three-boards", "pi-2")).toEqual(["pi-2"]);
    expect([sideOf("two-switches", "pi-3"), sideOf("five-boards", "pi-1")]).toEqual([undefined, undefined]);
    expect(leaderAt(play("boards-5", [], { seed: sandboxSeed, untilUs: 900_000 }).film, 900_000)?.name).toBe("pi-1");
  });

  test("given a timeout while the leader lives, then the board asks in vain; without a leader, it is elected", () => {
    const alive = play("boards-5", [[2, "timeOut", "pi-4"]]);
    expect(alive.film.spansOf("pi-4").find(({ fromUs }) => fromUs === 2_000_000)?.state).toBe("candidate");
    expect(alive.world.leader?.name).toBe("pi-1");
    const first = play("boards-5", [[0.01, "timeOut", "pi-4"]], { untilUs: 30_000 });
    expect(first.world.leader?.name).toBe("pi-4");
  });

  test("given a dropped and a delayed message, then only these two are lost and late", () => {
    const { film } = play("boards-3", [
      [2, "drop", "pi-1.pi-2.append"],
      [2, "delay", "pi-1.pi-3.1"],
      [2.2, "write", "x=1"],
    ]);
    const unusual = [...messagesBefore(film, 8_000_000, 6_000_000)].filter(
      ({ fate, sentUs, endUs }) => fate === "lost" || endUs - sentUs > 100_000,
    );
    expect(unusual.map(({ to, kind, fate }) => [to, kind, fate]).toSorted()).toEqual([
      [1, "append", "lost"],
      [2, "heartbeat", "arrived"],
    ]);
    expect(film.summary.heldMessages?.map(({ delayUs }) => delayUs)).toEqual([100_000, null]);
  });

  test("given all acts with many seeds, then no rule is broken, and stops do not change the run", () => {
    const written: readonly Written[] = [
      [1.5, "timeOut", "pi-3"],
      [1.6, "delay", "pi-1.pi-4"],
      [1.7, "drop", "pi-2.pi-1"],
      ...split,
    ];
    for (let seed = 1; seed <= 5; seed += 1) {
      expect(play("boards-5", written, { seed, stepUs: 16_700 }).fingerprint).toBe(
        play("boards-5", written, { seed }).fingerprint,
      );
    }
  });
});
