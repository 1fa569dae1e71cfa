/** Values with a unit, and near misses of keys, in all files and options. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../controller/base/shell.fixture.ts";
import { wholeNumber } from "../controller/cli/options.ts";
import { availabilityOption } from "../controller/cli/tester/options.ts";
import { parseExperiment } from "../controller/experiment/experiment.ts";
import { parseProgramExperiment } from "../controller/experiment/programs/program-experiment.ts";
import { readBoardConfiguration } from "../device/board/configuration/read-configuration.ts";
import { parseBench } from "../hardware/bench.ts";

const shell = createTestShell();
afterAll(() => shell.remove());

const read = {
  bench: (text: string) => parseBench(`boards: 3\n${text}`, "bench.yaml"),
  experiment: (text: string) => parseExperiment(`duration: 2s\n${text}`, "mine.yaml"),
  program: (text: string) => parseProgramExperiment(`duration: 2s\nprogram: a.py\nnetwork: true\n${text}`, "mine.yaml"),
  board(text: string) {
    const file = join(shell.folder, "board.yaml");
    writeFileSync(
      file,
      `board: a\nboards: [{ name: a, inbox: b }]\nbrokers: [{ name: b, url: "mqtt://127.0.0.1:1" }]\n${text}`,
    );
    return readBoardConfiguration(file, {});
  },
};

test.each([
  ["bench", "quotaMegabytes: X", "512 MiB", 537],
  ["bench", "quotaMegabytes: X", "1.5GB", 1_500],
  ["bench", "quotaMegabytes: X", "2 gibibytes", 2_147],
  ["bench", "protocols: { redis: { sessionMs: X } }", "2s", 2_000],
  ["bench", "protocols: { redis: { sessionMs: X } }", "1s500ms", 1_500],
  ["bench", "delays: { bootMs: X }", "0.5 min", 30_000],
  ["bench", 'cables: [{ name: c, ends: [pi-1, "switch:1"], speedMbps: X }]', "1 Gbit/s", 1_000],
  ["experiment", "workload: { operationsPerSecond: X }", "120 per minute", 2],
  ["experiment", "raft: { snapshotAfterEntries: X }", "500 entries", 500],
  ["program", "memoryLimit: X", "1 GiB", 1_024],
  ["board", "raft: { clockDriftPpmMax: X }", "0.07 %", 700],
  ["board", "timing: { heartbeatMs: 50, electionMinMs: 300, electionMaxMs: X }", "1.1 s", 1_100],
] as const)("%s: in %s, %s is %d", (kind, text, typed, number) => {
  expect(read[kind](text.replace("X", typed))).toEqual(read[kind](text.replace("X", String(number))));
});

test.each([
  ["bench", "quotaMegabytes: 2s", "whole number of megabytes"],
  ["bench", "quotaMegabytes: 600 kB", "whole number of megabytes"],
  ["bench", "quotaMegabytes: 1.024 MiB", "may separate thousands"],
  ["bench", "delays: { bootMs: 1500us }", "whole number of milliseconds"],
  ["experiment", "seed: 5s", "whole number"],
  ["bench", "ports: { redis: 6379 }", 'Did you mean "protocols"?'],
  ["bench", "nodes: 3", 'Did you mean "boards"?'],
  ["bench", "quota: 1 GB", 'Did you mean "quotaMegabytes"?'],
  ["bench", "heartbeat: 1s", 'Write "timing: { heartbeatMs: … }"'],
  ["experiment", "nemesis: []", 'Did you mean "faults"?'],
  ["experiment", "durationSeconds: 5", 'Did you mean "duration"?'],
  ["board", "quotaMiB: 5", 'Write "quotaMegabytes: …"'],
] as const)("%s: %s is refused with advice", (kind, text, advice) => {
  expect(() => read[kind](text)).toThrow(advice);
});

test.each([
  ["test", "--memory-limit", "512 MiB", "2s"],
  ["test", "--rate", "100/s", "100s"],
  ["test", "--availability", "99%", "101%"],
  ["up", "--quota", "1GiB", "1.000 GiB"],
  ["init", "--days", "2 years", "3 m"],
])("adrift %s %s accepts %s, but not %s", async (command, option, right, wrong) => {
  expect(await shell.adrift([command, option, right, "--help"])).toMatchObject({ status: 0 });
  expect(await shell.adrift([command, option, wrong, "--help"])).toMatchObject({ status: 64 });
});

test("an option's value is converted to its own unit", () => {
  expect(["512", "512 MiB", "0.5Gi", "537 MB"].map(wholeNumber(1, 999, "MiB"))).toEqual([512, 512, 512, 512]);
  expect(availabilityOption("50 %")).toBe(0.5);
});
