/** The runs, benches, experiments and configurations that the releases wrote. */

import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { extname, join } from "node:path";
import { afterAll, describe, expect, inject, onTestFinished, test } from "vitest";
import { createTestShell } from "../../controller/base/shell.fixture.ts";
import { version } from "../../controller/base/version.ts";
import { prepare } from "../../controller/runs/prepare.ts";
import { enabledPorts } from "../../device/board/configuration/enabled-ports.ts";
import { readBoardConfiguration } from "../../device/board/configuration/read-configuration.ts";
import { openDataFolder } from "../../device/board/disk/data-folder.ts";
import { parseBench } from "../../hardware/bench.ts";
import { isSince, readStored, releases, unpack } from "./stored.fixture.ts";

// The oldest release differs most from this one.
describe.each(inject("isThorough") ? releases : releases.slice(0, 1))("given the files of %s", (release) => {
  const shell = createTestShell();
  const { adrift, folder } = shell;
  afterAll(() => shell.remove());
  unpack(readStored(release, "runs"), folder);
  const runs = readdirSync(folder).filter((name) => extname(name) === "");
  const runsWithModel = ["model", "http", "backing"];
  const runsOfOwnNodes = runs.filter((run) => ["test", "stage", ...runsWithModel].includes(run));
  // The model run of 06df1a3b is valid and has no HTTP requests, so it gets a timeline.
  const runsWithSteps = isSince(release, "f32f27a2") ? runs.filter((run) => runsWithModel.includes(run)) : [];
  const read = (...path: string[]): string => readFileSync(join(folder, ...path), "utf8");
  // The history of a stage has a line for each invocation, and another for its completion.
  const countCalls = (run: string): number =>
    read(run, "history.jsonl").trim().split("\n").length / (run === "stage" ? 2 : 1);

  /** What `adrift open` puts into this element of the page. */
  async function open(run: string, id = "opened") {
    expect(await adrift(["open", run, "--export", `${run}-page`])).toMatchObject({ status: 0 });
    const element = new RegExp(`<script type="application/json" id="${id}">(.*)</script>`);
    const [, json = ""] = element.exec(read(`${run}-page`, "index.html")) ?? [];
    return JSON.parse(json);
  }

  test.each(runs.filter((run) => !runsOfOwnNodes.includes(run)))(
    "then the page shows the %s run with its own files and verdict",
    async (run) => {
      const { kind, run: shown, film, fingerprint } = await open(run);
      const [record, verdict] = [JSON.parse(read(run, "run.json")), JSON.parse(read(run, "verdict.json"))];
      expect([shown.experiment.name, shown.bench.name]).toEqual([record.experiment, record.bench]);
      if (kind === "simulated") return expect(fingerprint).toBe(record.fingerprint);
      expect(film.operations.length).toBe(verdict.history.operations);
      expect(film.summary.expectations).toEqual(
        verdict.expectations.map(({ outcome: _, ...rest }: { outcome: string }) => rest),
      );
      expect(film.summary.failure?.atUs).toBe(verdict.findings[0]?.atUs);
    },
  );

  test("then a run on emulated boards opens, with the timers that its boards had", async () => {
    cpSync(join(folder, "local"), join(folder, "emulated"), { recursive: true });
    const record = { ...JSON.parse(read("local", "run.json")), kind: "qemu" };
    writeFileSync(join(folder, "emulated", "run.json"), JSON.stringify(record));
    expect((await open("emulated")).run).toMatchObject({ recordedOn: "qemu", bench: { timing: { heartbeatMs: 200 } } });
  });

  test("then a run whose files would now be refused as misleading opens", async () => {
    cpSync(join(folder, "simulated"), join(folder, "misleading"), { recursive: true });
    const experiment = "duration: 2.000s\nworkload: { clients: 2.000 }\nexpect: [no-late-writes]\n";
    writeFileSync(join(folder, "misleading", "experiment.yaml"), experiment);
    expect((await open("misleading")).run.experiment.workload.clients).toBe(2);
    expect(await adrift(["run", join("misleading", "experiment.yaml")])).toMatchObject({ status: 64 });
  });

  test("then the story of a run shows that the leader stepped down, and that another handed over", async () => {
    const story = JSON.stringify((await open("local")).film.summary.story);
    expect(story).toMatch(/steps down/);
    expect(story).toMatch(/is asked to take over/);
  });

  test.each(runs)("then the history of the %s run has its stored verdict", async (run) => {
    const model = runsWithModel.includes(run) ? ["--model", `${run}.mjs`] : [];
    const { out } = await adrift(["check", join(run, "history.jsonl"), ...model, "--json"]);
    const stored = JSON.parse(read(run, "verdict.json"));
    expect(JSON.parse(out).verdict).toBe((stored.history ?? stored).verdict);
  });

  test.each(runs.filter((run) => run !== "local"))(
    "then the replay of the %s run is the same, or names the release that can repeat it",
    async (run) => {
      const { status, out, err } = await adrift(["replay", run]);
      if (status === 0) return expect(out).toMatch(/^THE SAME/);
      const { versions } = JSON.parse(read(run, "run.json"));
      expect(out + err).toContain(`a project with Adrift ${versions.adrift}.`);
      expect(out + err).toContain(`npx --no-install adrift replay ${join(folder, run)}\n`);
      expect(out + err).toContain(`adrift open ${join(folder, run)}`);
      if (versions.adrift !== version) expect([status, out]).toEqual([64, ""]);
    },
  );

  test.each(runsOfOwnNodes.filter((run) => !runsWithSteps.includes(run)))(
    "then the timeline of the %s run of own nodes has all its requests",
    async (run) => {
      expect((await open(run)).film.operations.length).toBe(countCalls(run));
    },
  );

  test.each(runsWithSteps)("then the steps of the %s run have all its requests, and its verdict", async (run) => {
    const { verdict, detailed } = await open(run, "walkthrough");
    expect(verdict).toBe(JSON.parse(read(run, "verdict.json")).verdict);
    expect(detailed.filter(({ kind, from }) => kind === "request" && from.startsWith("c"))).toHaveLength(
      countCalls(run),
    );
  });

  test("then its built-in benches load, and its built-in experiments can run on them", () => {
    const yamlIn = (name: string) =>
      Array.from(readStored(release, name), ([name, text]) => ({ name, text: String(text) })).filter(({ name }) =>
        name.endsWith(".yaml"),
      );
    const benches = new Map(yamlIn("benches").map((file) => [parseBench(file.text, file.name).name, file]));
    const experiments = yamlIn("experiments").map((file) =>
      prepare(file, "simulated", ({ bench }) => benches.get(bench ?? "five-boards") ?? expect.unreachable()),
    );
    expect([benches.size >= 9, experiments.length >= 12]).toEqual([true, true]);
  });

  test("then board.yaml loads, and the boot number continues", async () => {
    unpack(readStored(release, "board"), folder);
    unpack(readStored(release, "data/pi-1"), join(folder, "data"));
    const expected = {
      board: "pi-1",
      serves: { broker: "on-pi-1" },
      raft: { snapshotAfterEntries: 100 },
    };
    const configuration = readBoardConfiguration(join(folder, "board.yaml"), {});
    expect(configuration).toMatchObject(expected);
    expect(enabledPorts(configuration)).toEqual([]);
    const before = Number(read("data", "boot").split("\n")[1]);
    const data = await openDataFolder(join(folder, "data"));
    await data.close();
    expect(data.boot).toBeGreaterThan(before);
  });
});

describe.each([
  { run: "model", content: "a series, and a write that a power cut loses" },
  { run: "http", content: "a series of HTTP servers" },
  { run: "backing", content: "Redis, its faults, and response headers" },
  { run: "stage", content: "the steps unsaved, busy, drop and rewrite" },
])("given a run of 0efc8188 with $content", ({ run }) => {
  test("then it has the label 10, and its replay is the same, or for a model file names its release", async () => {
    const shell = createTestShell();
    onTestFinished(() => shell.remove());
    unpack(readStored("0efc8188", "runs"), shell.folder);
    expect(JSON.parse(readFileSync(join(shell.folder, run, "run.json"), "utf8")).format).toBe(10);
    const { status, out, err } = await shell.adrift(["replay", run]);
    if (run === "stage") expect(out).toMatch(/^THE SAME/);
    else expect([status, err]).toEqual([64, expect.stringContaining("a project with Adrift")]);
  });
});
