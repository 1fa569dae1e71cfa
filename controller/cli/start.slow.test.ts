import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { expect, test } from "vitest";

/** The packages that Node loads before a module runs. */
async function packagesOf(module: string): Promise<readonly string[]> {
  const { metafile } = await build({
    absWorkingDir: fileURLToPath(new URL(".", import.meta.url)),
    entryPoints: [module],
    bundle: true,
    packages: "external",
    platform: "node",
    format: "esm",
    write: false,
    metafile: true,
  });
  // A set also visits what is added during the loop.
  const loaded = new Set([module]);
  for (const file of loaded) {
    for (const { kind, path } of metafile.inputs[file]?.imports ?? [])
      if (kind === "import-statement") loaded.add(path);
  }
  return [...loaded].filter((path) => !path.startsWith("node:") && !(path in metafile.inputs)).toSorted();
}

// Each of these packages adds 20 to 200 ms to the start of a command.
test.each([
  ["command-line.ts", ["commander"]],
  ["check.ts", []],
  ["../runs/checker/checker-process.ts", []],
  ["client/operate.ts", ["mqtt", "mqtt-packet"]],
  ["local/faults.ts", []],
])("%s loads only the packages that it always needs", async (module, packages) => {
  expect(await packagesOf(module)).toEqual(packages);
});
