/** Bundles the code that boards run for a trial, each into one file for a plain `node FILE`. */

import { dirname, extname } from "node:path";
import { fileURLToPath } from "node:url";
import type { BuildOptions } from "esbuild";
import { messageOf } from "../../../../device/errors.ts";
import { UserError } from "../../../shell.ts";
import type { Shipment } from "./protocol.ts";

/** A module of Adrift: TypeScript in a checkout, JavaScript in the package. */
function ownModule(path: string): string {
  return fileURLToPath(new URL(path + extname(import.meta.url), import.meta.url));
}

/** CommonJS packages call `require` for Node's modules, but an ES module has no `require`. */
const withRequire =
  'import{createRequire as adriftRequire}from"node:module";const require=adriftRequire(import.meta.url);';

/** The agent's program. It is sent for each trial, so that it always matches the controller. */
export function bundleAgent(): Promise<string> {
  // MQTT.js loads `socks` only in `connect()`, and agents open their sockets themselves.
  return bundle({ entryPoints: [ownModule("./agent/main")], external: ["socks"], minify: true });
}

/** A file with a `Program` as a command, with everything that it imports. @throws {UserError} if it cannot be bundled */
export async function packModule(path: string, name: string): Promise<Shipment> {
  const contents = `import program from ${JSON.stringify(path)}; import { serve } from "adrift-raft/node"; serve(program);`;
  const text = await bundle({
    stdin: { contents, resolveDir: dirname(path) },
    alias: { "adrift-raft/node": ownModule("../../../../device/program/index") },
    // In the simulator, such a program may use `console.log`. Here standard output is for messages.
    banner: { js: `${withRequire}globalThis.console=new console.Console(process.stderr);` },
    sourcemap: "inline",
    sourcesContent: false,
  }).catch((error: unknown) => {
    throw new UserError(`${name} cannot be bundled for boards: ${messageOf(error)}`, { cause: error });
  });
  const file = { path: "program.mjs", isExecutable: false, base64: Buffer.from(text).toString("base64") };
  return { command: ["node", "--enable-source-maps", file.path], folder: "", files: [file] };
}

async function bundle(options: BuildOptions): Promise<string> {
  const { build } = await import("esbuild");
  const { outputFiles } = await build({
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node20.19",
    banner: { js: withRequire },
    logLevel: "silent",
    ...options,
    write: false,
  });
  return outputFiles[0]?.text ?? "";
}
