/** The command `go`, as it works in a program's folder. */

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { platform } from "../../../device/board/platform.ts";
import { UserError } from "../../base/shell.ts";

/** Go is missing, or too old for the program. */
export class MissingGo extends UserError {}

/** The release with `testing/synctest`. */
export const goVersionMin = "1.25";

const runMsMax = 600_000;
const install = (version = goVersionMin) => `Install Go ${version} or later from https://go.dev/dl.`;

type GoResult = { readonly isOk: boolean; readonly lines: readonly string[] };
type RunOptions = { readonly variables?: NodeJS.ProcessEnv; readonly folder?: string };

/** Go in one folder, whose `go.mod` may select another release. */
export type GoTool = {
  readonly folder: string;
  /** `null` without a `go.mod`. */
  readonly module: { readonly path: string; readonly folder: string } | null;
  readonly moduleCache: string;
  /** The C compiler. */
  readonly compiler: string;
  run(args: readonly string[], options?: RunOptions): GoResult;
};

/**
 * @param files The program's files, which decide whether an old release will do.
 * @param settings Variables for each command.
 * @throws {MissingGo}
 */
export function findGo(folder: string, files: readonly string[], settings: NodeJS.ProcessEnv): GoTool {
  const run: GoTool["run"] = (args, options) =>
    runGo(args, { ...settings, ...options?.variables }, options?.folder ?? folder);
  const question = ["env", "GOVERSION", "GOMOD", "CC", "GOMODCACHE"];
  const selected = run(question);
  // Go fails if it cannot download the release that `go.mod` selects.
  const { isOk, lines } = selected.isOk ? selected : run(question, { variables: { GOTOOLCHAIN: "local" } });
  const [version = "", moduleFile = "", compiler = "", moduleCache = ""] = lines;
  if (isOk) checkRelease(version, moduleFile, files);
  if (!selected.isOk) throw new MissingGo(`Go cannot work in this folder: ${selected.lines.join(" ")}`);
  // Some distributions of Go name a C compiler that they do not bring.
  const found = [compiler, "gcc", "clang"].find((name) => platform.findProgram(basename(name)) !== null);
  return { folder, module: moduleOf(moduleFile), moduleCache, compiler: found ?? compiler, run };
}

/** `.exe` on Windows. */
export function executableEnding(): string {
  return platform.hasProgramEnding("go.exe") ? ".exe" : "";
}

/** @param version Such as `go1.25.3`. */
function checkRelease(version: string, moduleFile: string, files: readonly string[]): void {
  const [, installed] = /^go(1\.[\d.]+)/.exec(version) ?? [];
  if (installed === undefined) return;
  const has = `but this machine has ${installed}`;
  const [, asked] =
    (moduleFile.endsWith("go.mod") && /^\s*go\s+([\d.]+)/m.exec(readFileSync(moduleFile, "utf8"))) || [];
  const needy = files.find((path) => readFileSync(path, "utf8").includes('"testing/synctest"'));
  if (needy !== undefined && isOlder(installed, goVersionMin) && !isOlder(goVersionMin, asked ?? ""))
    throw new MissingGo(`${basename(needy)} needs a newer Go, ${has}. ${install()}`);
  if (asked !== undefined && isOlder(installed, asked))
    throw new MissingGo(
      `go.mod asks for Go ${asked}, ${has}. ${install(asked)} Or lower the line "go ${asked}" there.`,
    );
}

function isOlder(version: string, other: string): boolean {
  return version.localeCompare(other, "en", { numeric: true }) < 0;
}

function moduleOf(file: string): GoTool["module"] {
  if (!file.endsWith("go.mod")) return null;
  const [, path = ""] = /^\s*module\s+"?([^\s"]+)/m.exec(readFileSync(file, "utf8")) ?? [];
  return { path, folder: dirname(file) };
}

function runGo(args: readonly string[], variables: NodeJS.ProcessEnv, cwd: string): GoResult {
  const go = platform.findProgram("go");
  if (go === null) throw new MissingGo(`There is no command go on this machine. ${install()}`);
  const options = { cwd, env: { ...process.env, ...variables }, encoding: "utf8", timeout: runMsMax } as const;
  const { status, stdout, stderr, error } = spawnSync(go, args, { ...options, windowsHide: true });
  const text = status === 0 ? stdout : `${stderr ?? ""}${error?.message ?? ""}`;
  return { isOk: status === 0, lines: text.trimEnd().split(/\r?\n/) };
}
