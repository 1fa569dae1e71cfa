/** Prepares a worker of Vitest, in which Node itself loads the tests and the code under test. */

import { readFileSync } from "node:fs";
import { flushCompileCache, registerHooks } from "node:module";
import { transformSync } from "esbuild";
import { afterAll } from "vitest";
import { cacheSources } from "../controller/base/import-source.mjs";

cacheSources();
afterAll(() => flushCompileCache());

// Node strips types, but does not translate JSX.
registerHooks({
  load(url, context, nextLoad) {
    if (!url.endsWith(".tsx")) return nextLoad(url, context);
    const options = { loader: "tsx", jsx: "automatic", jsxImportSource: "preact", sourcefile: url } as const;
    const { code } = transformSync(readFileSync(new URL(url), "utf8"), options);
    return { format: "module", source: code, shortCircuit: true };
  },
});
