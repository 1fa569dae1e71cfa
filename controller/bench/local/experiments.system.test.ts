import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { builtInExperimentNames } from "../../base/built-in.ts";
import { condensedExperiment } from "../condensed.fixture.ts";
import { useRunFolder } from "../run-folder.fixture.ts";
import { actionsOf, expectValidRun, experimentsOfPromises, processesLeft, startRun } from "./run.fixture.ts";

const condensed = builtInExperimentNames().filter((name) => !["cut-leader", ...experimentsOfPromises].includes(name));

const folder = useRunFolder({
  // This bench has no single broker, so one of the five inboxes fails.
  "inbox-loss.yaml": condensedExperiment("broker-loss").replace("target: broker", "target: inbox-1"),
  "long-cut.yaml": "duration: 1000s\nfaults: [{ fault: cut, target: leader, at: 1s, for: 900s }]\n",
});

describe.concurrent("the built-in experiments on local benches", () => {
  it.each([
    // A complete one, as the documents show it.
    ["cut-leader", "local"] as const,
    ...condensed.map((name) => [`${name}.yaml`, "local"] as const),
    ["cut-leader.yaml", "local:two-switches"] as const,
    ["cut-leader.yaml", "local:inbox-per-board"] as const,
    ["inbox-loss.yaml", "local:inbox-per-board"] as const,
  ])("given %s on %s, then the run is valid", async (experiment, bench) => {
    await expectValidRun(folder, experiment, bench);
  });
});

describe("Ctrl-C", () => {
  it("given a run whose leader is cut off, then the run so far is judged and stored, and no process is left", async () => {
    const adrift = startRun(folder, "long-cut.yaml", "local");
    await expect.poll(() => eventsOfLongCut()).toContain('"kind":"done"');
    adrift.interrupt();
    const { status, document } = await adrift.ended;
    expect(status).toBe(2);
    expect(document).toMatchObject({ verdict: "unknown", interrupted: true });
    expect(actionsOf(folder, document)).toEqual(["cut", "heal"]);
    expect(processesLeft(adrift.mark)).toEqual([]);
  });
});

/** The events that the run has stored so far. */
function eventsOfLongCut(): string {
  const runs = join(folder, "runs");
  const name = readdirSync(runs).find((each) => each.endsWith("long-cut")) ?? "";
  return readFileSync(join(runs, name, "events.jsonl"), "utf8");
}
