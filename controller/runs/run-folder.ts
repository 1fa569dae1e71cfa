/**
 * Writes the folder of a run of any kind, with everything that was observed, so that it can be inspected, checked and repeated.
 *
 * All that is written passes through the run's `Secrets`. The page that is later added to the report is made from these files.
 *
 * Only the folder's name and `run.json` contain wall-clock times: everything else of a simulated run follows from its seed.
 */

import {
  closeSync,
  existsSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { retryWhileBusySync } from "../../device/board/disk/while-busy.mjs";
import { platform } from "../../device/board/platform.ts";
import { errorCode } from "../../device/errors.ts";
import { stringifyExact } from "../../device/node/exact-json.ts";
import type { TextFile } from "../base/built-in.ts";
import { orElse, removePath } from "../base/file-system.ts";
import { replaceFile, unfinishedPath } from "../base/whole-file.ts";
import { ignoreInGit } from "./git-ignore.ts";
import { latestName, runFiles } from "./run-files.ts";
import { placeholders } from "./secrets/placeholder.ts";
import { Secrets } from "./secrets/secrets.ts";
import { hideInYaml } from "./secrets/yaml.ts";

/** What is known when a run begins. */
export type RunBeginning = {
  /** The folder of all runs, created if missing. */
  readonly runs: string;
  readonly name: string;
  readonly startedAt: Date;
  readonly bench?: TextFile | null;
  readonly experiment?: TextFile | null;
  /** Those of a user's program. Adrift's own boards and clients know none. */
  readonly secrets?: Secrets;
};

type RunDescription = { readonly record: object; readonly verdict: object };

/** What is stored when a run has ended. */
export type RunContent = RunDescription & {
  /** Render it from data without secrets: in markup, a secret that is a word cannot be told from a tag. */
  readonly report: string;
  /** Missing for a schedule of the core alone, which has no events either. */
  readonly history?: readonly object[];
  /** Further files by name: a text, or the lines of a file of JSON. */
  readonly others?: Readonly<Record<string, string | readonly object[]>>;
};

/** Writes the folder of a run. */
export class RunFolder {
  readonly path: string;
  readonly #runs: string;
  readonly #events: LineFile;
  readonly #secrets: Secrets;
  /** Missing if the lines are all Adrift's own, which saves time in a long simulation. */
  readonly #secretsOfLines: Secrets | undefined;

  /** Creates the folder. @throws the error of `node:fs` if that fails. */
  constructor({ runs, name, startedAt, bench, experiment, secrets }: RunBeginning) {
    this.#secrets = secrets ?? new Secrets();
    this.#secretsOfLines = secrets;
    this.#runs = runs;
    this.path = createRunFolder(runs, name, startedAt);
    ignoreInGit(this.path);
    if (bench) this.addYaml(runFiles.bench, bench.text);
    if (experiment) this.addYaml(runFiles.experiment, experiment.text);
    this.#events = new WholeLineFile(join(this.path, runFiles.events), secrets);
  }

  /** Adds a bench or an experiment. @throws the error of `node:fs` */
  addYaml(file: string, text: string): void {
    this.#write(file, hideInYaml(text, this.#secrets));
  }

  /** Adds a file that a program has written, or appends to it. @throws the error of `node:fs` */
  addFile(file: string, bytes: Uint8Array, flag: "w" | "a" = "w"): void {
    // Windows allows no colon in a name.
    const name = this.#secrets.hide(file).replaceAll(placeholders, (each) => each.replaceAll(/[:/]/g, "-"));
    mkdirSync(dirname(join(this.path, name)), { recursive: true });
    writeFileSync(join(this.path, name), this.#secrets.hideInFile(bytes), { flag });
  }

  /** Adds an event. Events must be in order of time. */
  addEvent(event: object): void {
    this.#events.add(event);
  }

  /**
   * Starts to write the records of a run in real time. If this process is killed, they remain, with the given verdict;
   * otherwise `addEvent` and `finish` replace them.
   */
  openJournal(description: RunDescription): RunJournal {
    this.#describe(description);
    pointToLatest(this.#runs, this.path);
    return new RunJournal(this.path, this.#secretsOfLines);
  }

  /** Writes the remaining files, and points `latest` to this folder. @throws the error of `node:fs` if that fails */
  finish({ record, verdict, report, history, others = {} }: RunContent): void {
    if (history !== undefined) {
      this.#events.close();
      this.#writeLines(runFiles.history, history);
    }
    for (const [file, content] of Object.entries(others)) {
      if (typeof content === "string") this.#write(file, this.#secrets.hide(content));
      else this.#writeLines(file, content);
    }
    this.#describe({ record, verdict });
    this.#write(runFiles.report, this.#secrets.hide(report, "syntax"));
    pointToLatest(this.#runs, this.path);
  }

  /** Removes the folder of a run that could not begin. A folder with a journal stays. */
  abandon(): void {
    if (!existsSync(join(this.path, runFiles.record))) removePath(this.path);
  }

  /** The record is last, since the labs read the verdict as soon as the record changes. */
  #describe({ record, verdict }: RunDescription): void {
    this.#write(runFiles.verdict, jsonText(this.#secrets.hideIn(verdict)));
    this.#write(runFiles.record, jsonText(this.#secrets.hideIn(record)));
  }

  #writeLines(file: string, lines: readonly object[]): void {
    const whole = new WholeLineFile(join(this.path, file), this.#secretsOfLines);
    for (const line of lines) whole.add(line);
    whole.close();
  }

  #write(file: string, text: string): void {
    replaceFile(join(this.path, file), text);
  }
}

/** If the process is killed, at most this much of the recording is lost. */
const writeEveryMs = 250;

/** Writes the records of a run during the run, several times a second, as far as the disk allows. */
export class RunJournal {
  /** If set, it replaces the stored verdict. Without a flush, since waiting for the disk would stall the run. */
  verdict: object | undefined;
  readonly #history: LineFile;
  readonly #events: LineFile;
  readonly #writing: NodeJS.Timeout;
  readonly #verdictPath: string;
  readonly #secrets: Secrets | undefined;

  constructor(folder: string, secrets?: Secrets) {
    this.#secrets = secrets;
    this.#verdictPath = join(folder, runFiles.verdict);
    this.#history = new LineFile(join(folder, runFiles.history), secrets);
    this.#events = new LineFile(join(folder, runFiles.events), secrets);
    this.#write();
    this.#writing = setInterval(() => this.#write(), writeEveryMs).unref();
  }

  addOperation(event: object): void {
    this.#history.add(event);
  }

  addEvent(event: object): void {
    this.#events.add(event);
  }

  /** For histories with one line for each call. `open` replaces the calls that were open before. */
  addCalls(ended: readonly object[], open: readonly object[]): void {
    for (const call of ended) this.#history.add(call);
    this.#history.setTail(open);
  }

  close(): void {
    clearInterval(this.#writing);
    for (const file of [this.#history, this.#events]) {
      try {
        file.close();
      } catch {
        // The whole record is written at the end of the run, which reports the error.
      }
    }
  }

  #write(): void {
    this.#history.flush();
    this.#events.flush();
    const verdict = this.#secrets?.hideIn(this.verdict) ?? this.verdict;
    orElse(() => verdict && replaceFile(this.#verdictPath, jsonText(verdict), 0o666, false), undefined);
  }
}

/** Creates the folder of a run in the folder of all runs, with a name that does not exist yet. @throws the error of `node:fs` */
function createRunFolder(runs: string, name: string, startedAt: Date): string {
  mkdirSync(runs, { recursive: true });
  const dated = `${startedAt.toISOString().slice(0, 19).replaceAll(":", "-")}-${name}`;
  for (let number = 1; ; number += 1) {
    const path = join(runs, number === 1 ? dated : `${dated}-${number}`);
    try {
      mkdirSync(path);
      return path;
    } catch (error) {
      if (errorCode(error) !== "EEXIST") throw error;
    }
  }
}

/** Points `latest` to this run, with a symbolic link or, where links are not allowed, a file with its name. */
function pointToLatest(runs: string, path: string): void {
  const latest = join(runs, latestName);
  if (!isFreeOrRun(latest)) return;
  // Renaming replaces the old link in one step, also while another command does the same.
  const next = join(path, latestName);
  try {
    const { target, type } = platform.linkToSibling(path);
    symlinkSync(target, next, type);
  } catch {
    writeFileSync(next, `${basename(path)}\n`);
  }
  try {
    renameSync(next, latest);
  } catch {
    // A copy of the runs may have turned the link into a folder. Windows does not replace links to folders either.
    retryWhileBusySync(() => {
      rmSync(latest, { force: true, recursive: true });
      renameSync(next, latest);
    });
  }
}

/** Other tools also keep a `runs/latest`, which must stay. */
function isFreeOrRun(latest: string): boolean {
  const stats = lstatSync(latest, { throwIfNoEntry: false });
  if (stats === undefined) return true;
  if (stats.isDirectory()) return [runFiles.record, runFiles.verdict].every((name) => existsSync(join(latest, name)));
  const name = orElse(() => (stats.isFile() ? readFileSync(latest, "utf8") : basename(readlinkSync(latest))), "");
  return /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d-/.test(name);
}

/**
 * Writes one line of JSON for each item, with a buffer. If that fails, for instance because the disk is full, further lines are ignored, so
 * that a run can continue, and `close` throws the error.
 */
class LineFile {
  #tail = "";
  #bytes = 0;
  readonly #path: string;
  readonly #secrets: Secrets | undefined;
  /** `null` before the first write. */
  #descriptor: number | null = null;
  #pending: string[] = [];
  #pendingLength = 0;
  #failure: { readonly error: unknown } | null = null;

  constructor(path: string, secrets: Secrets | undefined) {
    this.#path = path;
    this.#secrets = secrets;
  }

  /** Sets provisional lines at the end. The next flush overwrites them in one write, so it must be at least as long. */
  setTail(items: readonly object[]): void {
    this.#tail = items.map((item) => `${this.#lineOf(item)}\n`).join("");
  }

  add(item: object): void {
    const line = this.#lineOf(item);
    this.#pending.push(line);
    this.#pendingLength += line.length + 1;
    if (this.#pendingLength > pieceLength) this.flush();
  }

  flush(): void {
    const text = this.#pending.map((line) => `${line}\n`).join("");
    this.#pending = [];
    this.#pendingLength = 0;
    if (this.#failure !== null) return;
    try {
      this.#descriptor ??= openSync(this.#path, "w");
      const data = Buffer.from(text + this.#tail);
      for (let at = 0; at < data.length;) at += writeSync(this.#descriptor, data, at, null, this.#bytes + at);
      this.#bytes += Buffer.byteLength(text);
    } catch (error) {
      this.#failure = { error };
    }
  }

  /** @throws the first error of `node:fs` */
  close(): void {
    this.flush();
    if (this.#descriptor !== null) closeSync(this.#descriptor);
    if (this.#failure !== null) throw this.#failure.error;
  }

  #lineOf(item: object): string {
    return stringifyExact(this.#secrets?.hideIn(item) ?? item);
  }
}

/** Appears when it is closed. Until then, readers find the journal that it replaces. */
class WholeLineFile extends LineFile {
  readonly #path: string;

  constructor(path: string, secrets: Secrets | undefined) {
    super(unfinishedPath(path), secrets);
    this.#path = path;
  }

  override close(): void {
    try {
      super.close();
      retryWhileBusySync(() => renameSync(unfinishedPath(this.#path), this.#path));
    } finally {
      rmSync(unfinishedPath(this.#path), { force: true });
    }
  }
}

const pieceLength = 1 << 20;

/** The text of a run's JSON file. */
export function jsonText(value: object): string {
  return `${stringifyExact(value, 2)}\n`;
}
