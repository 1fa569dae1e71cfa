/** Turns a file with a function into the program of a process, for this machine or for boards. */

import { dirname } from "node:path";
import type { BuildOptions } from "esbuild";
import { ownModule, withRequire } from "../../base/child/bundle.ts";

/** Such a program may use `console.log`, but standard output is for messages. As an import, this runs before any package. */
const consoleToErrors = 'import "data:text/javascript,globalThis.console=new console.Console(process.stderr)";';

/** The options of esbuild. The file is evaluated at `init`, so that its top-level `await` can take virtual time. */
export function servedBundle(path: string): BuildOptions {
  const contents = `import { serve } from "adrift-raft/node";
    serve(async (node) => (await import(${JSON.stringify(path)})).default(node));`;
  return {
    stdin: { contents, resolveDir: dirname(path) },
    format: "esm",
    alias: { "adrift-raft/node": ownModule("../../../device/program/index", import.meta.url) },
    banner: { js: consoleToErrors + withRequire },
    sourcemap: "inline",
    sourcesContent: false,
  };
}
