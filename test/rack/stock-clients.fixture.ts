/** Runs `clients.py` on a rack's laptop, and collects what it reports. */

import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import { addressOf, type OperatedRack } from "./operated-rack.fixture.ts";

const script = fileURLToPath(new URL("clients.py", import.meta.url));

/** The tree, the cache, and each partition of the topics `single` and `triple`. */
export const stores = ["tree", "cache", ...[0, 1, 2].flatMap((each) => [`single-${each}`, `triple-${each}`])];

export class StockClients {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown>;
  readonly #lines: string[] = [];
  #errors = "";

  constructor({ room }: OperatedRack, mode: "work" | "dump", boards: readonly string[]) {
    this.#child = room.laptop.spawn(["/usr/bin/python3", script, "/home/teacher/keys", mode, ...boards.map(addressOf)]);
    this.#closed = once(this.#child, "close");
    createInterface(this.#child.stdout).on("line", (line) => this.#lines.push(line));
    this.#child.stderr.on("data", (text) => (this.#errors += text));
  }

  numbers(store: string, event: "acknowledged" | "read" | "missed" | "kept"): readonly number[] {
    const prefix = `${store} ${event} `;
    return this.#lines.filter((line) => line.startsWith(prefix)).map((line) => Number(line.slice(prefix.length)));
  }

  /** Waits until further numbers have been written to each store, and read from it. */
  async expectProgress(): Promise<void> {
    const goals = stores.map((store) => Math.max(0, ...this.numbers(store, "acknowledged")) + 20);
    const stalled = () => stores.filter((store, place) => Math.max(...this.numbers(store, "read")) < goals[place]);
    await expect.poll(stalled, { interval: 200, message: this.#errors.slice(-2_000) }).toEqual([]);
  }

  /** Resolves when all requests have ended. */
  async finish(): Promise<void> {
    this.#child.stdin.end();
    await this.#closed;
    expect(this.#child.exitCode, this.#errors).toBe(0);
  }
}
