/** Checks a project's static imports before any of it runs, as Node does, and finds the code that it uses. */

import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import type { PluginBuild } from "esbuild";
import { isOwnFile } from "../project-files.ts";
import { forNode, type Source } from "./compile-module.ts";
import { ownPackage } from "./compiled.ts";

/** For such a specifier, esbuild would bundle every file that might match. A `void` before it prevents that. */
const patternRequest = /\b(?:import|require)\s*\(\s*(?=`|(["'])[^"'\n]*\1\s*\+)/g;

/**
 * Returns a bundle of the code that the default export can reach. It serves only for searching: it has no comments, and
 * `async` and timers have names in it that begin with `__async`.
 *
 * @throws esbuild's failure for a syntax error, a missing file or a missing export
 */
export async function link(entry: string, modules: ReadonlyMap<string, Source>): Promise<string> {
  const { build } = await import("esbuild");
  const setup = ({ onResolve, onLoad }: PluginBuild): void => {
    onResolve({ filter: /^/ }, ({ path, importer, kind }) => {
      const requests = modules.get(importer)?.requests ?? [];
      const target = requests.find(({ specifier }) => specifier === path)?.target ?? null;
      const isFollowed =
        target === null
          ? kind === "import-statement" && path !== ownPackage && !path.startsWith("file:")
          : kind !== "dynamic-import" && isOwnFile(target);
      return isFollowed ? null : { path, external: true };
    });
    onLoad({ filter: /\.[cm]?[jt]sx?$/ }, ({ path }) => ({
      contents: readFileSync(path, "utf8").replace(patternRequest, "$&void "),
      loader: "default",
    }));
  };
  const waitsAtTopLevel = [...modules.values()].some((source) => source.hasTopLevelAwait);
  const contents = `import * as entry from ${JSON.stringify(entry)}; export default entry.default;`;
  const { outputFiles } = await build({
    ...forNode,
    stdin: { contents, resolveDir: dirname(entry) },
    bundle: true,
    format: "esm",
    supported: { "async-await": waitsAtTopLevel },
    define: { setTimeout: "__asyncTimer", setInterval: "__asyncTimer", setImmediate: "__asyncTimer" },
    plugins: [{ name: "own-files", setup }],
  });
  // Each file's part begins with a comment that has its path.
  return (outputFiles[0]?.text ?? "").replace(/^\s*\/\/.*/gm, "");
}
