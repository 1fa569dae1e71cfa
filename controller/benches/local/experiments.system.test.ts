import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { builtCommand } from "../../base/command.fixture.ts";
import { readyExperimentNames } from "../../base/ready.ts";
import { condensedExperiment } from "../condensed.fixture.ts";
import { limitConcurrency } from "../runs.fixture.ts";
import { type JudgedRun, validRun } from "../stalls.fixture.ts";

/**
 * Runs the ready experiments on local benches, as a user would. Boards are mostly idle, so three runs fit on two cores at the
 * same time.
 */
const inTurn = limitConcurrency(3);

const condensed = readyExperimentNames().filter((name) => name !== "cut-leader");

const command = await builtCommand();
let folder = "";
beforeAll(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), "adrift-local-")));
  for (const name of readyExperimentNames()) writeFileSync(join(folder, `${name}.yaml`), condensedExperiment(name));
  // This bench has no single broker, so one of the five inboxes fails.
  const inboxLoss = condensedExperiment("broker-loss").replace("target: broker", "target: inbox-1");
  writeFileSync(join(folder, "inbox-loss.yaml"), inboxLoss);
  writeFileSync(join(folder, "long-cut.yaml"), longCut);
  writeFileSync(join(folder, "kill-loop.yaml"), killLoop);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.concurrent("the ready experiments on local benches", () => {
  it.each([
    // A complete one, as the documents show it.
    ["cut-leader", "local"] as const,
    ...condensed.map((name) => [`${name}.yaml`, "local"] as const),
    ["cut-leader.yaml", "local:two-switches"] as const,
    ["cut-leader.yaml", "local:inbox-per-board"] as const,
    ["inbox-loss.yaml", "local:inbox-per-board"] as const,
  ])("given %s on %s, then the run is valid", { timeout: 1_200_000 }, async (experiment, bench) => {
    const last = await inTurn(() => validRun(() => run(experiment, bench)));
    expect(last).toMatchObject({ verdict: "valid", kind: "local", interrupted: false });
    for (const { commandedUs, seenUs, ledAgainUs } of last.cuts) {
      expect(seenUs).toBeGreaterThanOrEqual(commandedUs);
      expect(ledAgainUs).not.toBeNull();
    }
    const { cache } = last.services ?? {};
    expect(cache !== undefined && cache.acknowledged > 0).toBe(experiment.startsWith("cache-"));
    const log = last.services?.["event-log"];
    expect(log !== undefined && log.acknowledged > 0).toBe(experiment.startsWith("log-"));
    for (const { cause } of (cache ?? log)?.losses ?? []) expect(cause).not.toBeNull();
  });
});

describe("kill -9 in a loop", () => {
  it("given boards that are killed a hundred times under load, then no client gets a wrong answer", {
    timeout: 1_200_000,
  }, async () => {
    let answered = 0;
    let kills = 0;
    // On a machine with slow disks, one run is not enough evidence.
    while (answered <= 500 || kills <= 100) {
      const document = await validRun(() => run("kill-loop.yaml", "local"));
      expect(document).toMatchObject({ verdict: "valid", interrupted: false });
      answered += document.history.ok;
      kills += actionsOf(document).filter((kind) => kind === "kill").length;
    }
  });
});

describe("Ctrl-C", () => {
  it("given a run whose leader is cut off, then the run so far is judged and stored, and no process is left", async () => {
    const adrift = start("long-cut.yaml", "local");
    await expect.poll(() => eventsOfLongCut()).toContain('"kind":"done"');
    adrift.interrupt();
    const { status, document } = await adrift.ended;
    expect(status).toBe(2);
    expect(document).toMatchObject({ verdict: "unknown", interrupted: true });
    expect(actionsOf(document)).toEqual(["cut", "heal"]);
    expect(processesLeft(adrift.mark)).toEqual([]);
  });
});

const longCut = `
duration: 1000s
faults:
  - { fault: cut, target: leader, at: 1s, for: 900s }
`;

/** The events that the run has stored so far. */
function eventsOfLongCut(): string {
  const runs = join(folder, "runs");
  const name = readdirSync(runs).find((each) => each.endsWith("long-cut")) ?? "";
  return readFileSync(join(runs, name, "events.jsonl"), "utf8");
}

/** The faults have different periods, so that boards die at all moments, also while they start. */
const killLoop = `
duration: 32s
workload: { clients: 8, operationsPerSecond: 200 }
raft: { snapshotAfterEntries: 300, trailingEntries: 50 }
faults:
  - { fault: crash, target: a follower, at: 2s, every: 530ms, for: 270ms }
  - { fault: crash, target: leader, at: 2700ms, every: 1190ms, for: 410ms }
  - { fault: crash, target: minority, at: 3100ms, every: 2950ms, for: 330ms }
  - { fault: crash, target: all, at: 10s, every: 11s, for: 500ms }
expect:
  - linearizable
  - exactly-once
`;

type Document = JudgedRun & {
  readonly cuts: readonly { readonly commandedUs: number; readonly seenUs: number; readonly ledAgainUs: number }[];
  readonly services?: Partial<
    Record<"cache" | "event-log", { acknowledged: number; losses: { cause: string | null }[] }>
  >;
  readonly run: string;
};

/** The actions that the bench carried out, in order. */
function actionsOf({ run }: Document): readonly string[] {
  const events = readFileSync(join(folder, run, "events.jsonl"), "utf8")
    .trim()
    .split("\n");
  return events
    .map((line) => JSON.parse(line))
    .flatMap(({ kind, action }: { readonly kind: string; readonly action: { readonly kind: string } }) =>
      kind === "done" ? [action.kind] : [],
    );
}

async function run(experiment: string, bench: string): Promise<Document> {
  const adrift = start(experiment, bench);
  const { document } = await adrift.ended;
  expect(processesLeft(adrift.mark)).toEqual([]);
  return document;
}

function start(experiment: string, bench: string) {
  const mark = `ADRIFT_TEST_RUN=${randomUUID()}`;
  const [name = "", value] = mark.split("=");
  const args = [command, "run", experiment, "--bench", bench, "--json"];
  const adrift = spawn(process.execPath, args, { cwd: folder, env: { ...process.env, [name]: value } });
  let out = "";
  let err = "";
  adrift.stdout.on("data", (text) => {
    out += text;
  });
  adrift.stderr.on("data", (text) => {
    err += text;
  });
  const ended = new Promise<{ readonly status: number | null; readonly document: Document }>((resolve, reject) => {
    adrift.on("close", (status) => {
      if (out === "") reject(new Error(`${experiment} on ${bench} ended with ${status}: ${err}`));
      else resolve({ status, document: JSON.parse(out) });
    });
  });
  return { mark, ended, interrupt: () => adrift.kill("SIGINT") };
}

/** The processes that a run left: those with its mark in the environment. Only works on Linux. */
function processesLeft(mark: string): readonly string[] {
  if (!existsSync("/proc/self/environ")) return [];
  return readdirSync("/proc").filter((pid) => /^\d+$/.test(pid) && environmentOf(pid).includes(mark));
}

function environmentOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/environ`, "utf8");
  } catch {
    // It has ended, or belongs to another user.
    return "";
  }
}
