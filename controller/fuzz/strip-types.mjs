// The module hook with which a campaign's workers load TypeScript in a checkout. Unlike tsx, it does not add a call
// that names each closure whenever one is created, which slows a simulation by about 8 %.
import { fileURLToPath } from "node:url";
import { transform } from "esbuild";

/** @type {import("node:module").LoadHook} */
export async function load(url, context, nextLoad) {
  if (!url.endsWith(".ts")) return nextLoad(url, context);
  const { source } = await nextLoad(url, { ...context, format: "module" });
  const { code } = await transform(String(source), {
    loader: "ts",
    target: `node${process.versions.node}`,
    sourcefile: fileURLToPath(url),
    sourcemap: "inline",
    sourcesContent: false,
  });
  return { format: "module", source: code };
}
