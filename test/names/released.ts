/** The list of the names that releases had. */

import { readFileSync, writeFileSync } from "node:fs";
import { Document, parse, visit } from "yaml";
import { z } from "zod";
import type { NameList } from "./tree.ts";

const file = new URL("./released.yaml", import.meta.url);

/** Reads the list. */
export function releasedNames(): NameList {
  return z.record(z.string(), z.array(z.string())).parse(parse(readFileSync(file, "utf8")));
}

/** Adds names to the list. It never removes one. */
export function addReleasedNames(list: NameList): void {
  const all = releasedNames();
  for (const [path, names] of Object.entries(list)) {
    all[path] = [...new Set([...(all[path] ?? []), ...names])].sort();
  }
  const document = new Document(all, { sortMapEntries: true });
  document.commentBefore =
    " The public names of all releases. Before a release, add its names: npx tsx test/names/add.ts";
  visit(document, {
    Seq(_, names) {
      names.flow = true;
    },
  });
  writeFileSync(file, document.toString({ lineWidth: 0, flowCollectionPadding: false }));
}
