import { describe, expect, inject, it } from "vitest";
import { parseBench } from "../../../../hardware/bench.ts";
import { lawful } from "../../../../sim/laws.ts";
import { mutantNamed } from "../../../../sim/mutants.ts";
import { builtInExperiment } from "../../../base/built-in.ts";
import { painter } from "../../../base/paint.ts";
import { judgeAny } from "../../../check/any-verdict.ts";
import { summaryOf } from "../../../page/film/summary.ts";
import { formatOf } from "../../../runs/store.ts";
import { type ConcludedRun, lostAnswersOf } from "../../analysis/conclude.ts";
import { simulateAndConclude } from "../../analysis/whole-run.ts";
import { parseExperiment } from "../../experiment.ts";
import { limitations, settingsProblem } from "../../feasibility/problems.ts";
import { formatExperiment } from "../../file/format.ts";
import { boardStoryOf } from "../../report/board-story.ts";
import { runText } from "../../report/run-text.ts";
import { timelineSvg } from "../../report/timeline-svg.ts";
import { verdictDocument } from "../../report/verdict-document.ts";

/** A built-in experiment with fewer clients and a shorter schedule. The leader's own client adds about 27 times a second. */
function shortened(name: string): string {
  return (builtInExperiment(name)?.text ?? "")
    .replace("clients: 5, operationsPerSecond: 250", "clients: 3, operationsPerSecond: 90")
    .replace("lagMax: 100", "lagMax: 30")
    .replace("at: 4s, for: 4s", "at: 1s, for: 3s");
}

const thoroughly = it.runIf(inject("isThorough"));
const bestEffort = shortened("cache-best-effort");
const majority = shortened("cache-majority");
const parse = (text: string) => parseExperiment(text, "mine.yaml");

function run(text: string, mutant = ""): ConcludedRun {
  const [experiment, bench] = [parse(text), parseBench("boards: 3", "bench.yaml")];
  const settings = { seed: 1, laws: mutantNamed(mutant)?.laws ?? lawful, showsDamage: mutant !== "" };
  return simulateAndConclude(experiment, bench, settings);
}

function figureOf({ services }: ConcludedRun, name: string): number {
  return Number(services.flatMap(({ figures = [] }) => figures).find((each) => each.name === name)?.value);
}

describe("the cache's leader is cut off while clients count", () => {
  const quick = run(bestEffort);
  const lost = lostAnswersOf(quick).length;

  it("given best effort, then up to lagMax increments are lost, and the counter lacks exactly those", () => {
    const adds = quick.history.operations.filter(({ op }) => op === "add");
    expect(quick.judgement.verdict).toBe("valid");
    // The entry in flight may have reached the log.
    expect([29, 30]).toContain(lost);
    expect(adds.every(({ outcome }) => outcome === "ok")).toBe(true);
    expect(Math.max(...adds.map(({ result }) => Number(result)))).toBe(adds.length - lost);
  });

  it("given best effort, then every report shows the loss", () => {
    const [board] = quick.chronicle.faults[0]?.targets ?? [];
    const text = runText(quick, { columns: 200, paint: painter(false), linesMax: 100 });
    expect(text).toMatch(/\ncache +pi-\d─+ *pi-\d─+\nanswers .*\nlost +□[□ ]+\n/);
    expect(text).toContain(`${lost} acknowledged increments are gone: ${board} answered them from`);
    expect(timelineSvg(quick).text).toContain('<path class="lost"');
    expect(verdictDocument(quick).services).toMatchObject({
      cache: { mode: "best-effort", lost, losses: [{ board, changes: lost, cause: "after its cable was cut" }] },
    });
    const { lost: hollow = {}, contradiction } = summaryOf(quick, [], true);
    expect([Object.keys(hollow).length, contradiction]).toEqual([lost, null]);
  });

  it("given best effort, then the history alone is not linearizable, and the check explains why", () => {
    const { verdict, notes } = judgeAny({ format: "history.jsonl", history: quick.history }, "history", {}, () => 0);
    expect(verdict).toBe("invalid");
    expect(notes.join()).toContain(`lost ${lost} acknowledged adds`);
  });

  thoroughly("given majority, then nothing is lost, and answers take longer", () => {
    const safe = run(majority);
    expect([safe.judgement.verdict, figureOf(safe, "lost")]).toEqual(["valid", 0]);
    expect(figureOf(safe, "answerUsMedian")).toBeGreaterThan(1.5 * figureOf(quick, "answerUsMedian"));
  });

  thoroughly("given no lagMax, then increments are lost for as long as the cut lasts", () => {
    const unlimited = run(bestEffort.replace("lagMax: 30", "lagMax: none"));
    expect(unlimited.judgement.verdict).toBe("valid");
    expect(figureOf(unlimited, "lost")).toBeGreaterThan(70);
    expect(lostAnswersOf(unlimited).at(-1)?.completedAtUs).toBeGreaterThan(3_900_000);
  });

  thoroughly("given WAIT after every tenth increment, then only those after the last WAIT are lost", () => {
    const waiting = run(bestEffort.replace("clients: 3", "clients: 3, waitEvery: 10"));
    expect(waiting.judgement.verdict).toBe("valid");
    expect(lostAnswersOf(waiting).filter(({ durable }) => durable)).toEqual([]);
    expect(figureOf(waiting, "lost")).toBeLessThan(10);
    expect(figureOf(waiting, "waitUsMedian")).toBeGreaterThan(1.5 * figureOf(waiting, "answerUsMedian"));
  });

  thoroughly("given a cut that lasts until the end, then the loss is still found", () => {
    const concluded = run(`
duration: 3s
workload: { kind: cache, clients: 3, operationsPerSecond: 60 }
protocols: { redis: { mode: best-effort } }
faults: [{ fault: cut, target: cache-leader, at: 1s, for: 2s }]`);
    expect(concluded.judgement.verdict).toBe("valid");
    expect(figureOf(concluded, "lost")).toBeGreaterThan(25);
  });

  thoroughly.each([
    ["has-no-lag-limit", bestEffort],
    ["answers-before-the-log", majority],
  ])("given the mutant %s, then the promise is broken", (mutant, text) => {
    const { expectations } = run(text, mutant).judgement;
    expect(expectations.find(({ expects }) => expects === "bounded-loss")?.outcome).toBe("broken");
  });
});

describe("the workload in a file", () => {
  it("is written as it was read", () => {
    const experiment = parse(bestEffort.replace("clients: 3", "clients: 3, waitEvery: 3"));
    expect(parse(formatExperiment(experiment)).workload).toEqual(experiment.workload);
  });

  it("runs on emulated boards with its clients on the controller, unless it insists on the boards", () => {
    expect(settingsProblem(parse(majority), "qemu")).toBeNull();
    expect(limitations(parse(majority), "qemu").join()).toContain("the clients run on this machine");
    expect(settingsProblem(parse(majority.replace("clients: 3", "besideBoards: true")), "qemu")).not.toBeNull();
  });

  it.each([
    ["mix: { write: 1 }", /only "add" and "read"/],
    ["operationsPerSecond: 5000, timeout: 1m", /shorter timeout/],
    ["keys: 3", /does not apply/],
  ])("refuses %s", (keys, message) => {
    expect(() => parse(`duration: 5s\nworkload: { kind: cache, ${keys} }`)).toThrow(message);
  });
});

describe("the two leaders in an experiment", () => {
  const apart = run(`
duration: 4s
workload: { kind: cache, clients: 3, operationsPerSecond: 120 }
faults:
  - { fault: pause, target: leader, at: 500ms, for: 500ms }
  - { fault: cut, target: cache-leader, at: 3500ms, for: 400ms }
expect: [leader within 100ms of heal]`);

  it("given the simulator, when a fault has parted them, then the loss of the cache's leader causes no election", () => {
    expect([apart.judgement.verdict, apart.run.elections]).toEqual(["valid", 2]);
  });

  it("given a real board's handover, then the report explains it, and the run has format 7", () => {
    const event = { type: "transfer", to: "pi-2", phase: "begun", reason: "that board leads the cache" } as const;
    const boardEvents = [{ atUs: 1, kind: "board", board: "pi-1", event }] as const;
    expect(boardStoryOf({ ...apart.chronicle, boardEvents }, "push")).toMatchObject([
      { text: "pi-1 hands over to pi-2, because that board leads the cache." },
    ]);
    expect([apart, { ...apart, chronicle: { ...apart.chronicle, boardEvents } }].map(formatOf)).toEqual([1, 7]);
  });
});
