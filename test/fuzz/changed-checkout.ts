/** Runs the tests of `npm test` on changed code, in a copy of the checkout. */

import { execFileSync, spawn } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import type { JsonTestResults } from "vitest/reporters";
import { Child } from "../../controller/base/child/child.ts";
import { type Change, changedSources } from "./changes.ts";
import type { Failure } from "./sieve.ts";
import { excerpt, root } from "./source.ts";

/** A copy of the checkout with its uncommitted work. It runs one suite at a time. */
export class ChangedCheckout {
  readonly #parent = realpathSync(mkdtempSync(join(tmpdir(), "adrift-mutation-")));
  readonly #folder = join(this.#parent, "checkout");
  readonly #report = join(this.#parent, "report.json");
  readonly #cores: number;
  /** The files of `npm test`, relative to the checkout. */
  readonly testFiles: readonly string[];

  constructor(cores: number) {
    this.#cores = cores;
    const files = git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
      .split("\0")
      .filter((file) => file !== "" && existsSync(join(root, file)));
    for (const file of files) cpSync(join(root, file), join(this.#folder, file));
    // Some tests ask Git for the project's files.
    git(this.#folder, "init", "--quiet");
    git(this.#folder, "add", "--all");
    // The packages are shared, but the copy has its own cache of compiled modules.
    mkdirSync(join(this.#folder, "node_modules"));
    for (const name of readdirSync(join(root, "node_modules")).filter((name) => !/^\.(cache|vite)/.test(name)))
      symlinkSync(join(root, "node_modules", name), join(this.#folder, "node_modules", name));
    this.testFiles = files.filter((file) => /(?<!\.slow|\.system)\.test\.ts$/.test(file));
  }

  /** Runs the files until a test fails. After `minutesMax`, they count as endless. */
  async firstFailingTest(
    changes: readonly Change[],
    files: readonly string[],
    minutesMax: number,
  ): Promise<Failure<string> | null> {
    for (const { path, text } of changedSources(changes)) writeFileSync(join(this.#folder, path), text);
    rmSync(this.#report, { force: true });
    const endedWith = await this.#runVitest(files, minutesMax);
    for (const { source } of changes) writeFileSync(join(this.#folder, source.path), source.text);
    if (endedWith === "status 0") return null;
    const results = this.#readResults();
    const passed = results.filter(
      ({ status, assertionResults: tests }) =>
        status === "passed" && tests.length > 0 && tests.every((test) => test.status === "passed"),
    );
    const remaining = files.filter((file) => !passed.some(({ name }) => name === join(this.#folder, file)));
    const failed = results.find(({ status }) => status === "failed");
    if (failed === undefined)
      return { by: `the tests hang or crash (${endedWith})`, suspects: files, remaining: files };
    const file = relative(this.#folder, failed.name);
    const title = failed.assertionResults.find(({ status }) => status === "failed")?.title ?? failed.message;
    return { by: `${file}: ${excerpt(title)}`, suspects: [file], remaining };
  }

  remove(): void {
    rmSync(this.#parent, { recursive: true, force: true });
  }

  /** Resolves with what ended the process. */
  async #runVitest(files: readonly string[], minutesMax: number): Promise<string | null> {
    const flags = [
      "--project=quick",
      "--bail=1",
      `--maxWorkers=${this.#cores}`,
      "--reporter=json",
      `--outputFile=${this.#report}`,
    ];
    const args = ["node_modules/vitest/vitest.mjs", "run", ...flags, ...files];
    const vitest = new Child(spawn(process.execPath, args, { cwd: this.#folder, stdio: "ignore" }));
    const limit = setTimeout(() => void vitest.end(), minutesMax * 60_000);
    // It sends no messages, so this waits for its end.
    await vitest.receive();
    await vitest.end();
    clearTimeout(limit);
    return vitest.endedWith;
  }

  #readResults(): JsonTestResults["testResults"] {
    if (!existsSync(this.#report)) return [];
    const { testResults }: JsonTestResults = JSON.parse(readFileSync(this.#report, "utf8"));
    return testResults;
  }
}

function git(cwd: string, ...args: readonly string[]): string {
  return execFileSync("git", args, { cwd, encoding: "utf8" });
}
