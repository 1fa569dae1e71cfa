/** Finds out how the user called Adrift. A process sees only the path of its script, not the words that were typed. */

import { posix, win32 } from "node:path";
import { commandText } from "../base/command-text.ts";

/** What a process knows about its start. */
export type Start = {
  /** The absolute path of the script, with links unresolved: `process.argv[1]`. */
  readonly script: string;
  /** The same with links resolved. */
  readonly realScript: string;
  readonly folder: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly platform: NodeJS.Platform;
};

/** Words that start the same Adrift again in the same folder. */
export function findInvocation({ script, realScript, folder, environment, platform }: Start): string {
  const paths = platform === "win32" ? win32 : posix;
  // npx has fetched the package into its cache. Outside a project, the name `adrift` would reach another package.
  if (realScript.split(paths.sep).includes("_npx")) return "npx adrift-raft";
  const searched = (environment["PATH"] ?? "").split(paths.delimiter).filter(paths.isAbsolute);
  const onPath = commandFolders(script, paths).find((one) => searched.some((each) => paths.relative(each, one) === ""));
  // npm puts a project's commands on the PATH only for the command that it runs.
  const isByNpm = environment["npm_command"] !== undefined;
  if (onPath !== undefined) return isByNpm && paths.basename(onPath) === ".bin" ? "npx adrift" : "adrift";
  if (environment["npm_package_name"] === "adrift-raft") return "npx adrift";
  const near = paths.relative(folder, script);
  const path = near.startsWith("..") ? script : near;
  if (script.endsWith(".mjs")) return `node ${commandText([path], platform)}`;
  return commandText([path === script ? path : `./${path}`], platform);
}

/** The folders that may contain a command `adrift` for this script. */
function commandFolders(script: string, paths: typeof posix): readonly string[] {
  if (paths.basename(script) === "adrift") return [paths.dirname(script)];
  // On Windows, a batch file starts the script: in `node_modules\.bin` of a project, or beside the global `node_modules`.
  const modules = paths.resolve(script, "../../..");
  const isInstalled = paths === win32 && paths.basename(modules) === "node_modules";
  return isInstalled ? [paths.join(modules, ".bin"), paths.dirname(modules)] : [];
}
