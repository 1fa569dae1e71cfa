/** The commands that docs/reference/installation.md lists as tested with Node for Windows. */

import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { useTemporaryFolder } from "../folders.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { type Started, Wine, wineParts } from "./wine.fixture.ts";

const folder = useTemporaryFolder();

describe.skipIf(lacks(...wineParts))("given the installed package and Node for Windows, under Wine", () => {
  const wine = new Wine(folder);
  beforeAll(() => wine.install());
  afterAll(() => wine.stop());

  /** Starts a command, and waits for the address of its page. The command ends with the test. */
  async function serve(command: string): Promise<Started & { readonly address: string }> {
    const started = wine.start(command);
    onTestFinished(() => kill(started));
    await expect.poll(started.output).toMatch(/http:\S+\s/);
    return { ...started, address: /http:\S+/.exec(started.output())?.[0] ?? "" };
  }

  async function kill({ child, ended }: Started): Promise<void> {
    child.kill("SIGKILL");
    await ended;
  }

  function copySolution(solution: string, labsFolder: string): void {
    cpSync(`docs/labs/05-votes/${solution}`, join(wine.project, labsFolder, "05-votes/votes.ts"));
  }

  test("then the demo is valid, and its run can be replayed", async () => {
    expect(await wine.run("demo")).toMatch(/^VALID/m);
    expect(await wine.run("replay latest --json")).toContain('"same": true');
  });

  test("then the page is served with its scripts, and can be exported", async () => {
    const { address } = await serve("open --no-browser");
    const files = ["tab.js", "worker.js", "labs.html", "labs.js"];
    for (const file of ["", ...files]) expect((await fetch(address + file)).status, file).toBe(200);
    await wine.run("open --export site");
    expect(readdirSync(join(wine.project, "site"))).toEqual(expect.arrayContaining(["index.html", ...files]));
  });

  test("then a lab fails with its starting file, and passes with the answer", async () => {
    expect(await wine.run("lab 5 --once", 1)).toContain("✗ one leader");
    copySolution("answer/votes.ts", "my-labs");
    expect(await wine.run("lab 5 --once")).toContain("✓ one leader");
  });

  test("then grading distinguishes a right submission from a wrong one", async () => {
    copySolution("answer/votes.ts", "class/ada/my-labs");
    copySolution("wrong/prefers-the-longer-log.ts", "class/bob/my-labs");
    await wine.run("lab --grade class --yes --csv grades.csv", 1);
    expect(readFileSync(join(wine.project, "grades.csv"), "utf8")).toMatch(/^"ada",1,passed.*^"bob",0,failed/ms);
  });

  test("then a node in TypeScript is tested under faults", async () => {
    writeFileSync(join(wine.project, "paxos.ts"), 'export { multiPaxosStore as default } from "adrift-raft/node";');
    expect(await wine.run("test -w lin-kv --nemesis all --rate 20 paxos.ts")).toMatch(/^VALID/m);
  });

  test("then a node is tested as a separate process", async () => {
    const source = 'import { serve } from "adrift-raft/node";\nserve(() => ({ echo: ({ echo }) => ({ echo }) }));';
    writeFileSync(join(wine.project, "echo.mjs"), source);
    expect(await wine.run("test -w echo --node-count 1 --time-limit 2 -- node echo.mjs")).toMatch(/^VALID/m);
  });

  test("then a local cluster is backed up, and the restored cluster has the value from before the backup", async () => {
    const original = await serve("up --bench three-boards --data original");
    await wine.run("put x before --timeout 2m");
    await wine.run("backup saved.backup --timeout 1m");
    await wine.run("put x after --timeout 2m");
    expect(await wine.run("get x --timeout 2m")).toBe("after\n");
    await kill(original);

    await wine.run("restore saved.backup --bench three-boards --data restored --yes");
    await serve("up --bench three-boards --data restored");
    expect(await wine.run("get x --timeout 2m")).toBe("before\n");
  });
});
