/** Decides where a file with a function runs: in this process, which is fastest, or as processes. */

import { mkdtempSync, realpathSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { messageOf } from "../../../../device/errors.ts";
import type { Program } from "../../../../device/node/index.ts";
import {
  type EventLoop,
  isPromiseLike,
  type NodeStart,
  startProgram,
  type Turns,
} from "../../../../device/node/turns.ts";
import { createRandom } from "../../../../device/random.ts";
import type { Hosting } from "../../../../sim/nodes/node-host.ts";
import type { CleanupProcess } from "../../../base/child/cleanup-process.ts";
import { removePath } from "../../../base/file-system.ts";
import { NoVerdict, UserError } from "../../../base/shell.ts";
import type { ProgramCommand } from "../command.ts";
import { OutsideWorld } from "../failures.ts";
import { AsyncWatch } from "./async-watch.ts";
import { watchBuiltIns } from "./built-ins.ts";
import { CapturedOutput } from "./captured-output.ts";
import { compileProject, foldersOf, type Project } from "./compile-project.ts";
import { Interrupted, withGuard } from "./guard.ts";
import { prepareInProcess, type RunModules } from "./in-process.ts";
import { bundlePreload, launcherOf } from "./launcher.ts";

/** `name` is for messages, and `folder` is the working directory of its processes. */
export type FunctionFile = { readonly path: string; readonly name: string; readonly folder: string };

const projects = new WeakMap<FunctionFile, Promise<Project>>();

/** Compiles a file's modules, once. @throws {UserError} if they have an error */
export function projectOf(file: FunctionFile): Promise<Project> {
  return projects.getOrInsertComputed(file, compileProject);
}

/**
 * Does work with the program in this process.
 *
 * @returns `null` as soon as the program turns out to need processes
 * @throws {UserError} if it cannot be loaded
 */
export async function tryInProcess<Result>(
  file: FunctionFile,
  work: (program: Program, output: CapturedOutput) => Promise<Result>,
): Promise<Result | null> {
  const runModules = await prepareInProcess(await projectOf(file));
  if (runModules === null) return null;
  const watch = new AsyncWatch();
  const output = new CapturedOutput(watch);
  const undoChanges = watchBuiltIns();
  try {
    const program = await programOf(runModules, file.name, watch);
    // Each node runs the files again.
    output.take();
    if (undoChanges()) return null;
    const result = await work(watched(program, watch, output), output);
    return undoChanges() ? null : result;
  } catch (error) {
    if (undoChanges() || error instanceof OutsideWorld) return null;
    throw error;
  } finally {
    output.stop();
    watch.stop();
  }
}

/** Does work with a command that serves the program. @throws {UserError} if it cannot be compiled */
export async function withCommand<Result>(
  file: FunctionFile,
  cleanup: CleanupProcess,
  work: (command: ProgramCommand) => Promise<Result>,
): Promise<Result> {
  const project = await projectOf(file);
  const files = await launcherOf(project);
  const temporary = realpathSync(mkdtempSync(join(tmpdir(), "adrift-program-")));
  cleanup.remove(temporary);
  try {
    for (const { name, text } of files) writeFileSync(join(temporary, name), text);
    const preload = join(temporary, "preload.cjs");
    writeFileSync(preload, await bundlePreload());
    return await work({
      preload,
      file: process.execPath,
      args: [join(temporary, files[0].name)],
      folder: project.folder,
      sourceFolders: foldersOf(project),
      environment: process.env,
      hasWallClock: true,
      ownsOutput: true,
      bundleFolder: basename(temporary),
    });
  } finally {
    removePath(temporary);
  }
}

/**
 * Runs the modules once, to report their errors, and returns a program that runs them for each start of a node.
 *
 * @throws {UserError} if their code fails, or exports no function
 */
async function programOf(runModules: RunModules, name: string, watch: AsyncWatch): Promise<Program> {
  const generator = createRandom(0);
  const load = () => runModules(() => generator.between(0, 2 ** 32) / 2 ** 32);
  const exported = await withGuard((guard) => guard(() => watch.run(load))).catch((error: unknown) => {
    if (error instanceof NoVerdict) throw error;
    const endless = "its code outside of functions has not ended. Is there an endless loop?";
    const problem = error instanceof Interrupted ? endless : messageOf(error);
    throw new UserError(`${name} cannot be loaded: ${problem}`, { cause: error });
  });
  if (typeof exported.default !== "function") {
    throw new UserError(`The default export of ${name} must be a function that takes a node and returns its handlers.`);
  }
  return (node) => (runModules(node.random).default as Program)(node);
}

/** The program's turns throw `OutsideWorld` once it has started asynchronous work, whatever else they return or throw. */
function watched(program: Program, watch: AsyncWatch, output: CapturedOutput): Program & Hosting {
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
          output.flush(given.id);
          requireSync();
        }
      },
    };
  };
  return Object.assign(checked, { start });
}
