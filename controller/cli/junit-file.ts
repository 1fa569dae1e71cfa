/** The file of `--junit`. */

import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { messageOf } from "../../device/errors.ts";
import { orElse, readBytes } from "../base/file-system.ts";
import { UserError } from "../base/shell.ts";
import { type JunitSuite, junitXml } from "../report/junit.ts";

const unfinished = "The command ended without a verdict. Its output has the reason.";

/** Collects the verdicts of one command. Until the last one, the file has an error, so that no old or partial result passes. */
export class JunitFile {
  readonly #path: string;
  readonly #expected: number;
  readonly #suites: JunitSuite[] = [];
  #sinceMs = performance.now();

  /** `null` without the option. @throws {UserError} if the file has other content, or cannot be written */
  static open(folder: string, given: string | undefined, expected = 1): JunitFile | null {
    return given === undefined ? null : new JunitFile(resolve(folder, given), expected);
  }

  private constructor(path: string, expected: number) {
    this.#path = path;
    this.#expected = expected;
    // With "--junit a.edn b.edn", the first history would be lost.
    if (orElse(() => statSync(path).isFile() && /^\s*[^<\s]/.test(readBytes(path, 0, 4_096).toString()), false)) {
      throw new UserError(
        `--junit would overwrite ${path}, which is no XML. Give it a file of its own, as in --junit report.xml.`,
      );
    }
    this.#write();
  }

  add(suite: Omit<JunitSuite, "seconds">): void {
    const nowMs = performance.now();
    this.#suites.push({ ...suite, seconds: (nowMs - this.#sinceMs) / 1_000 });
    this.#sinceMs = nowMs;
    if (this.#suites.length === this.#expected) this.#write();
  }

  #write(): void {
    const open = { name: "adrift", verdict: "unknown", cases: [], seconds: 0, output: unfinished } as const;
    try {
      mkdirSync(dirname(this.#path), { recursive: true });
      writeFileSync(this.#path, junitXml(this.#suites.length === 0 ? [open] : this.#suites));
    } catch (error) {
      throw new UserError(`--junit cannot write ${this.#path} (${messageOf(error)}). Give another file.`);
    }
  }
}
