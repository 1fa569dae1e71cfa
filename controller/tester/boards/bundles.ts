/** Bundles the code that boards run for a trial, each into one file for a plain `node FILE`. */

import { messageOf } from "../../../device/errors.ts";
import { bundle, bundleAgent, ownModule } from "../../base/child/bundle.ts";
import { UserError } from "../../base/shell.ts";
import { servedBundle } from "../program/served-bundle.ts";
import type { Shipment } from "./protocol.ts";

/** The program of the agent that runs a node. */
export function bundleNodeAgent(): Promise<string> {
  return bundleAgent(ownModule("./agent/main", import.meta.url));
}

/** A file with a `Program` as a command, with everything that it imports. @throws {UserError} if it cannot be bundled */
export async function packModule(path: string, name: string): Promise<Shipment> {
  const text = await bundle(servedBundle(path)).catch((error: unknown) => {
    throw new UserError(`${name} cannot be bundled for boards: ${messageOf(error)}`, { cause: error });
  });
  const file = { path: "program.mjs", isExecutable: false, base64: Buffer.from(text).toString("base64") };
  return { command: ["node", "--enable-source-maps", file.path], folder: "", files: [file] };
}
