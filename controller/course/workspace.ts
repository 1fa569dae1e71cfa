/** A learner's folder for one lab: `my-labs/14-tell-everybody/`. */

import { copyFileSync, existsSync, lstatSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { z } from "zod";
import { plainText } from "../../device/spelling/words.ts";
import { orElse } from "../base/file-system.ts";
import { version as release } from "../base/version.ts";
import { replaceFile } from "../base/whole-file.ts";
import { hasProgram } from "../experiment/programs/program-experiment.ts";
import { goFilesIn } from "../tester/programs/go-build.ts";
import { goVersionMin } from "../tester/programs/go-tool.ts";
import type { Lab } from "./lab.ts";
import { fileIn, readProgram, startFolderOf } from "./lab-programs.ts";
import { realRunsFile } from "./labs/20-the-real-thing/real-servers.ts";
import { bundle, bundleOfLab } from "./script/bundle.ts";
import { isExperiment, secondRunFile } from "./script/experiment-bundle.ts";
import { type Bundle, emptyFile, type Mistake } from "./script/learner.ts";
import type { Desk } from "./session.ts";
import { stampOf } from "./terminal/stamp.ts";
import { CodeFile, readText } from "./work/code-file.ts";
import { filesOf, followProgram } from "./work/continued-work.ts";
import { withLinksFrom } from "./work/page-links.ts";
import { checksumOf, hasPassedWith, noProgress, type Progress, type Subject } from "./work/progress.ts";
import { isEarlierStart } from "./work/starting-code.ts";
import { supplyFile } from "./work/supplied-file.ts";

export { labsFolderName } from "./own-files.ts";

const files = { answers: "answers.yaml", command: "command.json", progress: ".progress.json" } as const;
const commandSchema = z.array(z.string()).min(1);

/** The learner's folder of a lab. */
export class Workspace implements Desk {
  readonly path: string;
  readonly #lab: Lab;

  constructor(lab: Lab, path: string) {
    this.#lab = lab;
    this.path = path;
  }

  /** Whether the learner has started the lab. */
  get exists(): boolean {
    return existsSync(this.path);
  }

  /** Copies the starting point. Files that the learner has changed stay as they are. */
  prepare(): void {
    const { path } = this.#lab;
    mkdirSync(this.path, { recursive: true });
    this.followEarlier();
    const continued = this.#earlier && filesOf(this.#earlier.path, []);
    for (const file of this.#startingFiles) copyIfMissing(continued?.get(basename(file)) ?? file, this.path);
    const pages = readdirSync(path).filter((name) => name.endsWith(".md"));
    for (const page of pages)
      supplyFile(join(this.path, page), withLinksFrom(this.path, readProgram(this.#lab, page), this.#lab));
    if (!existsSync(join(this.path, files.answers))) this.predict(null);
    supplyFile(join(this.path, "..", "tsconfig.json"), editorSettings(dirname(this.path)));
  }

  /** Whether the learner's command is the lab's file in Go, which Adrift builds. */
  get isInGo(): boolean {
    return this.command?.[0] === fileIn("go", this.#lab);
  }

  /** The folder of the Go source that the learner's command names; `null` for any other command. */
  get goFolder(): string | null {
    const [first = ""] = this.command ?? [];
    const path = resolve(this.path, first);
    return first.endsWith(".go") && existsSync(path) ? dirname(path) : null;
  }

  /**
   * Copies the starting point in Go, if the learner has chosen that. All Go files of a folder are one program, so a learner who
   * has written one without this library gets none.
   */
  prepareGo(): void {
    if (!this.isInGo) return;
    const [file, library] = [fileIn("go", this.#lab), this.#goLibrary];
    const names = goFilesIn(this.path).map((path) => basename(path));
    if (names.length > 0 && !names.includes(basename(library))) return;
    copyIfMissing(library, this.path);
    if (!existsSync(join(this.path, "go.mod")))
      replaceFile(join(this.path, "go.mod"), `module raft\n\ngo ${goVersionMin}\n`);
    const continued = this.#earlier && filesOf(this.#earlier.path, []).get(file);
    copyIfMissing(continued ?? join(startFolderOf(this.#lab), file), this.path);
  }

  /** In a lab that continues another: copies the learner's program and command, until the learner changes the copy. */
  followEarlier(): boolean {
    const earlier = this.#earlier;
    if (earlier === null || !this.exists || this.progress.isPassed) return false;
    if (!followProgram(earlier.path, this.path, this.#startingFiles)) return false;
    this.command ??= earlier.command?.map((word) => word.replace(basename(earlier.path), this.#lab.name)) ?? null;
    return true;
  }

  /** The code with which the learner starts, or starts again. */
  get start(): string {
    return this.#earlier?.source ?? this.codeFile().start;
  }

  /** Whether `source` is starting code, of this release or an earlier one. */
  isStart(source: string): boolean {
    return [this.start, this.codeFile().start].includes(source) || isEarlierStart(this.#lab, source);
  }

  /** Whether this is an unchanged copy of one of the lab's starting files, of which there is one for each language. */
  isStartingFile(name: string, source: string): boolean {
    return readdirSync(startFolderOf(this.#lab)).includes(name) && source === this.codeFile(name).start;
  }

  /** The note for a learner who has not passed the lab that this one continues; otherwise `undefined`. */
  get earlyNote(): string | undefined {
    return this.#earlier?.isPassed || this.isPassed ? undefined : this.#lab.continues?.note;
  }

  /** The prediction in `answers.yaml`, or `null`. */
  get prediction(): string | null {
    // Not parsed as YAML, so that `prediction:b` and `prediction: b) because …` count too.
    const text = plainText(readText(join(this.path, files.answers)) ?? "").toLowerCase();
    const [, choice = ""] = /^[ \t]*["']?prediction["']? *:\s*["'([]?([a-z])\b/m.exec(text) ?? [];
    return choice in this.#lab.question.choices ? choice : null;
  }

  /** Stores a prediction. */
  predict(choice: string | null): void {
    const choices = Object.entries(this.#lab.question.choices).map(([key, text]) => `#   ${key}: ${text}\n`);
    const question = this.#lab.question.text.trimEnd().replaceAll(/^/gm, "# ").replaceAll(/ +$/gm, "");
    const text = `${question}\n#\n${choices.join("")}prediction: ${choice ?? ""}\n`;
    replaceFile(join(this.path, files.answers), text.replace(": \n", ":\n"));
  }

  /** The command that starts a node, to be run in this folder; `null` if the program is the lab's own file. */
  get command(): readonly string[] | null {
    if (this.#lab.anyLanguage === undefined) return null;
    return orElse(() => commandSchema.parse(this.#readJson(files.command)), null);
  }

  set command(words: readonly string[] | null) {
    if (words === null) rmSync(join(this.path, files.command), { force: true });
    else this.store(files.command, words);
  }

  /** The learner's code, or `null` if the file is missing. */
  get source(): string | null {
    return readText(join(this.path, this.#lab.file));
  }

  /** One of the lab's starting files, with its versions. */
  codeFile(name = this.#lab.file): CodeFile {
    return new CodeFile(this.path, name, readProgram(this.#lab, `start/${name}`));
  }

  /** The file that the learner changes in a terminal: the starting file that the command names, or the lab's own. */
  get editedFile(): CodeFile {
    const named = this.command?.map((word) => basename(word));
    return this.codeFile(readdirSync(startFolderOf(this.#lab)).find((name) => named?.includes(name)));
  }

  /** The files from which the page's server reads the learner's work. */
  get sharedPaths(): readonly string[] {
    const { path, latestPath } = this.codeFile();
    return [path, latestPath, ...Object.values(files).map((name) => join(this.path, name))];
  }

  async bundle(): Promise<Bundle | Mistake> {
    const { source } = this;
    const { file } = this.#lab;
    if (source === null) {
      const problem = `${file} is missing. Save it again, or start the lab again to get the first version.`;
      return { problem, place: null };
    }
    if (source.trim() === "") return emptyFile(file);
    if (isExperiment(file) && hasProgram(source) !== this.hasAdapters) {
      const problem = this.hasAdapters
        ? 'must be valid YAML with "program: [python3, sentinel.py]"'
        : 'must have no "program"';
      return { problem: `In this lab, ${file} ${problem}.`, place: null };
    }
    return await bundle(this.path, file);
  }

  bundleExample(): Promise<Bundle | Mistake> {
    return bundleOfLab(this.#lab, this.#lab.question.run.program);
  }

  /** Changes with the files of the learner's program. Used to detect saves. */
  get version(): string {
    if (!this.exists) return "";
    if (this.command !== null) return stampOf(this.path);
    const names = readdirSync(this.path).filter(
      (name) => /\.[jt]sx?$/.test(name) || [this.#lab.file, secondRunFile, realRunsFile].includes(name),
    );
    return names.map((name) => `${name}\n${readText(join(this.path, name))}`).join("\n");
  }

  /** The text of a line such as `tell.ts:12`, or `null`. */
  lineAt(place: string): string | null {
    const [file = "", line = ""] = place.split(":");
    return readText(join(this.path, file))?.split("\n")[Number(line) - 1]?.trim() ?? null;
  }

  /** Whether the program has passed as it is now. */
  get isPassed(): boolean {
    return hasPassedWith(this.source, this.progress);
  }

  identify(source: string | null, programFiles: readonly string[]): Subject {
    const names = [...programFiles, ...(this.command === null ? [] : [files.command])];
    const others = names.filter((name) => name !== this.#lab.file).map((name) => [name, this.#checksumOf(name)]);
    return { code: checksumOf(source), ...(others.length > 0 && { otherFiles: Object.fromEntries(others) }), release };
  }

  /** Its `code` is `null` if a part of the program other than the lab's file has changed. */
  get progress(): Progress {
    const stored = orElse(() => this.#readJson(files.progress) as Progress, null);
    if (stored === null) return noProgress;
    if (stored.code === undefined) {
      const { release: _release, ...subject } = this.identify(this.codeFile().latest?.source ?? this.source, []);
      return { ...stored, ...subject };
    }
    const { otherFiles = {} } = stored;
    const isSame = Object.entries(otherFiles).every(([name, checksum]) => this.#checksumOf(name) === checksum);
    return isSame && files.command in otherFiles === (this.command !== null) ? stored : { ...stored, code: null };
  }

  set progress(progress: Progress) {
    if (this.exists) this.store(files.progress, progress);
  }

  /** A verdict of 0.7.0 or earlier is about the code that Adrift saw last. Call this before Adrift sees other code. */
  upgradeProgress(): void {
    const { isPassed, code } = orElse(() => this.#readJson(files.progress) as Progress, noProgress);
    if (isPassed && code === undefined) this.store(files.progress, this.progress);
  }

  /** Writes a file of JSON into the folder, such as the runs on a real bench that the judge compares with simulated ones. */
  store(name: string, content: object): void {
    replaceFile(join(this.path, name), `${JSON.stringify(content)}\n`);
  }

  /** Whether the lab runs real servers. */
  get hasAdapters(): boolean {
    return this.#lab.adapters !== undefined;
  }

  /**
   * Copies a model answer beside the learner's code. Returns its path, relative to `folder`.
   *
   * @param from The lab's folder with that answer.
   */
  showAnswer(folder: string, from = "answer"): string {
    const path = join(this.path, "answer");
    const all = readdirSync(join(this.#lab.path, "answer")).map((name) => basename(name, ".patch"));
    const names = all.filter((name) => this.isInGo || !name.endsWith(".go"));
    mkdirSync(path, { recursive: true });
    if (this.isInGo) copyIfMissing(this.#goLibrary, path);
    for (const name of names) supplyFile(join(path, name), readProgram(this.#lab, `${from}/${name}`));
    for (const file of this.#libraries) copyIfMissing(file, path);
    return relative(folder, join(path, names.find((name) => this.command?.includes(name)) ?? this.#lab.file));
  }

  /** The folder of the lab that this one continues, which has the same kind of files. */
  get #earlier(): Workspace | null {
    const { continues } = this.#lab;
    return continues === undefined ? null : new Workspace(this.#lab, join(this.path, "..", continues.lab));
  }

  get #startingFiles(): readonly string[] {
    const folder = startFolderOf(this.#lab);
    const entries = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isFile());
    const names = entries.map(({ name }) => name).filter((name) => !name.endsWith(".go"));
    return [...names.map((name) => join(folder, name)), ...this.#libraries];
  }

  get #goLibrary(): string {
    return join(this.#lab.path, this.#lab.anyLanguage?.goLibrary ?? "");
  }

  get #libraries(): readonly string[] {
    const { path, anyLanguage, adapters = [] } = this.#lab;
    return (anyLanguage === undefined ? adapters : [anyLanguage.library]).map((file) => join(path, file));
  }

  #checksumOf(name: string): number {
    return checksumOf(orElse(() => readText(join(this.path, name)), null));
  }

  /** Throws if the file is missing or malformed. */
  #readJson(name: string): unknown {
    return JSON.parse(readText(join(this.path, name)) ?? "");
  }
}

function copyIfMissing(file: string, folder: string): void {
  const copy = join(folder, basename(file));
  if (lstatSync(copy, { throwIfNoEntry: false }) === undefined) copyFileSync(file, copy);
}

/** Lets editors find the types that labs import, which are in this checkout or in the installed package. */
export function editorSettings(folder: string): string {
  const ending = import.meta.url.endsWith(".ts") ? "ts" : "d.ts";
  const pathOf = (module: string) => {
    const path = relative(folder, fileURLToPath(new URL(`${module}.${ending}`, import.meta.url)));
    // The path is absolute if it is on another drive of Windows.
    return path.replaceAll("\\", "/").replace(/^(?![./]|\w:)/, "./");
  };
  const types = pathOf("./types");
  const compilerOptions = {
    target: "ES2023",
    module: "ESNext",
    moduleResolution: "bundler",
    allowImportingTsExtensions: true,
    strict: true,
    noEmit: true,
    types: [],
    rootDir: /^(?:\.\.\/)*/.exec(types)?.[0] || ".",
    paths: { "adrift-raft/labs": [types], "adrift-raft/node": [pathOf("../../device/node/index")] },
  };
  return `${JSON.stringify({ compilerOptions }, null, 2)}\n`;
}
