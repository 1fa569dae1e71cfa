/** Runs `adrift run` on a local bench, as a user would. Each function takes the command's working directory. */

import { randomUUID } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { startAdrift } from "../../base/adrift-process.fixture.ts";
import { type JudgedRun, validRun } from "../stalls.fixture.ts";

/** The built-in experiments that `promises.system.test.ts` runs. `experiments.system.test.ts` runs the others. */
export const experimentsOfPromises = [
  "power-cut-all",
  "lock-holder-cut",
  "cache-best-effort",
  "cache-majority",
  "log-acks-all",
  "log-acks-one",
];

type Document = JudgedRun & {
  readonly cuts: readonly { readonly commandedUs: number; readonly seenUs: number; readonly ledAgainUs: number }[];
  readonly services?: Partial<
    Record<"cache" | "event-log", { acknowledged: number; losses: { cause: string | null }[] }>
  >;
  readonly run: string;
};

/** Runs an experiment that must be valid, and checks what it reports of its cuts and its service. */
export async function expectValidRun(folder: string, experiment: string, bench = "local"): Promise<Document> {
  const document = await validRun(async () => {
    const { ended, mark } = startRun(folder, experiment, bench);
    const result = await ended;
    expect(processesLeft(mark)).toEqual([]);
    return result.document;
  });
  expect(document).toMatchObject({ verdict: "valid", kind: "local", interrupted: false });
  for (const { commandedUs, seenUs, ledAgainUs } of document.cuts) {
    expect(seenUs).toBeGreaterThanOrEqual(commandedUs);
    expect(ledAgainUs).not.toBeNull();
  }
  const { cache, "event-log": log } = document.services ?? {};
  expect(cache !== undefined && cache.acknowledged > 0).toBe(experiment.startsWith("cache-"));
  expect(log !== undefined && log.acknowledged > 0).toBe(experiment.startsWith("log-"));
  for (const { cause } of (cache ?? log)?.losses ?? []) expect(cause).not.toBeNull();
  return document;
}

/** Starts the command. All its processes have `mark` in their environment. */
export function startRun(folder: string, experiment: string, bench: string) {
  const mark = `ADRIFT_TEST_RUN=${randomUUID()}`;
  const [name = "", value] = mark.split("=");
  const args = ["run", experiment, "--bench", bench, "--json"];
  const adrift = startAdrift(args, { cwd: folder, env: { [name]: value } });
  const ended = adrift.ended.then(({ status, out, err }) => {
    if (out === "") throw new Error(`${experiment} on ${bench} ended with ${status}: ${err}`);
    const document: Document = JSON.parse(out);
    return { status, document };
  });
  return { mark, ended, interrupt: () => adrift.child.kill("SIGINT") };
}

/** The actions that the bench carried out, in order. */
export function actionsOf(folder: string, { run }: Document): readonly string[] {
  const events = readFileSync(join(folder, run, "events.jsonl"), "utf8")
    .trim()
    .split("\n");
  return events
    .map((line) => JSON.parse(line))
    .flatMap(({ kind, action }: { readonly kind: string; readonly action: { readonly kind: string } }) =>
      kind === "done" ? [action.kind] : [],
    );
}

/** The processes that a run left: those with its mark in the environment. Only works on Linux. */
export function processesLeft(mark: string): readonly string[] {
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
