/** The archive with Node for the boards, as nodejs.org packs it. Checked before any board gets it. */

import { readFile, stat } from "node:fs/promises";
import { messageOf } from "../../../../device/errors.ts";
import { UserError } from "../../../base/shell.ts";
import { runTool, ToolError } from "../cards/tools.ts";

/** An archive with Node for Linux. */
export type NodeArchive = {
  /** As `node --version` prints it, such as `v26.3.1`. */
  readonly version: string;
  readonly packing: "xz" | "gz";
  readonly content: Uint8Array;
};

/** The oldest Node that a board's program runs on. `hardware/image/node.sh` has the same number. */
export const nodeMajor = 26;
/** The platform of all SD cards. */
export const cardPlatform = "linux-arm64";
const archiveMebibytesMax = 128;

/** Reads the archive. @throws {UserError} if it is missing, cut off, or something else. `name` is for messages. */
export async function readNodeArchive(path: string, name: string, wanted: string): Promise<NodeArchive> {
  const whatToTake = `Take node-v${nodeMajor}.…-${wanted}.tar.xz from https://nodejs.org/dist/latest-v${nodeMajor}.x/.`;
  const content = await readWithinLimit(path).catch((error: unknown) => {
    throw new UserError(`${name} cannot be read: ${messageOf(error)}. ${whatToTake}`);
  });
  const packing = content[0] === 0xfd ? "xz" : content[0] === 0x1f ? "gz" : null;
  if (packing === null) throw new UserError(`${name} is no Node for a Raspberry Pi. ${whatToTake}`);
  const listing = await runTool(["tar", packing === "xz" ? "-tJf" : "-tzf", path]).catch((error: unknown) => {
    if (!(error instanceof ToolError)) throw error;
    throw new UserError(`${name} is cut off or damaged (${error.message}). Download it again.`);
  });
  const [, version, platform] = /^node-(v\d+\.\d+\.\d+)-([\w-]+)\/bin\/node$/m.exec(listing) ?? [];
  if (version === undefined) throw new UserError(`${name} holds no Node. ${whatToTake}`);
  if (platform !== wanted) {
    throw new UserError(`${name} is Node ${version} for ${platform}, but boards need ${wanted}. ${whatToTake}`);
  }
  if (!isNewEnough(version)) {
    throw new UserError(`${name} is Node ${version}: too old for a board, which needs ${nodeMajor}. ${whatToTake}`);
  }
  return { version, packing, content };
}

/** Whether a board's program runs on this version of Node, such as `v26.3.1`. */
export function isNewEnough(version: string): boolean {
  return Number.parseInt(version.replace(/^v/, ""), 10) >= nodeMajor;
}

async function readWithinLimit(path: string): Promise<Uint8Array> {
  const stats = await stat(path);
  if (stats.isFile() && stats.size <= archiveMebibytesMax << 20) return readFile(path);
  throw new Error(`it is not a regular file of at most ${archiveMebibytesMax} MiB`);
}
