/** The event log's files on a disk. */

import type { FileSet } from "../../checks/bad-disk/harms.ts";

const folders = ["kafka"];
/** Captures the first offset of a segment of partition 0. */
const segment = "-0\\.(\\d{16})";

/** Each kind of file, and the sets that belong together. */
export const eventLogFiles: readonly FileSet[] = [
  { name: "a partition's oldest batches", folders, pattern: `${segment}.*batches`, only: "oldest" },
  { name: "a partition's newest batches", folders, pattern: `${segment}.*batches`, only: "newest" },
  { name: "a partition's newest index", folders, pattern: `${segment}.index`, only: "newest" },
  { name: "a partition's oldest segment", folders, pattern: segment, only: "oldest", silentHarms: ["deleted"] },
  { name: "a partition's start", folders, pattern: "-0\\.start" },
  { name: "a partition", folders, pattern: "-0\\.", silentHarms: ["deleted"] },
  { name: "the checkpoint", folders, pattern: "^checkpoint$" },
  { name: "the event log's folder", folders, pattern: "" },
  { name: "the card", folders: ["log", "peers", ...folders], pattern: "" },
];
