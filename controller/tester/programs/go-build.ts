/** Builds a program that is given by its Go source, with the race detector where this machine has one. */

import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { platform } from "../../../device/board/platform.ts";
import { unwritable } from "../../base/named-files.ts";
import { UserError } from "../../base/shell.ts";

/** The source is wrong. `output` has the compiler's lines, and `place` is the first line that they name. */
export class BuildFailure extends UserError {
  readonly output: readonly string[];
  readonly place: string | null;

  constructor(name: string, output: readonly string[]) {
    super(`${name} does not compile:\n${output.join("\n")}`);
    this.output = output;
    this.place = /^[^\s:]+\.go:\d+/m.exec(output.join("\n"))?.[0] ?? null;
  }
}

/** Go is missing, or too old for the program. */
export class MissingGo extends UserError {}

/** How to build. */
export type GoOptions = {
  /** Boards run the program without the race detector. Those of a rack are Raspberry Pis, unless `GOARCH` says otherwise. */
  readonly boards?: "on this machine" | "of a rack";
  /** Whether the source comes from someone else. The build then downloads nothing, and compiles no C, which could include any file. */
  readonly isForeign?: boolean;
};

/** An executable, and the variables that it needs. */
export type GoProgram = { readonly file: string; readonly environment: NodeJS.ProcessEnv };

/** The release with `testing/synctest`. */
export const goVersionMin = "1.25";

/** Beside the source. Go and the labs ignore a folder whose name begins with a dot. */
const buildFolderName = ".adrift-go";
/** `-race` also turns on the checks of unsafe pointers, which only cost time here. */
const raceFlags = ["-race", "-gcflags=all=-d=checkptr=0"];
const buildMsMax = 600_000;
const outputLinesMax = 12;
const install = `Install Go ${goVersionMin} or later from https://go.dev/dl.`;

/**
 * @param sources Absolute paths in one folder. A single one stands for its whole package.
 * @throws {BuildFailure} @throws {MissingGo}
 */
export function buildGo(sources: readonly string[], { boards, isForeign = false }: GoOptions = {}): GoProgram {
  const [first = ""] = sources;
  const folder = dirname(first);
  const files = sources.length > 1 ? sources : goFilesIn(folder);
  const isolation = isForeign ? { GOFLAGS: "", GOPROXY: "off", GOWORK: "off" } : {};
  const go: RunGo = (args, variables, cwd = folder) => runGo(args, { ...isolation, ...variables }, cwd);
  const { isModule, compiler } = inspectGo(go, files);
  const inputs = isModule && sources.length === 1 ? ["."] : files.map((path) => `./${basename(path)}`);
  const buildFolder = join(folder, buildFolderName);
  try {
    mkdirSync(buildFolder, { recursive: true });
    writeFileSync(join(buildFolder, ".gitignore"), "*\n");
  } catch (error) {
    throw unwritable(buildFolder, error);
  }

  const withC = { CGO_ENABLED: "1", CC: compiler };
  const mayDetect = boards === undefined && !(isForeign && usesC(go, inputs));
  const detectsRaces = mayDetect && hasRaceDetector(go, withC, buildFolder);
  const target = boards === "of a rack" ? { GOOS: "linux", GOARCH: process.env["GOARCH"] ?? "arm64" } : null;
  const variables = detectsRaces ? withC : { ...target, ...((isForeign || target !== null) && { CGO_ENABLED: "0" }) };
  const name = `${basename(first, ".go")}${detectsRaces ? "-race" : ""}`;
  const file = join(buildFolder, target === null ? name + executableEnding() : `${name}-${target.GOARCH}`);
  const flags = [...(detectsRaces ? raceFlags : []), "-buildvcs=false", "-ldflags=-w"];
  const { isOk, lines } = go(["build", ...flags, "-o", file, ...inputs], variables);
  if (!isOk) throw new BuildFailure(basename(first), compilerLines(lines));
  return { file, environment: detectsRaces ? { GORACE: "halt_on_error=1" } : {} };
}

/** The files of the package in a folder, without its tests. */
export function goFilesIn(folder: string): readonly string[] {
  const names = readdirSync(folder).filter((name) => /^[^._].*(?<!_test)\.go$/.test(name));
  return names.sort().map((name) => join(folder, name));
}

type GoResult = { readonly isOk: boolean; readonly lines: readonly string[] };
type RunGo = (args: readonly string[], variables?: NodeJS.ProcessEnv, folder?: string) => GoResult;

function runGo(args: readonly string[], variables: NodeJS.ProcessEnv, cwd: string): GoResult {
  const go = platform.findProgram("go");
  if (go === null) throw new MissingGo(`There is no command go on this machine. ${install}`);
  const options = { cwd, env: { ...process.env, ...variables }, encoding: "utf8", timeout: buildMsMax } as const;
  const { status, stdout, stderr, error } = spawnSync(go, args, { ...options, windowsHide: true });
  const text = status === 0 ? stdout : `${stderr ?? ""}${error?.message ?? ""}`;
  return { isOk: status === 0, lines: text.trimEnd().split(/\r?\n/) };
}

/** Asks in the source's folder, because its `go.mod` may select another release of Go. */
function inspectGo(go: RunGo, files: readonly string[]): { readonly isModule: boolean; readonly compiler: string } {
  const { isOk, lines } = go(["env", "GOVERSION", "GOMOD", "CC"]);
  if (!isOk) throw new MissingGo(`Go cannot work in this folder: ${lines.join(" ")}\nIs it too old? ${install}`);
  const [version = "", module = "", compiler = ""] = lines;
  const isOld = /^go1\./.test(version) && version.localeCompare(`go${goVersionMin}`, "en", { numeric: true }) < 0;
  const needy = isOld ? files.find((path) => readFileSync(path, "utf8").includes('"testing/synctest"')) : undefined;
  if (needy !== undefined)
    throw new MissingGo(`${basename(needy)} needs a newer Go, but this machine has ${version.slice(2)}. ${install}`);
  // Some distributions of Go name a C compiler that they do not bring.
  const found = [compiler, "gcc", "clang"].find((name) => platform.findProgram(basename(name)) !== null);
  return { isModule: module.endsWith("go.mod"), compiler: found ?? compiler };
}

function usesC(go: RunGo, inputs: readonly string[]): boolean {
  const format = "{{if not .Standard}}{{range .CgoFiles}}{{.}}{{end}}{{end}}";
  const { isOk, lines } = go(["list", "-e", "-deps", "-f", format, ...inputs], { CGO_ENABLED: "1" });
  return !isOk || lines.join("") !== "";
}

/** The detector needs a C compiler, and an address space that some kernels lack, such as that of Raspberry Pi OS. */
function hasRaceDetector(go: RunGo, variables: NodeJS.ProcessEnv, buildFolder: string): boolean {
  const probe = join(buildFolder, `race-probe${executableEnding()}`);
  writeFileSync(join(buildFolder, "probe.go"), "package main\n\nfunc main() {}\n");
  if (!go(["build", ...raceFlags, "-o", probe, "probe.go"], variables, buildFolder).isOk) return false;
  return spawnSync(probe, { env: { ...process.env, GORACE: "atexit_sleep_ms=0" }, windowsHide: true }).status === 0;
}

function executableEnding(): string {
  return platform.hasProgramEnding("go.exe") ? ".exe" : "";
}

function compilerLines(lines: readonly string[]): readonly string[] {
  const errors = lines.filter((line) => !line.startsWith("# ")).map((line) => line.replace(/^\.[/\\]/, ""));
  const hasTwoPrograms = errors.some((line) => /\b(?:main|Node) redeclared/.test(line));
  const advice =
    "All Go files in the folder are built together. Move the other program, or name each file of this one.";
  return [...errors.slice(0, outputLinesMax), ...(hasTwoPrograms ? [advice] : [])];
}
