/** Bundles code that boards run for one run, into one file for a plain `node FILE`. */

import { extname } from "node:path";
import { fileURLToPath } from "node:url";
import type { BuildOptions } from "esbuild";

/** CommonJS packages call `require` for Node's modules, but an ES module has no `require`. */
export const withRequire =
  'import{createRequire as adriftRequire}from"node:module";const require=adriftRequire(import.meta.url);';

/** A module of Adrift, relative to the URL of another: TypeScript in a checkout, JavaScript in the package. */
export function ownModule(path: string, base: string): string {
  return fileURLToPath(new URL(path + extname(base), base));
}

/** An agent's program. It is sent for each run, so that it always matches the controller. */
export function bundleAgent(entry: string): Promise<string> {
  // MQTT.js loads `socks` only in `connect()`, and agents open their sockets themselves.
  return bundle({ entryPoints: [entry], external: ["socks"], minify: true });
}

/** Returns the text of a bundle for the boards' Node. */
export async function bundle(options: BuildOptions): Promise<string> {
  const { build } = await import("esbuild");
  const { outputFiles } = await build({
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node26",
    banner: { js: withRequire },
    logLevel: "silent",
    ...options,
    write: false,
  });
  return outputFiles[0]?.text ?? "";
}
