/** Names the optional packages to install when a feature beyond the simulator needs them. */

import { createRequire } from "node:module";
import { errorCode, messageOf } from "../device/errors.ts";

/** Packages that are needed together. */
const forBoards = ["mqtt", "aedes", "ws", "pino", "prom-client"];

/** The installation hint if an import failed because of a missing package; otherwise `null`. */
export function explainMissingPackage(error: unknown): string | null {
  const name = missingPackage(error);
  if (name === null) return null;
  const packages = (forBoards.includes(name) ? forBoards : [name]).map(withVersion).join(" ");
  return (
    `This needs the package ${name}, which is not installed. Install it with\n` +
    `  npm install --ignore-scripts ${packages}`
  );
}

function missingPackage(error: unknown): string | null {
  if (!["ERR_MODULE_NOT_FOUND", "MODULE_NOT_FOUND"].includes(errorCode(error))) return null;
  return /Cannot find (?:package|module) '((?:@[^/']+\/)?[a-z][^/']*)'/.exec(messageOf(error))?.[1] ?? null;
}

/** Adds the version that Adrift is tested with: the major one, or the minor one before 1.0. */
function withVersion(name: string): string {
  const manifest: unknown = createRequire(import.meta.url)("adrift-raft/package.json");
  const { peerDependencies = {} } = manifest as { readonly peerDependencies?: Readonly<Record<string, string>> };
  const version = /0\.\d+|\d+/.exec(peerDependencies[name] ?? "")?.[0];
  return version === undefined ? name : `${name}@${version}`;
}
