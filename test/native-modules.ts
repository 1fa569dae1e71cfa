/**
 * Lets Node itself load the tests and the code under test, which saves almost half of their processor time.
 *
 * Vitest fetches each module from its server, and turns each use of an import into the call of a getter. That is slow for
 * a simulator. So esbuild compiles all modules before the tests start, and Vitest only imports the results. Failures still
 * show the lines of the sources. `vi.mock` does not work: pass a stand-in to the code under test instead.
 */

import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { Plugin } from "vitest/config";
import { compile, compiledPath, findSources, topFolders } from "../controller/base/compile.mjs";

/** The plugin for Vitest. In watch mode it does nothing, because Vitest must see all modules to watch them. */
export function nativeModules(): Plugin {
  const modules = new Set<string>();
  return {
    name: "native modules",
    enforce: "pre",
    async configureVitest({ vitest }) {
      if (vitest.config.watch || modules.size > 0) return;
      for (const source of findSources([...topFolders, "scripts", "site", "test"]))
        if (!hasInlineSnapshots(source)) modules.add(source);
      await compile([...modules]);
    },
    resolveId(path, importer) {
      if (importer === undefined || !path.startsWith(".")) return null;
      const source = resolve(dirname(importer), path);
      return modules.has(source) ? compiledPath(source) : null;
    },
    load: (source) => (modules.has(source) ? `import ${JSON.stringify(compiledPath(source))};` : null),
  };
}

/** Vitest writes inline snapshots into the file that it runs, so it must transform these files itself. */
function hasInlineSnapshots(source: string): boolean {
  return source.endsWith(".test.ts") && readFileSync(source, "utf8").includes("InlineSnapshot(");
}
