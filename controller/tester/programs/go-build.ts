/** Builds a program that is given by its Go source, with the scheduler, and with the race detector where this machine has one. */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { removePath } from "../../base/file-system.ts";
import { unwritable } from "../../base/named-files.ts";
import { UserError } from "../../base/shell.ts";
import { type OverlayJob, overlayArguments } from "./go-overlay.ts";
import { executableEnding, findGo, type GoTool } from "./go-tool.ts";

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

/** How to build. */
export type GoOptions = {
  /** Boards run the program without the race detector. Those of a rack are Raspberry Pis, unless `GOARCH` says otherwise. */
  readonly boards?: "on this machine" | "of a rack";
  /** Whether the source comes from someone else. The build then downloads nothing, and compiles no C, which could include any file. */
  readonly isForeign?: boolean;
};

/** An executable, and the variables that it needs. */
export type GoProgram = { readonly file: string; readonly environment: NodeJS.ProcessEnv };

/** The variables with which Go builds the source of someone else. */
export const foreignSettings = { GOFLAGS: "", GOPROXY: "off", GOWORK: "off" };

/** Beside the source. Go and the labs ignore a folder whose name begins with a dot. */
const buildFolderName = ".adrift-go";
/** `-race` also turns on the checks of unsafe pointers, which only cost time here. */
const raceFlags = ["-race", "-gcflags=all=-d=checkptr=0"];
const outputLinesMax = 12;

/**
 * @param sources Absolute paths in one folder. A single one stands for its whole package.
 * @throws {BuildFailure} @throws {MissingGo}
 */
export function buildGo(sources: readonly string[], { boards, isForeign = false }: GoOptions = {}): GoProgram {
  const [first = ""] = sources;
  const folder = dirname(first);
  const files = sources.length > 1 ? sources : goFilesIn(folder);
  const go = findGo(folder, files, isForeign ? foreignSettings : {});
  const inputs = go.module !== null && sources.length === 1 ? ["."] : files.map((path) => `./${basename(path)}`);
  const buildFolder = join(folder, buildFolderName);
  try {
    mkdirSync(buildFolder, { recursive: true });
    writeFileSync(join(buildFolder, ".gitignore"), "*\n");
  } catch (error) {
    throw unwritable(buildFolder, error);
  }

  const withC = { CGO_ENABLED: "1", CC: go.compiler };
  const mayDetect = boards === undefined && !(isForeign && usesC(go, inputs));
  const detectsRaces = mayDetect && hasRaceDetector(go, withC, buildFolder);
  const target = boards === "of a rack" ? { GOOS: "linux", GOARCH: process.env["GOARCH"] ?? "arm64" } : null;
  const variables = detectsRaces ? withC : { ...target, ...((isForeign || target !== null) && { CGO_ENABLED: "0" }) };
  const name = `${basename(first, ".go")}${detectsRaces ? "-race" : ""}`;
  const file = join(buildFolder, target === null ? name + executableEnding() : `${name}-${target.GOARCH}`);
  const flags = [...(detectsRaces ? raceFlags : []), "-buildvcs=false", "-ldflags=-w"];
  // Boards keep real time, in which the scheduler does nothing.
  const hasScheduler = boards === undefined && buildWithScheduler({ go, inputs, flags, variables, buildFolder }, file);
  if (!hasScheduler) {
    const { isOk, lines } = go.run(["build", ...flags, "-o", file, ...inputs], { variables });
    if (!isOk) throw new BuildFailure(basename(first), compilerLines(lines));
  }
  // The library uses one processor anyway, so Go need not start threads for more.
  const processors = hasScheduler && { GOMAXPROCS: "1" };
  return { file, environment: { ...processors, ...(detectsRaces && { GORACE: "halt_on_error=1" }) } };
}

/** The files of the package in a folder, without its tests. */
export function goFilesIn(folder: string): readonly string[] {
  const names = readdirSync(folder).filter((name) => /^[^._].*(?<!_test)\.go$/.test(name));
  return names.sort().map((name) => join(folder, name));
}

/** Returns whether that has worked. A program that needs the exact types of Go's locks, for one, compiles only as it is. */
function buildWithScheduler(job: Omit<OverlayJob, "copies">, file: string): boolean {
  const { go, flags, variables, buildFolder } = job;
  const copies = mkdtempSync(join(buildFolder, "sources-"));
  try {
    const inputs = overlayArguments({ ...job, copies });
    return inputs !== null && go.run(["build", ...flags, "-o", file, ...inputs], { variables }).isOk;
  } finally {
    removePath(copies);
  }
}

function usesC(go: GoTool, inputs: readonly string[]): boolean {
  const format = "{{if not .Standard}}{{range .CgoFiles}}{{.}}{{end}}{{end}}";
  const { isOk, lines } = go.run(["list", "-e", "-deps", "-f", format, ...inputs], { variables: { CGO_ENABLED: "1" } });
  return !isOk || lines.join("") !== "";
}

/** The detector needs a C compiler, and an address space that some kernels lack, such as that of Raspberry Pi OS. */
function hasRaceDetector(go: GoTool, variables: NodeJS.ProcessEnv, buildFolder: string): boolean {
  const probe = join(buildFolder, `race-probe${executableEnding()}`);
  writeFileSync(join(buildFolder, "probe.go"), "package main\n\nfunc main() {}\n");
  if (!go.run(["build", ...raceFlags, "-o", probe, "probe.go"], { variables, folder: buildFolder }).isOk) return false;
  return spawnSync(probe, { env: { ...process.env, GORACE: "atexit_sleep_ms=0" }, windowsHide: true }).status === 0;
}

function compilerLines(lines: readonly string[]): readonly string[] {
  const errors = lines.filter((line) => !line.startsWith("# ")).map((line) => line.replace(/^\.[/\\]/, ""));
  const hasTwoPrograms = errors.some((line) => /\b(?:main|Node) redeclared/.test(line));
  const advice =
    "All Go files in the folder are built together. Move the other program, or name each file of this one.";
  return [...errors.slice(0, outputLinesMax), ...(hasTwoPrograms ? [advice] : [])];
}
