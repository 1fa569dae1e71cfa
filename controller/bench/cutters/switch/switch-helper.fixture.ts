/**
 * Runs a switch cutter in a child process in another network namespace, from which it can reach the switch. The test stays
 * in its own namespace. The child process runs this file too.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { Cable } from "../../../../hardware/bench.ts";
import { CutterFailure, type CutterIdentity, type OpenCutter } from "../cutter.ts";
import { callDevice, openMsMax } from "../deadline.ts";
import { openSwitchCutter, type SwitchCutterSettings } from "./switch.ts";
import { contextFor } from "./switch-bench.fixture.ts";

type Method = Exclude<keyof OpenCutter, "name" | "healsByItself" | "cutsOneWay">;
type Question = { readonly id: number; readonly method: Method | "open"; readonly parameters: unknown[] };
type Answer = { readonly id: number; readonly result?: unknown; readonly failure?: string; readonly tookMs: number };

const callMsMax = 4_500;

/** The child process in that namespace. */
export class Helper {
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, (answer: Answer) => void>();
  #next = 0;
  /** The duration of the latest call, measured in the child process. */
  lastTookMs = 0;

  constructor(namespace: string) {
    const command = [process.execPath, fileURLToPath(import.meta.url), "serve"];
    this.#child = spawn("ip", ["netns", "exec", namespace, ...command], {
      stdio: ["ignore", "inherit", "inherit", "ipc"],
      env: { ...process.env, NODE_OPTIONS: "" },
    });
    this.#child.on("message", (answer: Answer) => {
      this.lastTookMs = answer.tookMs;
      this.#waiting.get(answer.id)?.(answer);
      this.#waiting.delete(answer.id);
    });
  }

  /** Opens the cutter in the child process. @throws {CutterFailure} */
  async open(cutter: SwitchCutterSettings, folder: string, cables: readonly Cable[]): Promise<OpenCutter> {
    await this.#ask("open", [cutter, folder, cables]);
    return {
      name: cutter.name,
      healsByItself: false,
      cutsOneWay: false,
      cut: async (cable, direction, leaseMs) => void (await this.#ask("cut", [cable, direction, leaseMs])),
      heal: async (cable) => void (await this.#ask("heal", [cable])),
      read: async (cable) => ((await this.#ask("read", [cable])) === "whole" ? "whole" : "both"),
      identify: async () => (await this.#ask("identify", [])) as CutterIdentity,
      close: async () => void (await this.#ask("close", [])),
    };
  }

  async end(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const ended = once(this.#child, "exit");
    this.#child.kill("SIGKILL");
    await ended;
  }

  async #ask(method: Question["method"], parameters: unknown[]): Promise<unknown> {
    const id = this.#next++;
    const answer = new Promise<Answer>((resolve) => this.#waiting.set(id, resolve));
    this.#child.send({ id, method, parameters } satisfies Question);
    const { failure, result } = await answer;
    if (failure !== undefined) throw new CutterFailure(failure);
    return result;
  }
}

/** The main function of the child process: runs the calls of the parent, on one cutter at a time. */
function serve(): void {
  let cutter: OpenCutter | null = null;
  const run = async ({ method, parameters }: Question): Promise<unknown> => {
    if (method === "open") {
      await cutter?.close();
      const [settings, folder, cables] = parameters as [SwitchCutterSettings, string, readonly Cable[]];
      cutter = await callDevice(settings.name, openMsMax, (signal) => {
        return openSwitchCutter(settings, contextFor(folder, cables), signal);
      });
      return null;
    }
    if (cutter === null) throw new CutterFailure("No cutter has been opened yet.");
    const call = cutter[method] as (...parameters: unknown[]) => Promise<unknown>;
    return callDevice(cutter.name, callMsMax, (signal) => call(...parameters, signal));
  };
  process.on("message", (question: Question) => {
    const { id } = question;
    const started = performance.now();
    const answer = (rest: Partial<Answer>): void => {
      process.send?.({ id, tookMs: performance.now() - started, ...rest });
    };
    run(question).then(
      (result) => answer({ result: result ?? null }),
      (error: unknown) => {
        if (!(error instanceof CutterFailure)) throw error;
        answer({ failure: error.message });
      },
    );
  });
  process.on("disconnect", () => process.exit());
}

if (process.argv[2] === "serve") serve();
