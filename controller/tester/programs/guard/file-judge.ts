/** Decides for the kernel's guard whether a call would change one of the user's files. */

import { accessSync, constants, lstatSync, readFileSync, readlinkSync, realpathSync, type Stats } from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import type { FileRules } from "../../../../device/program/protocol/guard.ts";
import { isWithin, orElse } from "../../../base/file-system.ts";
import { pathOf } from "./call-arguments.ts";
import type { HeldCall } from "./seccomp.ts";
import { type FileArgument, fileCalls } from "./system-calls.ts";

const linksMax = 40;
const kernelFile = /^\/(?:dev(?!\/shm\/)|proc|sys)\//;
/** Where compilers, runtimes and package managers keep what they can make again. */
const toolFolder =
  /\/(?:__pycache__|\.npm|_npx|_cacache|corepack|\.pnpm-store|share\/pnpm|\.yarn\/berry|\.cargo|\.rustup|\.m2|\.gradle|\.dotnet|\.nuget|\.bun|go\/(?:pkg|telemetry)|\.?venv\/\.lock|hsperfdata_[^/]+)(?:\/|$)/;

/** The first of the user's files that a call would change; `undefined` if there is none. */
export function findUsersFile(call: HeldCall, rules: FileRules): string | undefined {
  const { files = [], openFlags } = fileCalls[call.name] ?? {};
  const mayCreate = openFlags === undefined || (Number(call.args[openFlags]) & constants.O_CREAT) !== 0;
  for (const argument of files) {
    const { folder, path: given } = pathOf(call, argument);
    // A path such as `/dev/stdout` would lead to this process's own file.
    if (kernelFile.test(given)) continue;
    const whole = given.startsWith("/") ? given : [orElse(() => readlinkSync(folder), "closed"), given].join("/");
    // A descriptor may be that of a pipe.
    if (!whole.startsWith("/")) continue;
    const path = realPathOf(whole, argument.change === "content" || argument.change === "status");
    if (path !== null && !isOfTest(path, rules) && hasEffect(argument.change, path, mayCreate)) return path;
  }
  return undefined;
}

/** Whether a command of Git that only reads is about to refresh its index. It goes on if that fails. */
export function isOptionalLock({ tid }: HeldCall, path: string): boolean {
  const words = orElse(() => readFileSync(`/proc/${tid}/cmdline`, "utf8").split("\0"), []);
  return /\/\.git\/(?:.+\/)?index\.lock$/.test(path) && words.some((word) => /^(?:status|describe|diff)$/.test(word));
}

/** `null` if its folder does not exist, so that the call fails by itself. */
function realPathOf(path: string, followsLink: boolean, links = 0): string | null {
  const folder = orElse(() => realpathSync.native(dirname(path)), null);
  if (folder === null) return null;
  const entry = join(folder, basename(path));
  if (!followsLink || links > linksMax || kernelFile.test(entry)) return entry;
  const target = orElse(() => readlinkSync(entry), null);
  return target === null ? entry : realPathOf(resolve(folder, target), true, links + 1);
}

/** Java, for one, ignores `TMPDIR`. So a program may also use what it has itself put into the system's temporary folders. */
function isOfTest(path: string, { ownFolders, temporaryFolders, sinceMs }: FileRules): boolean {
  if (kernelFile.test(path) || toolFolder.test(path) || ownFolders.some((folder) => isWithin(path, folder)))
    return true;
  return temporaryFolders.some((folder) => {
    const [name = ""] = relative(folder, path).split(sep);
    return name !== "" && isWithin(path, folder) && (statsOf(join(folder, name))?.birthtimeMs ?? sinceMs) >= sinceMs;
  });
}

/** Programs often make sure that a folder exists or that a file does not, and try places that they may not write to. */
function hasEffect(change: FileArgument["change"], path: string, mayCreate: boolean): boolean {
  const stats = statsOf(path);
  switch (change) {
    case "content":
      return stats === undefined ? mayCreate && isWritable(dirname(path)) : stats.isFile() && isWritable(path);
    case "status":
      return stats !== undefined;
    case "removal":
      return stats !== undefined && isWritable(dirname(path));
    case "creation":
      return stats === undefined && isWritable(dirname(path));
    case "replacement":
      return isWritable(dirname(path));
    default:
      return change satisfies never;
  }
}

function statsOf(path: string): Stats | undefined {
  return orElse(() => lstatSync(path), undefined);
}

function isWritable(path: string): boolean {
  return orElse(() => accessSync(path, constants.W_OK) === undefined, false);
}
