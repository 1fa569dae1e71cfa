/** Bundles the campaign with changed sources. The checkout itself is never changed. */

import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { root, type Source } from "./source.ts";

/** Bundles a module of `controller/experiment/fuzz` with `replaced` sources, and deletes the bundle when `use` has finished. */
export async function withBundle<Result>(
  module: string,
  replaced: readonly Source[],
  use: (bundle: URL) => Promise<Result>,
): Promise<Result> {
  const entry = join(root, "controller/experiment/fuzz", module);
  const texts = new Map(replaced.map(({ path, text }) => [join(root, path), text]));
  // Packages are not bundled, so the bundle must be where Node finds them.
  const cache = join(root, "node_modules/.cache");
  mkdirSync(cache, { recursive: true });
  const folder = mkdtempSync(join(cache, "adrift-fuzz-"));
  const outfile = join(folder, "bundle.mjs");
  try {
    await build({
      entryPoints: [entry],
      outfile,
      bundle: true,
      format: "esm",
      platform: "node",
      packages: "external",
      logLevel: "silent",
      define: { "import.meta.url": JSON.stringify(pathToFileURL(entry).href) },
      plugins: [
        {
          name: "replaced sources",
          setup: (plugin) =>
            plugin.onLoad({ filter: /[\\/]device[\\/]/ }, ({ path }) => {
              const contents = texts.get(path);
              return contents === undefined ? null : { contents, loader: "ts" };
            }),
        },
      ],
    });
    return await use(pathToFileURL(outfile));
  } finally {
    rmSync(folder, { recursive: true });
  }
}
