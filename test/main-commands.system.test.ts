/** The main commands of the installed package. They need no shell, so that a workflow can run them on Windows and macOS too. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { useTemporaryFolder } from "./folders.fixture.ts";
import { install, pack, userEnv } from "./npm.fixture.ts";

const folder = useTemporaryFolder();
const project = join(folder, "Renée Smith");

beforeAll(async () => install(project, await pack(folder)));

/** Starts a command of Adrift, whose words are separated by spaces. It ends with the test at the latest. */
function start(command: string) {
  const args = ["node_modules/adrift-raft/bin/adrift.mjs", ...command.split(" ")];
  const child = spawn(process.execPath, args, { cwd: project, env: userEnv, stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (text) => {
      output += text;
    });
  }
  const ended = once(child, "close");
  const kill = async () => {
    child.kill("SIGKILL");
    await ended;
  };
  onTestFinished(kill);
  return { ended, kill, output: () => output };
}

/** Runs a command, checks its exit status, and returns its output. */
async function run(command: string, status = 0): Promise<string> {
  const { ended, output } = start(command);
  expect(await ended, `adrift ${command}\n${output()}`).toEqual([status, null]);
  return output();
}

/** Starts a command, and waits for the address of its page. */
async function serve(command: string) {
  const { output, kill } = start(command);
  await expect.poll(output).toMatch(/http:\S+\s/);
  return { kill, address: /http:\S+/.exec(output())?.[0] ?? "" };
}

function copySolution(solution: string, labsFolder: string): void {
  cpSync(`docs/labs/05-votes/${solution}`, join(project, labsFolder, "05-votes/votes.ts"));
}

test("the demo is valid, and its run can be replayed", async () => {
  expect(await run("demo")).toMatch(/^VALID/m);
  expect(await run("replay latest --json")).toContain('"same": true');
});

test("the page is served with its scripts, and can be exported", async () => {
  const { address } = await serve("open --no-browser");
  const files = ["tab.js", "worker.js", "labs.html", "labs.js"];
  for (const file of ["", ...files]) expect((await fetch(address + file)).status, file).toBe(200);
  await run("open --export site");
  expect(readdirSync(join(project, "site"))).toEqual(expect.arrayContaining(["index.html", ...files]));
});

test("a lab fails with its starting file, and passes with the answer", async () => {
  expect(await run("lab 5 --once", 1)).toContain("✗ one leader");
  copySolution("answer/votes.ts", "my-labs");
  expect(await run("lab 5 --once")).toContain("✓ one leader");
});

test("grading distinguishes a right submission from a wrong one", async () => {
  copySolution("answer/votes.ts", "class/ada/my-labs");
  copySolution("wrong/prefers-the-longer-log.ts", "class/bob/my-labs");
  await run("lab --grade class --yes --csv grades.csv", 1);
  expect(readFileSync(join(project, "grades.csv"), "utf8")).toMatch(/^"ada",1,passed.*^"bob",0,failed/ms);
});

test("a node in TypeScript is tested under faults", async () => {
  writeFileSync(join(project, "paxos.ts"), 'export { multiPaxosStore as default } from "adrift-raft/node";');
  expect(await run("test -w lin-kv --nemesis all --rate 20 paxos.ts")).toMatch(/^VALID/m);
});

test("a node is tested as a separate process", async () => {
  const source = 'import { serve } from "adrift-raft/node";\nserve(() => ({ echo: ({ echo }) => ({ echo }) }));';
  writeFileSync(join(project, "echo.mjs"), source);
  expect(await run("test -w echo --node-count 1 --time-limit 2 -- node echo.mjs")).toMatch(/^VALID/m);
});

test("a local cluster is backed up, and the restored cluster has the value from before the backup", async () => {
  const original = await serve("up --bench three-boards --data original");
  await run("put x before --timeout 2m");
  await run("backup saved.backup --timeout 1m");
  await run("put x after --timeout 2m");
  expect(await run("get x --timeout 2m")).toBe("after\n");
  await original.kill();

  await run("restore saved.backup --bench three-boards --data restored --yes");
  await serve("up --bench three-boards --data restored");
  expect(await run("get x --timeout 2m")).toBe("before\n");
});
