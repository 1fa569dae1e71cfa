/** Collects how the nodes have used files outside their own folders. */

import { readFileSync, rmSync } from "node:fs";
import { z } from "zod";
import { parseJson } from "../../../../device/json.ts";
import type { OutsideUse } from "../../../../device/program/protocol/files.ts";
import { orElse } from "../../../base/file-system.ts";
import type { OpenFile } from "../../programs/process/open-resources.ts";

const outsideUse: z.ZodType<OutsideUse> = z.object({
  node: z.string(),
  start: z.int(),
  use: z.literal(["begin", "read", "look", "list", "append", "write", "replace", "remove"]),
  path: z.string(),
  wasEmpty: z.literal(true).optional(),
});

/** Reads and removes a journal. `isComplete` is false if the program has kept none, as in most languages. */
export function takeJournal(path: string): { readonly uses: readonly OutsideUse[]; readonly isComplete: boolean } {
  const lines = orElse(() => readFileSync(path, "utf8").split("\n"), []);
  orElse(() => rmSync(path), undefined);
  // The last line is empty, or that of a process which was killed as it wrote.
  const uses = lines.flatMap((line) => orElse(() => outsideUse.parse(parseJson(line)), []));
  return { uses, isComplete: uses.some(({ use }) => use === "begin") };
}

/** Their order is unknown, so all writes come first. A log may be open for reading, and never be read. */
export function usesOfOpenFiles(files: readonly (OpenFile & { readonly node: string })[]): readonly OutsideUse[] {
  const writes = files.filter((file) => file.writes);
  const reads = files.filter((file) => file.reads && !file.appends);
  return [
    ...writes.map(({ node, path }): OutsideUse => ({ node, start: 0, use: "append", path })),
    ...reads.map(({ node, path }): OutsideUse => ({ node, start: 0, use: "read", path })),
  ];
}
