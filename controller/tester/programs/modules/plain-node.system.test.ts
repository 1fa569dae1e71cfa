/** A user's modules give the same result under plain Node and wherever Adrift loads them, as JavaScript and as TypeScript. */

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, onTestFinished, test } from "vitest";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { CleanupProcess } from "../../../base/child/cleanup-process.ts";
import { inVirtualTime, type ProgramCommand } from "../command.ts";
import { Supervisor } from "../process/supervisor.ts";
import { writeProject } from "../project.fixture.ts";
import { type FunctionFile, projectOf, withCommand } from "./function-file.ts";
import { prepareInProcess } from "./in-process.ts";
import { loadExports } from "./load-model.ts";
import { type TrickyProject, trickyProjects } from "./tricky-modules.fixture.ts";

/** A program that sends the result at its start, and also has it as a field. */
const program = `import { result } from "./main.js";
  const start = (node) => (node?.send("c1", { type: "result", result }), {});
  export default Object.assign(start, { result });`;

describe.each(Object.entries(trickyProjects))("%s", (_title, project) => {
  test.each(["js", "ts"])("as .%s files", async (extension) => {
    const expected = await underPlainNode(project);
    const file = write(project, extension);

    expect(await asProcess(file), "as a process").toEqual(expected);
    expect(resultOf((await loadExports(file.path, file.name)).default), "as a model file").toEqual(expected);

    const runModules = await prepareInProcess(await projectOf(file));
    expect(runModules !== null, "fits in this process").toBe(project.fitsInProcess);
    if (runModules === null) return;
    const starts = [runModules(), runModules()].map((exports) => resultOf(exports.default));
    expect(starts, "in this process").toEqual([expected, expected]);
  });
});

function write({ files }: TrickyProject, extension: string): FunctionFile {
  const folder = temporaryFolder();
  const all = Object.entries({ ...files, "program.js": program, "package.json": '{ "type": "module" }' });
  writeProject(folder, Object.fromEntries(all.map(([path, text]) => [path.replace(/\.js$/, `.${extension}`), text])));
  const name = `program.${extension}`;
  return { path: join(folder, name), name, folder };
}

async function underPlainNode(project: TrickyProject): Promise<unknown> {
  const script = 'import { result } from "./main.js"; console.log(JSON.stringify(result));';
  const { folder } = write(project, "js");
  writeProject(folder, { "print.js": script });
  return JSON.parse((await promisify(execFile)(process.execPath, ["print.js"], { cwd: folder })).stdout);
}

function resultOf(start: unknown): unknown {
  return JSON.parse(JSON.stringify(Object(start).result));
}

/** Starts the program in virtual time, and returns what it sends. */
function asProcess(file: FunctionFile): Promise<unknown> {
  const cleanup = new CleanupProcess();
  onTestFinished(() => cleanup.release());
  const init = { src: "c0", dest: "n0", body: { type: "init", node_id: "n0", node_ids: ["n0"] }, at: 0 };
  const run = (command: ProgramCommand) =>
    new Promise((resolve, reject) => {
      const node: Supervisor = new Supervisor("n0", inVirtualTime(command, {}), { follow: () => undefined }, cleanup, {
        onLine(line) {
          const { body } = JSON.parse(line);
          if (body.obstacle !== undefined) reject(new Error(line));
          if (body.type === "result") resolve(body.result);
        },
        onFailure: ({ lastErrors }) => reject(new Error(lastErrors.join("\n"))),
      });
      onTestFinished(() => node.kill());
      node.send(JSON.stringify(init));
    });
  return withCommand(file, cleanup, run);
}
