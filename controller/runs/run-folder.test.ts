import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { temporaryFolder } from "../../test/folders.fixture.ts";
import { unfinishedPath } from "../base/whole-file.ts";
import type { RunRecord } from "../experiment/run-result.ts";
import { RunFolder } from "./run-folder.ts";
import { noOutcome, readRunFolder } from "./stored-run.ts";

let base = "";
beforeEach(() => {
  base = temporaryFolder();
});

const startedAt = new Date("2026-03-04T05:06:07.890Z");

const record: RunRecord = {
  format: 1,
  kind: "simulated",
  source: { kind: "experiment" },
  experiment: "tried",
  bench: "five-boards",
  experimentFile: "tried.yaml",
  benchFile: "five-boards.yaml",
  seed: 3,
  fingerprint: "f",
  virtualUs: 5,
  events: 1,
  interrupted: false,
  startedAt: startedAt.toISOString(),
  commandLine: "adrift run tried.yaml",
  versions: { adrift: "0.1.0", node: "v20" },
};

function begin(name = "tried"): RunFolder {
  const files = {
    bench: { name: "five-boards.yaml", text: "boards: 5\n" },
    experiment: { name: "tried.yaml", text: "duration: 1s\n" },
  };
  return new RunFolder({ runs: join(base, "runs"), name, startedAt, ...files });
}

function store(name = "tried"): string {
  const folder = begin(name);
  folder.addEvent({ atUs: 1, kind: "fault", what: "cable pi-1 is cut", begins: true });
  const event = { process: "c1", type: "invoke", op: "read", key: "x", atUs: 2 } as const;
  folder.finish({ record, history: [event], verdict: { verdict: "valid" }, report: "<p>" });
  return folder.path;
}

describe("the folder of a run", () => {
  it("is named after the time and the experiment, and can be read again", () => {
    const path = store();
    expect(basename(path)).toBe("2026-03-04T05-06-07-tried");
    expect(readRunFolder(path, base)).toEqual({
      kind: "experiment",
      path,
      record,
      bench: { name: "five-boards.yaml", text: "boards: 5\n", isStored: true },
      experiment: { name: "tried.yaml", text: "duration: 1s\n", isStored: true },
      history: '{"process":"c1","type":"invoke","op":"read","key":"x","atUs":2}\n',
      events: '{"atUs":1,"kind":"fault","what":"cable pi-1 is cut","begins":true}\n',
      verdict: '{\n  "verdict": "valid"\n}\n',
    });
  });

  it("given a journal, then the run can be read while it goes on, and finish replaces the journal's files", async () => {
    const folder = begin();
    const journal = folder.openJournal({ record, verdict: { verdict: "unknown" } });
    const operations = ["1", "2", "3"].map(
      (key) => ({ process: "c1", type: "invoke", op: "read", key, atUs: 2 }) as const,
    );
    for (const operation of operations) journal.addOperation(operation);
    journal.addEvent({ atUs: 3, kind: "asked", cable: "pi-1", to: "pull" });
    const readable = () => readRunFolder("latest", base);
    await expect.poll(() => readable().history.split("\n")).toHaveLength(4);
    expect(readable().events).toContain('"asked"');
    journal.close();
    folder.finish({ record, history: operations.slice(0, 1), verdict: { verdict: "valid" }, report: "<p>" });
    expect(readable().history.split("\n")).toHaveLength(2);
    expect(readable().events).toBe("");
  });

  it.skipIf(!existsSync("/dev/full"))("given a full disk, then the run continues, and only finish reports it", () => {
    const folder = begin();
    for (const file of ["history.jsonl", "events.jsonl"]) {
      const path = join(folder.path, file);
      for (const name of [path, unfinishedPath(path)]) symlinkSync("/dev/full", name);
    }
    const event = { atUs: 1, kind: "asked", cable: "pi-1", to: "pull" } as const;
    const journal = folder.openJournal({ record, verdict: { verdict: "unknown" } });
    journal.addEvent(event);
    journal.close();
    for (let count = 0; count < 50_000; count += 1) folder.addEvent(event);
    expect(() => folder.finish({ record, history: [], verdict: {}, report: "" })).toThrow("ENOSPC");
  });

  it("given several runs in the same second, then each has its own folder, and latest is the last", () => {
    store();
    store();
    const third = store();
    expect(readdirSync(join(base, "runs"))).toEqual([
      ".gitignore",
      "2026-03-04T05-06-07-tried",
      "2026-03-04T05-06-07-tried-2",
      "2026-03-04T05-06-07-tried-3",
      "latest",
    ]);
    expect(realpathSync(readRunFolder("latest", base).path)).toBe(third);
  });

  it("given a file instead of the symbolic link, then latest is the run that it names", () => {
    const path = store();
    rmSync(join(base, "runs/latest"));
    writeFileSync(join(base, "runs/latest"), `${basename(path)}\n`);
    expect(readRunFolder("latest", base).path).toBe(path);
  });

  it.each(["runs/latest", "runs/latest/weights.bin"])("given another tool's %s, then it stays", (name) => {
    mkdirSync(dirname(join(base, name)), { recursive: true });
    writeFileSync(join(base, name), "mine");
    store();
    expect(readFileSync(join(base, name), "utf8")).toBe("mine");
  });

  it("given a record without a kind of bench, then the run was simulated", () => {
    const path = store();
    const { kind: _, ...old } = record;
    writeFileSync(join(path, "run.json"), JSON.stringify(old));
    expect(readRunFolder(path, base).record).toEqual(record);
  });

  it("given an old run in real time, then it can be read without a fingerprint and an outcome", () => {
    const path = store();
    const { source: _, fingerprint: __, virtualUs: ___, events: ____, ...common } = record;
    const real = { ...common, kind: "local", durationUs: 5 };
    writeFileSync(join(path, "run.json"), JSON.stringify(real));
    expect(readRunFolder(path, base).record).toEqual({ ...noOutcome, ...real });
  });

  it.each([
    ["no JSON", "{", "is not JSON"],
    ["an unknown kind", JSON.stringify({ ...record, kind: "dreamt" }), 'has the unknown kind "dreamt"'],
    ["another format", JSON.stringify({ ...record, format: 2 }), "has the format 2, not 1"],
    ["no seed", JSON.stringify({ ...record, seed: null }), "has no valid seed"],
    ["no source", JSON.stringify({ ...record, source: {} }), "has no valid source.kind"],
  ])("given a run.json with %s, then it is rejected with the reason", (_, text, reason) => {
    const path = store();
    writeFileSync(join(path, "run.json"), text);
    expect(() => readRunFolder(path, base)).toThrow(reason);
    expect(readFileSync(join(path, "run.json"), "utf8")).toBe(text);
  });

  it("given no run, then the error says what to give", () => {
    expect(() => readRunFolder("latest", base)).toThrow('yet: begin with "npx adrift demo".');
    rmSync(store(), { recursive: true });
    expect(() => readRunFolder("latest", base)).toThrow("was deleted. Give the folder of another one.");
    expect(() => readRunFolder("runs/gone", base)).toThrow(/There is no folder .*runs.gone\. Give a folder under runs/);
    expect(() => readRunFolder("", base)).toThrow("The name of the run is empty.");
  });

  it("given a folder without one of its files, then the error names the file", () => {
    const path = store();
    rmSync(join(path, "history.jsonl"));
    expect(() => readRunFolder(path, base)).toThrow("is not the folder of a complete run: it has no history.jsonl.");
  });
});
