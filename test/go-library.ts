/** Joins the sources of the library for Go into the single file that users copy. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./documents.ts";

/** Relative to the project's root. */
export const goLibraryPath = "device/program/libraries/adrift-rpc.go";

/** In the order in which a user needs them. */
const parts = [
  "node",
  "calls",
  "clients",
  "reports",
  "values",
  "plain-values",
  "messages",
  "link",
  "virtual-time",
  "real-time",
  "watchdog",
  "goroutines",
];

const head = `// This line lets the file use today's Go, whatever your go.mod says. If Run is undefined, your Go is older than 1.25.
//go:build go1.25

// A node in Go with goroutines, locks and blocking calls, for \`adrift test\` and for Maelstrom. It needs Go 1.25 or later.
// Copy this file beside yours, and call Run from main. See own-raft-in-go.md.
//
// It is joined from the files in Adrift's folder device/program/go/library. A program uses only its first four parts.

package main
`;

/** The text of `adrift-rpc.go`. */
export function joinGoLibrary(): string {
  const imports = new Set<string>();
  const bodies = parts.map((name) => {
    const source = readFileSync(join(root, "device/program/go/library", `${name}.go`), "utf8");
    const [, title, imported = "", body] =
      /^\/\/ (.*)\n\npackage main\n\nimport \(\n([^)]*)\n\)\n\n([\s\S]*)$/.exec(source) ?? [];
    if (body === undefined)
      throw new Error(`${name}.go must begin with a comment of one line, its package, and its imports.`);
    for (const line of imported.split("\n")) imports.add(line);
    return `// ---- ${title} ----\n\n${body}`;
  });
  return [head, `import (\n${[...imports].sort().join("\n")}\n)\n`, ...bodies].join("\n");
}
