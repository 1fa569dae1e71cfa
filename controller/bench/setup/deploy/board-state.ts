/** What a board has installed, and what follows from that for its Node. */

import { isNewEnough, nodeMajor } from "../node/node-archive.ts";
import { needsNewNode } from "./releases.ts";

/** The output of `describe_board` in `hardware/image/deploy.sh`. */
export type BoardState = {
  /** Whether an unfinished update of all boards together has stopped it. */
  readonly isHeld: boolean;
  /** The version of its program; `null` if that does not run. */
  readonly release: string | null;
  /** The version of the service's Node, such as `v20.19.0`; `null` if that does not run. */
  readonly node: string | null;
  /** The version of the Node that it had before Node 26; `null` if it has kept none. */
  readonly oldNode: string | null;
  /** As in the names of Node's archives, such as `linux-arm64`. */
  readonly platform: string;
  /** What its system lacks for Node 26, and how to get that; `null` if it has everything. */
  readonly nodeProblem: string | null;
  readonly hasApt: boolean;
  /** Of the file system with `/opt/adrift`. Unused copies of Node count as free. */
  readonly disk: { readonly sizeBytes: number; readonly freeBytes: number };
};

/** How an update changes a board's Node. */
export type NodeChange =
  | { readonly kind: "install"; readonly from: string | null; readonly platform: string; readonly library: boolean }
  | { readonly kind: "back"; readonly from: string | null; readonly to: string };

/** The unpacked program of Node 26, and two further copies of the board's own programs. */
const installationBytes = 170e6;
/** A board keeps this much free for its log, or an eighth of a small disk. */
const reserveBytesMax = 128 << 20;

/** Reads lines of `NAME=VALUE`. */
export function parseBoardState(text: string): BoardState {
  const values = new Map(Array.from(text.matchAll(/^(\w+)=(.+)$/gm), ([, name, value]) => [name, value]));
  const versionOf = (name: string): string | null => /^[\w.+-]{1,64}$/.exec(values.get(name) ?? "")?.[0] ?? null;
  const bytesOf = (name: string): number => 1_024 * Number(values.get(name) ?? 0);
  return {
    isHeld: values.has("isHeld"),
    release: versionOf("release"),
    node: versionOf("node"),
    oldNode: versionOf("oldNode"),
    platform: values.get("platform") ?? "",
    nodeProblem: values.get("nodeProblem") ?? null,
    hasApt: values.has("hasApt"),
    disk: { sizeBytes: bytesOf("sizeKiB"), freeBytes: bytesOf("freeKiB") + bytesOf("unusedKiB") },
  };
}

/** What the program with this text needs; `null` if the board keeps its Node. */
export function nodeChangeFor(
  program: string,
  { node, oldNode, platform, nodeProblem }: BoardState,
): NodeChange | null {
  if (!needsNewNode(program)) {
    return oldNode === null || oldNode === node ? null : { kind: "back", from: node, to: oldNode };
  }
  if (node !== null && isNewEnough(node)) return null;
  return { kind: "install", from: node, platform, library: nodeProblem !== null };
}

/** Why a board cannot get Node 26, and what to do; `null` if it can. */
export function whyNotInstallNode({ nodeProblem, hasApt, disk }: BoardState): string | null {
  if (nodeProblem !== null && !hasApt) return nodeProblem;
  const neededBytes = installationBytes + Math.min(reserveBytesMax, disk.sizeBytes / 8);
  if (disk.freeBytes >= neededBytes) return null;
  return (
    `Node ${nodeMajor} and the board's log need ${Math.ceil(neededBytes / 1e6)} MB, but only ${Math.floor(disk.freeBytes / 1e6)} MB are free in /opt. ` +
    "Delete files there, such as /var/backups/adrift, or topics of the event log. Or write its card again, with a new image and --join."
  );
}
