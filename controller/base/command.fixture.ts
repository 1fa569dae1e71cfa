/**
 * The command as users install it, and test programs that use the same package. Compiled, they start three times as fast as from
 * the TypeScript of a checkout. `vitest.system.config.ts` builds the package before all system tests.
 */

import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { basename, join, relative, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";
import { findBundle } from "./bundled.ts";

const checkout = fileURLToPath(new URL("../..", import.meta.url));

/** For Vitest: builds the package once, before the workers start. */
export async function setup(): Promise<void> {
  await builtPackage();
}

/** The path of the command: `node PATH`. */
export async function builtCommand(): Promise<string> {
  return join(await builtPackage(), "bin/adrift.mjs");
}

/** Compiles a test program. Returns its path: `node PATH`. */
export async function builtProgram(source: URL): Promise<string> {
  const folder = await builtPackage();
  const program = join(folder, "test", `${basename(source.pathname, ".ts")}.mjs`);
  await build({
    entryPoints: [fileURLToPath(source)],
    outfile: program,
    bundle: true,
    format: "esm",
    platform: "node",
    packages: "external",
    plugins: [
      {
        name: "modules of the package",
        setup({ onResolve }) {
          onResolve({ filter: /^\./ }, ({ path, resolveDir }) => {
            if (path.includes(".fixture.")) return null;
            const module = relative(checkout, resolve(resolveDir, path)).replace(/\.ts$/, ".js");
            return { external: true, path: pathToFileURL(join(folder, "dist", module)).href };
          });
        },
      },
    ],
  });
  return program;
}

/** The exit status of a command, and what it has printed. */
export type Ended = { readonly status: number | null; readonly out: string; readonly err: string };

/** Waits for the end of a command that has just been started. */
export async function endOf(child: ChildProcessWithoutNullStreams): Promise<Ended> {
  const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
  return { status: child.exitCode, out, err };
}

/** Builds the package if a source has changed. Returns its folder. */
export function builtPackage(): Promise<string> {
  const sources = ["bin", "docs", "scripts", "device", "hardware", "sim", "controller"];
  return findBundle({ script: "scripts/build.mjs", files: ["bin/adrift.mjs"], sources, folder: "package" });
}
