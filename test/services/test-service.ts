/** Runs `adrift test` on one side of a pair, in a temporary project. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { cp, mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { descendantsCpuSeconds } from "./cpu-time.ts";
import type { Pair } from "./pairs.ts";

/** The path of `bin/adrift.mjs`, and the options of its `test` beside the model and the number of nodes. */
export type Command = { readonly adrift: string; readonly options: readonly string[] };

/** What a test has found, and its cost. */
export type Outcome = {
  /** "error" if the command has printed no verdict. */
  readonly verdict: string;
  /** The guarantees that are not valid. */
  readonly broken: readonly string[];
  readonly reason: string;
  /** The number of the last run. */
  readonly runs: number;
  /** Until the shrinking begins, or else until the end. */
  readonly cpuSeconds: number;
};

const here = fileURLToPath(new URL(".", import.meta.url));

/** Call it for one service at a time: the CPU time is that of all children of this process. */
export async function testService(pair: Pair, side: "bug" | "repair", { adrift, options }: Command): Promise<Outcome> {
  const project = await mkdtemp(join(tmpdir(), "service-"));
  try {
    const service = `pairs/${pair.name}.mjs`;
    for (const path of ["kit.mjs", "models", service])
      await cp(join(here, path), join(project, path), { recursive: true });
    await symlink(join(here, "../../node_modules"), join(project, "node_modules"));
    const setup = ["--model", `models/${pair.model}.mjs`, "--node-count", `${pair.nodeCount}`];
    const program = ["node", service, ...(side === "repair" ? ["repaired"] : [])];
    return await run([adrift, "test", "--json", ...setup, ...options, "--", ...program], project);
  } finally {
    await rm(project, { recursive: true, force: true, maxRetries: 20 });
  }
}

async function run(words: readonly string[], project: string): Promise<Outcome> {
  const startSeconds = descendantsCpuSeconds();
  let foundSeconds: number | undefined;
  let errors = "";
  const child = spawn(process.execPath, words, { cwd: project, stdio: ["ignore", "pipe", "pipe"] });
  child.stderr.setEncoding("utf8").on("data", (chunk: string) => {
    errors += chunk;
    if (foundSeconds !== undefined || !errors.includes("shrinking")) return;
    foundSeconds = descendantsCpuSeconds();
    // As Ctrl-C does, this skips the shrinking and keeps the verdict.
    child.kill("SIGINT");
  });
  const [json] = await Promise.all([text(child.stdout), once(child, "close")]);
  const cpuSeconds = (foundSeconds ?? descendantsCpuSeconds()) - startSeconds;

  const { verdict = "error", runs = 0, promises = [], failure, error } = JSON.parse(json || "{}");
  const problems = promises.filter((each) => each.verdict === verdict && verdict !== "valid");
  const reason = failure?.message ?? problems[0]?.reason ?? error?.message ?? errors.trim();
  return { verdict, broken: problems.map(({ name }) => name), reason, runs, cpuSeconds };
}
