/**
 * Closed loops through a peer's own client library, because a JavaScript client can limit the peer's rates.
 *
 * The program's last argument is the server's address. For each line `OPERATION IN_FLIGHT DURATION_MS KEYS VALUE_BYTES` it runs a
 * loop, and prints a line of microseconds: the time until the last reply, then each latency. It exits if an operation fails.
 */

import { execFile, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { BenchFailure } from "../../base/bench.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";
import type { LoopResult, LoopSettings } from "./closed-loop.ts";
import { Latencies } from "./latencies.ts";

/** A process that runs closed loops. */
export type LoadGenerator = {
  readonly pid: number | null;
  run(settings: LoopSettings): Promise<LoopResult>;
};

/** A program with its arguments. */
export type CommandLine = readonly [program: string, ...args: string[]];

/** A peer's own client library. */
export type NativeClient = {
  readonly name: string;
  /** A sentence on the JavaScript client that replaces it if the build fails. */
  readonly fallback: string;
  /** The Debian packages that the build needs. */
  readonly packages: string;
  /** Compiles the program into a folder. @throws if the compiler or the library is missing */
  build(folder: string): Promise<CommandLine>;
};

/** How long a loop may last beyond its duration. */
const overtimeMsMax = 120_000;

/** Runs a compiler. @throws with the first line of its errors */
export function compile([program, ...args]: CommandLine, cwd: string, env: NodeJS.ProcessEnv = {}): Promise<void> {
  return new Promise((resolve, reject) => {
    execFile(program, args, { cwd, env: { ...process.env, ...env } }, (error, _out, errors) => {
      if (error === null) resolve();
      else if (error.code === "ENOENT") reject(new Error(`${program} is not installed`));
      else reject(new Error(/^[^#\n].*/m.exec(errors)?.[0] ?? `${program} failed`));
    });
  });
}

/** Starts a compiled program, which runs until `cleanup` is released. */
export function startLoadProgram([program, ...args]: CommandLine, cleanup: CleanupProcess): LoadGenerator {
  // Its own session, so that Ctrl-C reaches only the controller.
  const child = spawn(program, args, { detached: true });
  cleanup.watchChild(child);
  const failure = new Promise<string>((resolve) => {
    child.on("error", ({ message }) => resolve(message));
    text(child.stderr).then(resolve, resolve);
  });
  child.stdin.on("error", () => undefined);
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return {
    pid: child.pid ?? null,
    async run({ operation, inFlight, durationMs, keys, valueBytes }) {
      child.stdin.write(`${operation} ${inFlight} ${Math.ceil(durationMs)} ${keys} ${valueBytes}\n`);
      const timer = setTimeout(() => child.kill("SIGKILL"), durationMs + overtimeMsMax);
      const line = await lines.next().finally(() => clearTimeout(timer));
      if (line.done === true) {
        const reason = child.killed ? "The server does not answer." : await failure;
        throw new BenchFailure(`The load generator has ended, so the measurement is invalid. ${reason}`.trim());
      }
      const [durationUs = 0, ...latenciesUs] = (line.value.match(/\d+/g) ?? []).map(Number);
      const latencies = new Latencies();
      for (const latencyUs of latenciesUs) latencies.add(latencyUs);
      const [p50Us = null, p99Us = null] = latencies.quantiles([0.5, 0.99]);
      return { operations: latencies.count, failed: 0, durationMs: durationUs / 1_000, p50Us, p99Us };
    },
  };
}
