/** The archive with Node for the boards, as nodejs.org packs it. Checked before it is put on cards. */

import { readFile, stat } from "node:fs/promises";
import { messageOf } from "../../../../device/errors.ts";
import { UserError } from "../../../base/shell.ts";
import { runTool, ToolError } from "./tools.ts";

/** An archive with Node for Linux. */
export type NodeArchive = { readonly packing: "xz" | "gz"; readonly content: Uint8Array };

/** The oldest Node that a board's program runs on. */
const oldest = { major: 20, minor: 19 };
const archiveMebibytesMax = 128;

/** Reads the archive. @throws {UserError} if it is missing, cut off, or something else. `name` is for messages. */
export async function readNodeArchive(path: string, name: string, wanted = "linux-arm64"): Promise<NodeArchive> {
  const whatToTake = `Take node-v26.…-${wanted}.tar.xz from https://nodejs.org/dist/latest-v26.x/.`;
  const content = await readWithinLimit(path).catch((error: unknown) => {
    throw new UserError(`${name} cannot be read: ${messageOf(error)}. ${whatToTake}`);
  });
  const packing = content[0] === 0xfd ? "xz" : content[0] === 0x1f ? "gz" : null;
  if (packing === null) throw new UserError(`${name} is no Node for a Raspberry Pi. ${whatToTake}`);
  const listing = await runTool(["tar", packing === "xz" ? "-tJf" : "-tzf", path]).catch((error: unknown) => {
    if (!(error instanceof ToolError)) throw error;
    throw new UserError(`${name} is cut off or damaged (${error.message}). Download it again.`);
  });
  const [, major, minor, platform] = /^(?:\.\/)?node-v(\d+)\.(\d+)\.\d+-([^/]+)\//.exec(listing) ?? [];
  if (platform === undefined) throw new UserError(`${name} holds no Node. ${whatToTake}`);
  const version = `${major}.${minor}`;
  if (platform !== wanted) {
    throw new UserError(`${name} is Node ${version} for ${platform}, but boards need ${wanted}. ${whatToTake}`);
  }
  if (!isNewEnough(version)) {
    throw new UserError(`${name} is Node ${version}: too old for a board, which needs 20.19. ${whatToTake}`);
  }
  return { packing, content };
}

/** Whether a board's program runs on this version of Node, such as `v22.1.0` or `22.1`. */
export function isNewEnough(version: string): boolean {
  const [major = 0, minor = 0] = version.replace(/^v/, "").split(".").map(Number);
  return major > oldest.major || (major === oldest.major && minor >= oldest.minor);
}

async function readWithinLimit(path: string): Promise<Uint8Array> {
  const stats = await stat(path);
  if (stats.isFile() && stats.size <= archiveMebibytesMax << 20) return readFile(path);
  throw new Error(`it is not a regular file of at most ${archiveMebibytesMax} MiB`);
}
