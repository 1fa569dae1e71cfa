/** Recognizes the failures that the grading machine has caused. They say nothing about the learner's work. */

import { existsSync, statfsSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, isAbsolute, join, resolve } from "node:path";
import { platform } from "../../../device/board/platform.ts";
import { messageOf } from "../../../device/errors.ts";
import { orElse, readBytes } from "../../base/file-system.ts";
import type { ProgramFailure } from "../../tester/programs/failures.ts";
import { inside } from "../judge/confinement.ts";
import { readText } from "../work/code-file.ts";

/** A lab without a verdict. `cause` states what went wrong, and what to do before grading again. */
export type NotGraded = { readonly cause: string };

/** The cause if temporary files cannot be written. */
export const fullDisk = `The disk of ${tmpdir()} is full. Free some space, or set TMPDIR to a folder on another disk.`;

const noSpace = /ENOSPC|EDQUOT|no space left on device|disk quota exceeded/i;
/** File systems reject writes shortly before their last block is used. */
const freeBytesMin = 64 << 10;
/** That of a shell whose command has got `SIGKILL`. */
const killedStatus = 137;

/** How shells, `env` and `make` name a program that they cannot start. */
const launchErrors = [
  /: (?:line )?\d+: (?:exec: )?([^:]+): (?:(?:command )?not found|cannot execute|Exec format error|Permission denied)/,
  /: line \d+: (.*\/bin\/[^:]+): No such file or directory/,
  /: ([^:]+): bad interpreter/,
  /^(?:\S*\/)?(?:env|make): ['‘]?([^:'’]+)['’]?: (?:No such file or directory|Permission denied)/,
];

/** Errors of the sandbox's tools, of the dynamic linker, and of launchers that lack their runtime. */
const systemErrors = [
  /^(?:mount|unshare|setpriv|prlimit): /,
  /error while loading shared libraries|version `\w+_[\d.]+' not found/,
  /UnsupportedClassVersionError|Unable to locate a Java Runtime/,
];

const missingPackage = /(?:No module named|Cannot find (?:module|package)|cannot load such file --) '?(@?[\w-]+)/;
const manifests = ["requirements.txt", "pyproject.toml", "package.json", "Gemfile"];

/** The result of a lab during which the grader itself threw. */
export function notGradedAfter(error: unknown): NotGraded {
  const message = messageOf(error);
  return { cause: noSpace.test(message) ? fullDisk : `The grader failed: ${message.split("\n")[0]}` };
}

/** Whether the disk of a folder has run out of blocks or inodes. Some file systems report a total of 0 for either. */
export function isDiskFull(folder: string): boolean {
  const disk = orElse(() => statfsSync(folder), null);
  if (disk === null) return false;
  return (disk.blocks > 0 && disk.bavail * disk.bsize < freeBytesMin) || (disk.files > 0 && disk.ffree === 0);
}

/** Why this machine ended the program that `name` starts in `folder`; `null` if nothing points to the machine. */
export function machineFaultIn(failure: ProgramFailure, name: string, folder: string): string | null {
  const { message, lastErrors, ending } = failure;
  if (ending?.kind === "unstarted") return (ending.code === "ENOENT" && whyUnavailable(name, folder)) || message;
  if (ending?.kind !== "exited") return null;
  if (ending.signal === "SIGKILL" || ending.status === killedStatus)
    return "The program was killed from outside. Is this machine out of memory?";
  return lastErrors.map((line) => faultInLine(line, folder)).find((cause) => cause !== null) ?? null;
}

/** Explains a program that could not be started; `null` if the learner should have handed it in as an executable. */
export function whyUnavailable(name: string, folder: string): string | null {
  const own = name.replace(`${inside}/`, "./").replace(folder, ".");
  const path = resolve(folder, own);
  if (!isAbsolute(own) && existsSync(path)) return own.includes("/") ? whyNotExecutable(path) : null;
  const isCommand = !/[/\\]|\.(?!exe$)[a-z]+$/i.test(own);
  // Archives are unpacked without virtual environments and packages.
  const isInstalled = /^\/(?:.*\/)?(?:bin|shims)\/|^[a-z]:\\.*\.exe$|(?:venv|node_modules)[/\\]/i.test(own);
  return isCommand || isInstalled ? missingProgram(own) : null;
}

function faultInLine(line: string, folder: string): string | null {
  if (noSpace.test(line)) return fullDisk;
  if (systemErrors.some((pattern) => pattern.test(line))) return `This machine cannot run the program: ${line}`;
  const [program] = launchErrors.flatMap((pattern) => pattern.exec(line)?.[1] ?? []);
  if (program !== undefined) return whyUnavailable(program, folder);
  // Only a manifest distinguishes a package from a file that was not handed in.
  const name = missingPackage.exec(line)?.[1];
  if (name === undefined) return null;
  const manifest = manifests.find((file) =>
    new RegExp(`(?<![\\w-])${name}(?![\\w.-])`, "i").test(readText(join(folder, file)) ?? ""),
  );
  return manifest === undefined ? null : `The package ${name} from ${manifest} is missing. Install it for all users.`;
}

function whyNotExecutable(path: string): string | null {
  const stats = statSync(path);
  if (!stats.isFile() || (stats.mode & 0o100) === 0) return null;
  const interpreter = /^#!\s*(\S+)/.exec(readBytes(path, 0, 256).toString())?.[1];
  if (interpreter !== undefined && !/\/(?:env|sh|bash)$/.test(interpreter)) return missingProgram(interpreter);
  return `This machine cannot execute ${basename(path)}. Was it made for another system, or is ${tmpdir()} mounted with noexec?`;
}

function missingProgram(name: string): string {
  const path = isAbsolute(name) ? name : platform.findProgram(name);
  return path !== null && existsSync(path)
    ? `The program needs ${path}, which the sandbox cannot access. Install it under /usr, for all users.`
    : `The program needs ${name}, which this machine lacks. Install it.`;
}
