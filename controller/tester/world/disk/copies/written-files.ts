/** Reads the files that a node has written, so that the run's folder can keep them. */

import { readFileSync } from "node:fs";
import { relative, sep } from "node:path";
import { entriesIn, orElse } from "../../../../base/file-system.ts";
import type { WrittenFiles } from "../node-directory.ts";
import type { NodeFolder } from "./node-folder.ts";
import type { Change } from "./project-copy.ts";
import { bytecodeFolder } from "./project-listing.ts";

/** What is kept of each node. */
const keptMax = { files: 1_000, bytes: 16 << 20 };

/** The files of the data directory, and the new or changed ones of the project. */
export function readWrittenFiles(
  node: string,
  { data, project }: NodeFolder,
  changes: readonly Change[],
): WrittenFiles {
  const inProject = (path: string): readonly string[] => {
    const names = relative(project.top, path).split(sep);
    return names[0] === ".." ? names.map((name) => (name === ".." ? "parent" : name)) : ["project", ...names];
  };
  const found = [
    ...filesIn(data).map((file) => ({ ...file, names: ["data", ...relative(data, file.path).split(sep)] })),
    ...changes.flatMap(({ path }) => filesIn(path)).map((file) => ({ ...file, names: inProject(file.path) })),
  ];
  const kept: { path: string; bytes: Uint8Array }[] = [];
  const omitted: string[] = [];
  let bytesLeft = keptMax.bytes;
  for (const { path, size, names } of found) {
    const fits = kept.length < keptMax.files && size <= bytesLeft;
    const bytes = fits ? orElse(() => readFileSync(path), null) : null;
    bytesLeft -= bytes?.length ?? 0;
    if (bytes === null) omitted.push(names.join("/"));
    else kept.push({ path: names.join("/"), bytes });
  }
  return { node, kept, omitted };
}

function filesIn(top: string): readonly { readonly path: string; readonly size: number }[] {
  return [...entriesIn(top)]
    .filter(({ path, stats }) => stats.isFile() && !path.includes(bytecodeFolder))
    .map(({ path, stats }) => ({ path, size: stats.size }))
    .sort((one, other) => (one.path < other.path ? -1 : 1));
}
