import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { createTestShell } from "../base/shell.fixture.ts";
import { storyOf } from "../experiment/report/story.ts";
import type { CoordinationEvent } from "../experiment/services/coordination/state.ts";
import { simulate } from "../experiment/simulate.ts";
import { summaryOf } from "../page/film/summary.ts";
import { openedRunOf, repeatsAsStored } from "./opened-run.ts";
import { storeStandInRun } from "./stand-in-run.fixture.ts";
import { readRunFolder } from "./stored-run.ts";

const shell = createTestShell();
const { folder, adrift } = shell;
afterAll(() => shell.remove());

const benchFile = { name: "bench.yaml", text: "boards: 3\n" };
const experimentFile = {
  name: "cuts.yaml",
  text: `name: cuts
duration: 5s
faults:
  - { fault: cut, target: pi-1, at: 1s, for: 2s }
  - { fault: cut, target: pi-2, at: 2s, for: 2s }
expect: [linearizable, leader within 2s of heal]
`,
};

const storeRealRun = () => storeStandInRun({ benchFile, experimentFile }, folder);

describe("a stored run for the page", () => {
  it("given a simulated run, then its description survives as JSON and repeats the run", async () => {
    writeFileSync(join(folder, experimentFile.name), experimentFile.text);
    await adrift(["run", experimentFile.name, "--seed", "3"]);
    const opened = JSON.parse(JSON.stringify(openedRunOf(readRunFolder("latest", folder))));
    const { experiment, bench, seed, mutant } = opened.run;
    expect([opened.kind, seed, mutant]).toEqual(["simulated", 3, null]);
    expect(simulate(experiment, bench, { seed }).fingerprint).toBe(opened.fingerprint);
  });

  it("given a run that another release has judged differently, then the page does not judge it again", async () => {
    writeFileSync(join(folder, experimentFile.name), experimentFile.text);
    await adrift(["run", experimentFile.name, "--seed", "3"]);
    const kept = readRunFolder("latest", folder);
    const other = { ...kept, record: { ...kept.record, versions: { adrift: "0.0.1", node: process.version } } };
    const verdict = JSON.stringify({ ...JSON.parse(kept.verdict), verdict: "unknown" });
    const quiet = { err: { write: () => undefined }, noteInterruption: () => ({ isRequested: false }) };
    expect(await repeatsAsStored(other, quiet)).toBe(true);
    expect(await repeatsAsStored({ ...other, verdict }, quiet)).toBe(false);
  });

  it("given a run on a real bench, then the film shows all that was recorded", async () => {
    const { path, concluded } = await storeRealRun();
    const opened = openedRunOf(readRunFolder(path, folder));
    if (opened.kind !== "recorded") throw new Error("The run is not recorded.");
    const { summary, operations } = opened.film;
    expect(summary.story).toEqual(storyOf(concluded));
    const { outages, boards, expectations } = summary;
    expect(outages.map(({ name, toUs }) => [name, toUs === null])).toEqual([
      ["pi-1", false],
      ["pi-2", false],
    ]);
    expect(boards.map((spans) => spans.some(({ isCutOff }) => isCutOff))).toEqual([true, true, true]);
    expect(expectations.map(({ met }) => met)).toEqual([true, true]);
    expect(operations.length).toBeGreaterThan(20);
  });

  it("given an expectation that could not be decided, then the film has no verdict either", async () => {
    const { concluded } = await storeRealRun();
    const expectations = [{ expects: "linearizable", met: null, detail: "The check took too long." }];
    const judgement = { verdict: "unknown", findings: [], expectations };
    expect(summaryOf({ ...concluded, judgement }, [], true).undecided).toBe("The check took too long.");
    expect(summaryOf(concluded, [], true).undecided).toBeUndefined();
  });

  it("given clients with a lock, then the film shows the tree, also as a single board has it", async () => {
    const lock = {
      name: "lock.yaml",
      text: "name: lock\nduration: 5s\nworkload: { kind: lock, clients: 3, hold: 500ms }\n",
    };
    const { path } = await storeStandInRun({ benchFile, experimentFile: lock }, folder);
    const filmOf = () => {
      const opened = openedRunOf(readRunFolder(path, folder));
      return opened.kind === "recorded" ? opened.film : expect.unreachable();
    };
    const { serviceEvents, logs } = filmOf();
    const coordination = serviceEvents["coordination"] as readonly CoordinationEvent[];
    const changes = coordination.flatMap((event) => (event.kind === "tree" ? [event.index] : []));
    expect(changes.length).toBeGreaterThan(10);
    expect(coordination.map(({ kind }) => kind)).not.toContain("treeLost");
    for (const { committed } of logs)
      expect(committed[committed.length - 1]).toBeGreaterThanOrEqual(changes.at(-1) ?? 0);
    // As stored by an earlier version.
    const events = join(path, "events.jsonl");
    const lines = readFileSync(events, "utf8").split("\n");
    writeFileSync(events, lines.filter((line) => !line.includes('"kind":"tree"')).join("\n"));
    expect(filmOf().serviceEvents["coordination"]?.[0]).toEqual({ atUs: 0, kind: "treeLost", index: 0 });
  });

  it("given a run that was killed, then the error says what can still be done", async () => {
    const { path } = await storeRealRun();
    const record = join(path, "run.json");
    writeFileSync(record, JSON.stringify({ ...JSON.parse(readFileSync(record, "utf8")), durationUs: 0 }));
    expect(() => openedRunOf(readRunFolder(path, folder))).toThrow(/killed before its end.*npx adrift check/);
  });

  it("given a changed file, then the error names the line", async () => {
    const { path } = await storeRealRun();
    writeFileSync(join(path, "events.jsonl"), "{}\n{\n");
    expect(() => openedRunOf(readRunFolder(path, folder))).toThrow("events.jsonl, line 2, is not JSON");
  });
});
