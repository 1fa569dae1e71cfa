import { describe, expect, it } from "vitest";
import { messageOf } from "../../../device/errors.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { concludeFromEvents } from "../../experiment/analysis/whole-run.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { storyOf } from "../../experiment/report/story.ts";
import { runInRealTime } from "../run.ts";
import { createStandIn } from "../stand-in-bench.fixture.ts";
import { ExperimentCuts } from "./experiment-cuts.ts";

const bench = parseBench("boards: 3", "bench.yaml");

type Press = readonly [atSeconds: number, act: "cut" | "heal", cable: string];

/** Runs an experiment in which pi-1 is cut from 2 s to 3 s. */
async function runWith(...presses: readonly Press[]) {
  const experiment = parseExperiment(
    `duration: 6s
workload: { clients: 1, operationsPerSecond: 10 }
faults: [{ fault: cut, target: pi-1, at: 2s, for: 1s }]
expect: [linearizable, available within 2s of heal]`,
    "tried.yaml",
  );
  const standIn = createStandIn(experiment, bench);
  const { time } = standIn;
  const panel = new ExperimentCuts(standIn.bench, time);
  const refusals: string[] = [];
  const openJournal = () => {
    for (const [atSeconds, act, cable] of presses) {
      const pressed = time.sleep(atSeconds * 1_000_000).then(() => panel[act](cable));
      pressed.catch((error: unknown) => refusals.push(messageOf(error)));
    }
    return panel.journal;
  };
  const settings = { seed: 1, time, isInterrupted: () => false, openJournal, endOtherFaults: () => panel.end() };
  const { run, events } = await standIn.passUntilSettled(runInRealTime(experiment, panel.bench, settings));
  const concluded = concludeFromEvents(experiment, bench, run, events);
  const story = storyOf(concluded).map(({ text }) => text);
  return { verdict: concluded.judgement.verdict, liveness: run.liveness, story: story.join("\n"), refusals };
}

describe("the panel's cuts during an experiment", () => {
  it("given a cut just after the experiment's own of that cable, then the story has both", async () => {
    const { verdict, story } = await runWith([3.2, "cut", "pi-1"], [3.6, "heal", "pi-1"]);
    expect(story).toMatch(/button of the panel cuts cable pi-1.*panel heals cable pi-1/s);
    expect(verdict).toBe("valid");
  });

  it("given a majority that the panel cuts until the end, then the cluster is not blamed", async () => {
    expect(await runWith([2.5, "cut", "pi-2"], [2.5, "cut", "pi-3"])).toMatchObject({
      verdict: "unknown",
      liveness: null,
    });
  });

  it("given a cable that both cut, then only the experiment can heal it", async () => {
    expect(await runWith([1, "cut", "pi-1"], [2.5, "heal", "pi-1"])).toMatchObject({
      verdict: "valid",
      refusals: ["The experiment has cut pi-1, and will heal it."],
    });
  });
});
