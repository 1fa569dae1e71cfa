/**
 * Starts the cut healer: a child process that heals this process's cuts if this process dies, or hangs until a lease expires.
 * The cut healer reads the cuts from the ledger, and detects the death by the end of a pipe.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { thisProcess } from "../../../../device/board/disk/process-identity.ts";
import { abortedAfter } from "../deadline.ts";

const program = fileURLToPath(new URL("./cut-healer-entry.mjs", import.meta.url));

/** A cut healer that exits is replaced after this delay, so that one that always crashes does not keep the machine busy. */
const replaceAfterMs = 500;
const startMsMax = 15_000;

/** The running cut healer, replaced if it exits. */
export class CutHealer {
  readonly #args: readonly string[];
  #child: ChildProcess;
  #isReleased = false;

  private constructor(args: readonly string[]) {
    this.#args = args;
    this.#child = this.#spawn();
  }

  /** Resolves when the cut healer is ready, or after `startMsMax`. @param ledgerFolder the ledger of this process */
  static async start(ledgerFolder: string): Promise<CutHealer> {
    const healer = new CutHealer([ledgerFolder, JSON.stringify(await thisProcess())]);
    const { stdout } = healer.#child;
    // A cut healer that becomes ready later still finds all cuts in the ledger, so a timeout is not an error.
    const isReady = stdout === null ? Promise.resolve() : once(stdout, "data", { signal: abortedAfter(startMsMax) });
    await isReady.catch(() => undefined);
    stdout?.destroy();
    return healer;
  }

  /** Detaches the cut healer. It exits once nothing is cut, and until then retries for a limited time. */
  release(): void {
    this.#isReleased = true;
    this.#child.stdin?.end();
    this.#child.unref();
  }

  #spawn(): ChildProcess {
    // In its own session, so that closing the controller's terminal does not end the cut healer.
    const child = spawn(process.execPath, [program, ...this.#args], {
      detached: true,
      // Only a terminal inherits stderr: a program that reads it through a pipe would wait for the cut healer's end.
      stdio: ["pipe", "pipe", process.stderr.isTTY === true ? "inherit" : "ignore"],
    });
    child.stdin?.on("error", () => undefined);
    child.stdout?.on("error", () => undefined);
    child.once("error", () => this.#replace());
    child.once("exit", () => this.#replace());
    return child;
  }

  #replace(): void {
    if (this.#isReleased) return;
    setTimeout(() => {
      if (!this.#isReleased) this.#child = this.#spawn();
    }, replaceAfterMs).unref();
  }
}
