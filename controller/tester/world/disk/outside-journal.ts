/** Collects how the nodes have used files outside their own folders. */

import { readFileSync, rmSync, statSync } from "node:fs";
import { z } from "zod";
import { parseJson } from "../../../../device/json.ts";
import type { OutsideUse } from "../../../../device/program/protocol/files.ts";
import { orElse } from "../../../base/file-system.ts";
import type { OpenFile } from "../../programs/process/open-resources.ts";
import { originalOf } from "./overlay.ts";

const outsideUse: z.ZodType<OutsideUse> = z.object({
  node: z.string(),
  start: z.int(),
  use: z.literal([
    "begin",
    "read",
    "look",
    "list",
    "mkdir",
    "append",
    "write",
    "replace",
    "remove",
    "foreign",
    "refused",
  ]),
  path: z.string(),
  wasEmpty: z.literal(true).optional(),
  isCopy: z.literal(true).optional(),
  reason: z.string().optional(),
});

/** About a million uses. */
const journalBytesMax = 128 << 20;

/** Reads and removes a journal. It is empty if the program has kept none, as in most languages, and `null` if it is too large. */
export function takeJournal(path: string): readonly OutsideUse[] | null {
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  const text = size > journalBytesMax ? null : size === 0 ? "" : readFileSync(path, "utf8");
  orElse(() => rmSync(path), undefined);
  // The last line is empty, or that of a process which was killed as it wrote.
  return text?.split("\n").flatMap((line) => orElse(() => outsideUse.parse(parseJson(line)), [])) ?? null;
}

/** Their order is unknown, so all writes come first. A log may be open for reading, and never be read. */
export function usesOfOpenFiles(
  files: readonly (OpenFile & { readonly node: string })[],
  overlay: string,
): readonly OutsideUse[] {
  const useOf = (use: OutsideUse["use"], node: string, path: string): OutsideUse => {
    const original = originalOf(path, overlay);
    return { node, start: 0, use, path: original ?? path, ...(original !== null && { isCopy: true }) };
  };
  const writes = files.filter((file) => file.writes);
  const reads = files.filter((file) => file.reads && !file.appends);
  return [
    ...writes.map(({ node, path }) => useOf("append", node, path)),
    ...reads.map(({ node, path }) => useOf("read", node, path)),
  ];
}
