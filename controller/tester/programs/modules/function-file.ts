/** Decides where a file with a function runs: in this process, which is fastest, or as processes if it is asynchronous. */

import { mkdtempSync, realpathSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { Program } from "../../../../device/node/index.ts";
import {
  type EventLoop,
  isPromiseLike,
  type NodeStart,
  startProgram,
  type Turns,
} from "../../../../device/node/turns.ts";
import type { Hosting } from "../../../../sim/nodes/node-host.ts";
import type { CleanupProcess } from "../../../base/child/cleanup-process.ts";
import { removePath } from "../../../base/file-system.ts";
import type { ProgramCommand } from "../command.ts";
import { OutsideWorld } from "../failures.ts";
import { AsyncWatch } from "./async-watch.ts";
import { CapturedOutput, type LogTarget } from "./captured-output.ts";
import { compileProject, hasTopLevelAwait, type Project } from "./compile-project.ts";
import { bundlePreload, launcherOf } from "./launcher.ts";
import { programOf } from "./load-program.ts";

/** `name` is for messages, and `folder` is the working directory of its processes. */
export type FunctionFile = { readonly path: string; readonly name: string; readonly folder: string };

/** What a program in this process must not use, as it appears in `Project.usedCode`. */
const signsOfProcess = [
  // It might keep a lock or a port, before its first wait reveals it.
  /__async/,
  // Nodes in this process have no disk.
  /ADRIFT_DATA|"[^"\s]*sqlite[^"\s]*"|\b(?:writeFile|appendFile|createWriteStream)\b/,
  /\b(?:write|writev|writeFile|appendFile|open|copyFile|cp|rename|link|symlink|truncate|mkdir|mkdtemp|rm|rmdir|unlink)Sync\b/,
  // They have no uptime and no file descriptors of their own.
  /\bperformance\b(?:\.|\s*\})|\buptime\(|"(?:node:)?child_process"/,
];

const projects = new WeakMap<FunctionFile, Promise<Project>>();

/** Compiles a file's modules, once. @throws {UserError} if they have an error */
export function projectOf(file: FunctionFile): Promise<Project> {
  const project = projects.get(file) ?? compileProject(file);
  projects.set(file, project);
  return project;
}

/**
 * Does work with the program in this process.
 *
 * @param logs Where the nodes' output goes. Without it, that is dropped.
 * @returns `null` as soon as the program turns out to need processes
 * @throws {UserError} if it cannot be loaded
 */
export async function tryInProcess<Result>(
  file: FunctionFile,
  work: (program: Program) => Promise<Result>,
  logs?: LogTarget,
): Promise<Result | null> {
  const project = await projectOf(file);
  if (hasTopLevelAwait(project) || signsOfProcess.some((sign) => sign.test(project.usedCode))) return null;
  const watch = new AsyncWatch();
  const output = new CapturedOutput(watch, logs);
  try {
    const program = await programOf(project, file.name, watch);
    // Each node runs the files again.
    output.take();
    return output.hasEscaped ? null : await work(watched(program, watch, output));
  } catch (error) {
    if (error instanceof OutsideWorld || output.hasEscaped) return null;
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
      environment: process.env,
      hasWallClock: true,
      ownsOutput: true,
      bundleFolder: basename(temporary),
    });
  } finally {
    removePath(temporary);
  }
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
    if (watch.check() || hasWaited || output.hasEscaped) throw new OutsideWorld("the program is asynchronous");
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
