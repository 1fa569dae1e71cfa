/** The files that Adrift supplies in `my-labs` and keeps up to date, such as a task. A learner may edit them too. */

import { hash } from "node:crypto";
import { lstatSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { z } from "zod";
import { parseJson } from "../../../device/json.ts";
import { keepCopy, replaceFile } from "../../base/whole-file.ts";
import { readText } from "./code-file.ts";

/** The hashes of what Adrift last wrote in a folder, by file name. */
const recordName = ".supplied.json";
const recordSchema = z.record(z.string(), z.string()).catch({});

/** Writes a file. An edited one stays until Adrift has a new text for it, and is then kept as a copy. */
export function supplyFile(path: string, text: string): void {
  const recordPath = join(dirname(path), recordName);
  const record = recordSchema.parse(parseJson(readText(recordPath) ?? ""));
  const [supplied, next] = [record[basename(path)], hash("sha256", text)];
  const present = readText(path);
  if (present !== null && supplied === next) return;
  if (present !== text) {
    const isEdited = present !== null && hash("sha256", present) !== supplied;
    // A link is replaced, which leaves its target as it is.
    if (isEdited && lstatSync(path).isFile()) keepCopy(path);
    replaceFile(path, text);
  }
  replaceFile(recordPath, JSON.stringify({ ...record, [basename(path)]: next }));
}
