/** A lane in a process of its own: the test's side, and the worker's. */

import type { Serializable } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseExact, stringifyExact } from "../../../device/node/exact-json.ts";
import { Child, forkModule } from "../../base/child/child.ts";
import { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { hasHeapFor } from "../../base/limits/heap.ts";
import type { TestSettings } from "../plan/settings.ts";
import type { RunWatcher } from "../run/driver.ts";
import { executeRun, type NodeProgram } from "../run/execute.ts";
import type { Outcome, Screener, Trial } from "../shrink/screening.ts";
import { screenVariant } from "../shrink/variant-runs.ts";
import type { RunDemands } from "../verdict/judge.ts";
import type { WrittenFiles } from "../world/disk/node-directory.ts";
import { type Job, type JobResult, localLane, settingsOfJob } from "./lane.ts";
import type { SeedParts } from "./seed-run.ts";

/** A workload has functions, so a worker must build it itself. `module` does that from `setup`, and calls `serveLane`. */
export type WorkerPlan = { readonly module: URL; readonly setup: Serializable };

type Order<Setup = Serializable> =
  | { readonly kind: "begin"; readonly setup: Setup; readonly program: NodeProgram }
  | { readonly kind: "run"; readonly job: Job }
  | { readonly kind: "screen"; readonly job: Job; readonly trial: Trial }
  | { readonly kind: "interrupt" }
  | { readonly kind: "end" };

/** A result travels as the JSON in which runs are stored, since a clone would lose the digits of large numbers. */
export type WorkerMessage =
  | { readonly kind: "ready" }
  | { readonly kind: "print"; readonly text: string }
  | { readonly kind: "progress"; readonly doneUs: number; readonly finishingUs: number | undefined }
  | { readonly kind: "result"; readonly json: string; readonly writtenFiles: readonly WrittenFiles[] }
  | { readonly kind: "outcome"; readonly outcome: Outcome | null }
  | { readonly kind: "failed" };

/** The test's side of a worker. */
export class WorkerLane {
  /** Resolves to `false` if the worker could not start. */
  readonly ready: Promise<boolean>;
  readonly #child: Child<Order, WorkerMessage>;
  readonly #print: (text: string) => void;
  #isIdle = false;

  /** @param print Gets what the model file prints during runs. */
  constructor({ module, setup }: WorkerPlan, program: NodeProgram, print: (text: string) => void) {
    this.#child = new Child(
      forkModule(module, { serialization: "advanced", stdio: ["ignore", "ignore", "ignore", "ipc"] }),
    );
    this.#print = print;
    this.#child.send({ kind: "begin", setup, program });
    this.ready = this.#child.receive().then((message) => {
      this.#isIdle = message?.kind === "ready";
      return this.#isIdle;
    });
  }

  /** `null` if the job has thrown an error there, or the worker has died. The test's own lane then meets that error itself. */
  async run(job: Job, watcher: RunWatcher): Promise<JobResult | null> {
    const message = await this.#ask({ kind: "run", job }, watcher);
    return message?.kind === "result" && hasRoomFor(message.json) ? resultOf(message) : null;
  }

  /** Tries variants of this job's run. */
  screenerFor(job: Job): Screener {
    return {
      isIdle: () => this.#isIdle,
      screen: async (trial, watcher) => {
        const message = await this.#ask({ kind: "screen", job, trial }, watcher);
        return message?.kind === "outcome" ? message.outcome : null;
      },
    };
  }

  /** Returns the last message about an order. */
  async #ask(order: Order, watcher: RunWatcher): Promise<WorkerMessage | null> {
    this.#isIdle = false;
    this.#child.send(order);
    for (;;) {
      const message = await this.#child.receive();
      if (message?.kind === "print") this.#print(message.text);
      else if (message?.kind === "progress") watcher.onProgress(message.doneUs, message.finishingUs);
      else {
        this.#isIdle = message !== null;
        return message;
      }
      if (watcher.isInterrupted()) this.#child.send({ kind: "interrupt" });
    }
  }

  /** A worker that has run anything removes its files first. */
  async end(): Promise<void> {
    if (this.#isIdle) {
      this.#child.send({ kind: "end" });
      await this.#child.receive();
    }
    await this.#child.end();
  }
}

/** The test's process has the same limit, and must still check and store its own runs. Its lane stops a run that lacks the room. */
function hasRoomFor(json: string): boolean {
  return hasHeapFor(8 * json.length);
}

function resultOf({ json, writtenFiles }: Extract<WorkerMessage, { kind: "result" }>): JobResult {
  const { digest, run } = parseExact(json) as JobResult;
  return { digest, run: run && { ...run, result: { ...run.result, writtenFiles } } };
}

function messageOf({ digest, run }: JobResult): WorkerMessage {
  const json = stringifyExact({ digest, run: run && { ...run, result: { ...run.result, writtenFiles: undefined } } });
  if (!hasRoomFor(json)) return { kind: "failed" };
  return { kind: "result", json, writtenFiles: run?.result.writtenFiles ?? [] };
}

/** Builds the settings of a test anew. */
export type Rebuild<Setup> = (
  setup: Setup,
  print: (text: string) => void,
) => Promise<{ readonly settings: Omit<TestSettings, "isRealTime">; readonly demands: RunDemands }>;

/** The worker's side: follows the orders of its parent. */
export function serveLane<Setup>(send: (message: WorkerMessage) => void, rebuild: Rebuild<Setup>): void {
  const cleanup = new CleanupProcess();
  const logFolder = mkdtempSync(join(tmpdir(), "adrift-series-"));
  cleanup.remove(logFolder);
  /** `null` until the model file is loaded. */
  let parts: (SeedParts & { readonly settings: TestSettings }) | null = null;
  let isInterrupted = false;
  const watcher: RunWatcher = {
    onProgress: (doneUs, finishingUs) => send({ kind: "progress", doneUs, finishingUs }),
    isInterrupted: () => isInterrupted,
  };
  const begin = async (setup: Setup, program: NodeProgram): Promise<void> => {
    // The test has shown what the model file prints while it loads.
    const { settings, demands } = await rebuild(setup, (text) => parts && send({ kind: "print", text }));
    parts = {
      settings: { ...settings, isRealTime: false },
      runOne: (seeded, tools) => executeRun(seeded, program, tools),
      tools: { cleanup, logFolder, watcher },
      demands,
      mayShrink: true,
    };
    send({ kind: "ready" });
  };
  const follow = async (order: Order<Setup>): Promise<void> => {
    isInterrupted = order.kind === "interrupt";
    if (order.kind === "begin") await begin(order.setup, order.program);
    if (parts === null) return;
    if (order.kind === "run") send(messageOf(await localLane(parts.settings, parts)(order.job, watcher)));
    if (order.kind === "screen") {
      const settings = settingsOfJob(parts.settings, order.job);
      send({ kind: "outcome", outcome: await screenVariant(order.trial, { ...parts, settings }) });
    }
    if (order.kind === "end") {
      await cleanup.release();
      process.exit(0);
    }
  };
  process.on("message", (order: Order<Setup>) => follow(order).catch(() => send({ kind: "failed" })));
}
