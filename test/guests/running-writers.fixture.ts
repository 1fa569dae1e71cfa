/** Clients that write on a home's laptop while a test changes the rack. */

import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { build } from "esbuild";
import { expect } from "vitest";
import type { HistoryEvent } from "../../controller/check/history/history.ts";
import type { Home } from "./home.fixture.ts";
import { slowly } from "./steps.fixture.ts";

/** The clients of `writers.fixture.ts`, on the laptop. */
export class Writers {
  readonly #home: Home;
  readonly #process: ChildProcessWithoutNullStreams;
  readonly #history: HistoryEvent[] = [];

  /** @param folder has the bench's file, on the laptop */
  static async start(home: Home, folder: string): Promise<Writers> {
    const laptop = home.guest("laptop");
    const program = "/usr/local/lib/writers.mjs";
    const entryPoints = [join(import.meta.dirname, "writers.fixture.ts")];
    const outfile = join(laptop.root, program);
    await build({ entryPoints, outfile, bundle: true, format: "esm", platform: "node", packages: "external" });
    return new Writers(home, laptop.spawn("runuser", "--user=ada", "--", "node", program, folder));
  }

  private constructor(home: Home, child: ChildProcessWithoutNullStreams) {
    this.#home = home;
    this.#process = child;
    child.stderr.resume();
    createInterface({ input: child.stdout }).on("line", (line) => this.#history.push(JSON.parse(line)));
  }

  /** Waits until further writes are acknowledged. */
  async expectProgress(): Promise<void> {
    const before = this.#acknowledged().length;
    await expect.poll(() => this.#acknowledged().length, slowly).toBeGreaterThan(before + 10);
  }

  /** Ends the clients, and checks that every acknowledged write is there, and that the history is valid. */
  async expectNothingLost(): Promise<void> {
    this.#process.stdin.end();
    await once(this.#process, "close");
    const reads = this.#history.filter(({ type, op }) => type === "ok" && op === "read");
    const values = new Map(reads.map(({ key, result }) => [key, result]));
    console.log(`acknowledged writes: ${this.#acknowledged().length}`);
    expect(this.#acknowledged().filter(({ key, value }) => key !== "shared" && values.get(key) !== value)).toEqual([]);
    const lines = this.#history.map((event) => `${JSON.stringify(event)}\n`);
    writeFileSync(this.#home.pathOf("history.jsonl"), lines.join(""));
    expect(await this.#home.type("adrift check history.jsonl")).toMatch(/^VALID /m);
  }

  #acknowledged(): readonly HistoryEvent[] {
    return this.#history.filter(({ type, op }) => type === "ok" && op === "write");
  }
}
