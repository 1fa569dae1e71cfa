/** Builds a node from a Raft in the layout of MIT's 6.824 and 6.5840, in a folder of Adrift's own. */

import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { namesIn, orElse, removePath } from "../../../base/file-system.ts";
import { unwritable } from "../../../base/named-files.ts";
import { UserError } from "../../../base/shell.ts";
import type { ProgramCommand } from "../command.ts";
import { BuildFailure, buildGo, type GoProgram, goFilesIn } from "../go-build.ts";
import {
  collectSources,
  goFolder,
  hasCourseRaft,
  type RaftSources,
  suppliedPackages,
  whyNoSnapshots,
} from "./sources.ts";

/** How long the build folder of another Raft is kept. */
const unusedMsMax = 7 * 86_400_000;

/** With which the node refuses a Raft. The Raft's own `log.Fatal` gives 1. */
const refusedStatus = 64;

/** The folder of the Raft with which a command begins, which may also name one of its files; `null` if there is none. */
export function courseRaftIn([first]: readonly string[], folder: string): string | null {
  if (first === undefined) return null;
  const path = resolve(folder, first);
  const raftFolder = first.endsWith(".go") ? dirname(path) : path;
  return orElse(() => hasCourseRaft(raftFolder), false) ? raftFolder : null;
}

/**
 * @param fields Words such as `vote=votedFor`, by which the user confirms fields of the Raft.
 * @param folder Where the user is.
 * @throws {UserError} if the Raft does not compile, or lacks those fields or the course's interface
 */
export function buildCourseRaft(raftFolder: string, fields: readonly string[], folder: string): ProgramCommand {
  const sources = collectSources(raftFolder);
  const buildFolder = buildFolderFor(raftFolder);
  try {
    synchronize(buildFolder, new Map([...sources.files, ...ownFiles()]));
    removeUnusedBeside(buildFolder);
  } catch (error) {
    throw unwritable(buildFolder, error);
  }
  const program = build(buildFolder, sources, folder);
  const command = {
    file: program.file,
    args: fields,
    // A Raft may write its logs into the current folder.
    folder: join(buildFolder, "raft"),
    environment: { ...process.env, ...program.environment, ADRIFT_COND_INSTALL: sources.usesCondInstall ? "1" : "" },
    courseRaft: { whyNoSnapshots: whyNoSnapshots(sources) },
  };
  checkInterface(command);
  return command;
}

/** The command for a stage. In `snapshot`, the service on top of a course's Raft takes snapshots. */
export function commandInStage(command: ProgramCommand, stage: string | undefined): ProgramCommand {
  if (command.courseRaft === undefined || stage !== "snapshot") return command;
  return { ...command, environment: { ...command.environment, ADRIFT_SNAPSHOTS: "1" } };
}

/** The same for each build of a Raft, because Go's cache depends on paths. */
function buildFolderFor(raftFolder: string): string {
  const cache = process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache");
  return join(cache, "adrift", "rafts", createHash("sha256").update(raftFolder).digest("hex").slice(0, 16));
}

function removeUnusedBeside(buildFolder: string): void {
  const now = new Date();
  utimesSync(buildFolder, now, now);
  for (const name of namesIn(dirname(buildFolder))) {
    const other = join(dirname(buildFolder), name);
    if (now.getTime() - orElse(() => statSync(other).mtimeMs, Infinity) > unusedMsMax) removePath(other);
  }
}

function ownFiles(): readonly [string, string][] {
  const main = [join(goFolder, "..", "libraries", "adrift-rpc.go"), ...goFilesIn(goFolder)];
  const supplied = suppliedPackages.flatMap((name) =>
    goFilesIn(join(goFolder, name)).map((path) => [`${name}/${basename(path)}`, path] as const),
  );
  const all = [...main.map((path) => [basename(path), path] as const), ...supplied];
  return all.map(([name, path]) => [name, readFileSync(path, "utf8")]);
}

/** Leaves exactly these Go files in their folders. Another test of the same Raft may be building there. */
function synchronize(buildFolder: string, files: ReadonlyMap<string, string>): void {
  for (const folder of new Set([...files.keys()].map(dirname))) {
    mkdirSync(join(buildFolder, folder), { recursive: true });
    const stale = namesIn(join(buildFolder, folder))
      .map((name) => (folder === "." ? name : `${folder}/${name}`))
      .filter((name) => name.endsWith(".go") && !files.has(name));
    for (const name of stale) removePath(join(buildFolder, name));
  }
  for (const [name, text] of files) {
    const path = join(buildFolder, name);
    if (orElse(() => readFileSync(path, "utf8"), null) === text) continue;
    writeFileSync(`${path}.${process.pid}`, text);
    renameSync(`${path}.${process.pid}`, path);
  }
}

/** The compiler's lines get the user's paths. */
function build(buildFolder: string, { folders }: RaftSources, folder: string): GoProgram {
  try {
    return buildGo([join(buildFolder, "adrift-main.go")]);
  } catch (error) {
    if (!(error instanceof BuildFailure)) throw error;
    const shown = (name: string) => relative(folder, folders.get(name) ?? name) || ".";
    const lines = error.output.map((line) =>
      line.replaceAll(/(?<![\w/\\])(raft|package\d+)[/\\](?=\S+\.go:)/g, (_, name: string) => shown(name) + sep),
    );
    const advice =
      "Adrift replaces the course's tests, persister, labrpc, labgob and tester1, and your changes to them.";
    const mayNeedCourse = lines.some((line) => /\bundefined\b|^adrift-/.test(line));
    throw new BuildFailure(shown("raft"), mayNeedCourse ? [...lines, advice] : lines);
  }
}

function checkInterface({ file, args, folder, environment }: ProgramCommand): void {
  const env = { ...environment, ADRIFT_CHECK: "1", GORACE: "atexit_sleep_ms=0" };
  const { status, stderr } = spawnSync(file, args, { cwd: folder, env, encoding: "utf8", timeout: 60_000 });
  if (status === refusedStatus) throw new UserError(stderr.trim());
}
