/** The file of `--junit`. */

import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { messageOf } from "../../device/errors.ts";
import { orElse, readBytes } from "../base/file-system.ts";
import { UserError } from "../base/shell.ts";
import { type JunitSuite, junitXml } from "../experiment/report/junit.ts";

const unfinished = "The command ended without a verdict. Its output has the reason.";

/** Collects the verdicts of one command. Until they are written, the file has an error, so that no old or partial result passes. */
export class JunitFile {
  readonly #path: string;
  readonly #suites: JunitSuite[] = [];
  #sinceMs = performance.now();

  /** `null` without the option. @throws {UserError} if the file has other content, or cannot be written */
  static open(folder: string, given: string | undefined): JunitFile | null {
    return given === undefined ? null : new JunitFile(resolve(folder, given));
  }

  /** Replaces the earlier report after a command has failed, even if its arguments could not be parsed. */
  static invalidate(folder: string, args: readonly string[]): void {
    const own = args.includes("--") ? args.slice(0, args.indexOf("--")) : args;
    const at = own.findLastIndex((word) => /^\p{Dash}+junit(?:=|$)/iu.test(word));
    const given = /=(.*)/s.exec(own[at] ?? "")?.[1] ?? own[at + 1];
    if (at !== -1 && !given?.startsWith("-")) orElse(() => JunitFile.open(folder, given), null);
  }

  private constructor(path: string) {
    this.#path = path;
    // With "--junit a.edn b.edn", the first history would be lost.
    const start = orElse(() => (statSync(path).isFile() ? readBytes(path, 0, 4_096).toString().trim() : ""), "");
    if (start !== "" && !start.includes('<testsuites name="adrift"')) {
      throw new UserError(
        `--junit would overwrite ${path}, which is not an earlier report of Adrift. Give it a file of its own, as in --junit report.xml.`,
      );
    }
    this.write();
  }

  add(suite: Omit<JunitSuite, "seconds">): void {
    const nowMs = performance.now();
    this.#suites.push({ ...suite, seconds: (nowMs - this.#sinceMs) / 1_000 });
    this.#sinceMs = nowMs;
  }

  /** Call it after the last verdict. */
  write(): void {
    const open = { name: "adrift", verdict: "unknown", cases: [], seconds: 0, output: unfinished } as const;
    try {
      mkdirSync(dirname(this.#path), { recursive: true });
      writeFileSync(this.#path, junitXml(this.#suites.length === 0 ? [open] : this.#suites));
    } catch (error) {
      throw new UserError(`--junit cannot write ${this.#path} (${messageOf(error)}). Give another file.`);
    }
  }
}
