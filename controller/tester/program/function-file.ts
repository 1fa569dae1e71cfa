/** Decides where a file with a function runs: in this process, which is fastest, or as processes if it is asynchronous. */

import { mkdtempSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Plugin } from "esbuild";
import type { Program } from "../../../device/node/index.ts";
import { type EventLoop, isPromiseLike, type NodeStart, startProgram, type Turns } from "../../../device/node/turns.ts";
import type { Hosting } from "../../../sim/nodes/node-host.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { removePath } from "../../base/file-system.ts";
import { UserError } from "../../base/shell.ts";
import type { ProgramCommand } from "../program-process.ts";
import { OutsideWorld } from "../trial-types.ts";
import { AsyncWatch } from "./async-watch.ts";
import { forNode, loadProgram, problemIn, resolvePackages } from "./load-program.ts";
import { servedBundle } from "./served-bundle.ts";

/** `name` is for messages, and `folder` is the working directory of its processes. */
export type FunctionFile = { readonly path: string; readonly name: string; readonly folder: string };

/**
 * Does work with the program in this process.
 *
 * @returns `null` as soon as the program turns out to be asynchronous
 * @throws {UserError} if it cannot be loaded
 */
export async function tryInProcess<Result>(
  { path, name }: FunctionFile,
  work: (program: Program) => Promise<Result>,
): Promise<Result | null> {
  if (await needsProcesses(path)) return null;
  const watch = new AsyncWatch();
  try {
    return await work(watched(await loadProgram(path, name, watch), watch));
  } catch (error) {
    if (error instanceof OutsideWorld) return null;
    throw error;
  } finally {
    watch.stop();
  }
}

/** Does work with a command that serves the program. @throws {UserError} if it cannot be bundled */
export async function withCommand<Result>(
  { path, name, folder }: FunctionFile,
  cleanup: CleanupProcess,
  work: (command: ProgramCommand) => Promise<Result>,
): Promise<Result> {
  const { build } = await import("esbuild");
  const temporary = realpathSync(mkdtempSync(join(tmpdir(), "adrift-program-")));
  cleanup.remove(temporary);
  const outfile = join(temporary, "program.mjs");
  try {
    await build({ ...forNode, ...servedBundle(path), outfile, plugins: [externalPackages] }).catch((error: unknown) => {
      throw new UserError(`${name} cannot be loaded: ${problemIn(error)}`, { cause: error });
    });
    return await work({
      file: process.execPath,
      args: ["--enable-source-maps", outfile],
      folder,
      environment: process.env,
      hasWallClock: true,
      bundleFolder: basename(temporary),
    });
  } finally {
    removePath(temporary);
  }
}

/** Packages stay where they are installed, since they may load native add-ons or other files of their own. */
const externalPackages: Plugin = {
  name: "external-packages",
  setup: (build) =>
    resolvePackages(build, (path, kind) => ({
      path: kind.startsWith("require") ? path : pathToFileURL(path).href,
      external: true,
    })),
};

/**
 * Whether the code that the default export uses has `async`, `await`, a timer or a data directory.
 * Such a program never starts in this process, where it might keep a lock or a port.
 * esbuild drops comments and unused code, and rewrites the rest to names that begin with `__async`.
 */
async function needsProcesses(path: string): Promise<boolean> {
  const { build } = await import("esbuild");
  try {
    const { outputFiles } = await build({
      ...forNode,
      stdin: { contents: `export { default } from ${JSON.stringify(path)};`, resolveDir: dirname(path) },
      format: "esm",
      packages: "external",
      supported: { "async-await": false, "top-level-await": false },
      define: { setTimeout: "__asyncTimer", setInterval: "__asyncTimer", setImmediate: "__asyncTimer" },
      write: false,
    });
    return outputFiles.some(({ text }) => /__async|ADRIFT_DATA/.test(text));
  } catch (error) {
    // `loadProgram` reports all other errors.
    return problemIn(error).includes("Top-level await");
  }
}

/** The program's turns throw `OutsideWorld` once it has started asynchronous work, whatever else they return or throw. */
function watched(program: Program, watch: AsyncWatch): Program & Hosting {
  let hasWaited = false;
  const noteWait = (): void => {
    hasWaited = true;
  };
  // A run that needs these times is abandoned.
  const loop: EventLoop = { atMs: () => 0, clockMs: () => 0, requestTurn: noteWait, awaitAnswer: noteWait };
  const checked: Program = (node) => {
    const handlers = program(node);
    hasWaited ||= isPromiseLike(handlers);
    return handlers;
  };
  const requireSync = (): void => {
    if (watch.check() || hasWaited) throw new OutsideWorld("the program is asynchronous");
  };
  const start = (given: NodeStart): Turns => {
    const { turn } = startProgram(checked, given, loop);
    return {
      turn(atMs, message, clockMs) {
        requireSync();
        try {
          return watch.run(() => turn(atMs, message, clockMs));
        } finally {
          requireSync();
        }
      },
    };
  };
  return Object.assign(checked, { start });
}
