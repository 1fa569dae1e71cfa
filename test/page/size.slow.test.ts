import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { expect, test } from "vitest";
import { readSite } from "../../controller/page/site.ts";

test("the page needs at most 250 kB, compressed, up to the first cut cable", async () => {
  // The other scripts are loaded when they are first needed.
  const loaded = ["tab.js", "worker.js", "page.css", "font.woff2"];
  const files = [...(await readSite(null))].filter(([name]) => loaded.includes(name));
  const sizes = files.map(([name, { content }]) => [name, gzipSync(content, { level: 9 }).length] as const);
  const total = sizes.reduce((sum, [, size]) => sum + size, 0);
  expect(total, JSON.stringify(sizes)).toBeLessThanOrEqual(250_000);
});

test("the first load has no code of a service, except the first machines", async () => {
  const { metafile } = await build({
    absWorkingDir: fileURLToPath(new URL("../..", import.meta.url)),
    entryPoints: ["controller/page/tab/main.tsx", "controller/page/worker/entry.ts"],
    outdir: "unused",
    bundle: true,
    write: false,
    metafile: true,
    jsx: "automatic",
    jsxImportSource: "preact",
  });
  const files = Object.keys(metafile.inputs);
  expect(files).toContain("sim/cluster/world.ts");
  expect(files.filter((file) => /\/(services|gateway|machine)\/(?!tree\/)[^/]+\//.test(file))).toEqual([]);
});
