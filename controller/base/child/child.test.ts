import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { Child, forkModule, parentEnvironment } from "./child.ts";

const folder = useTemporaryFolder();

function moduleWith(name: string, code: string): URL {
  const url = pathToFileURL(join(folder, `${name} #1.mjs`));
  writeFileSync(url, `import { joinParent } from "${new URL("./parent.mjs", import.meta.url)}";\n${code}`);
  return url;
}

test("given a child that has ended, then its last messages still arrive, and sending does no harm", async () => {
  const code = `const send = joinParent();
    process.once("message", (order) => { send(order); send("last"); process.exitCode = 3; });`;
  const child = new Child<string, string>(forkModule(moduleWith("echo", code)));
  child.send("first");
  await once(child.process, "close");
  child.send("late");
  expect([await child.receive(), await child.receive(), await child.receive()]).toEqual(["first", "last", null]);
  expect([child.endedWith, child.status]).toEqual(["status 3", 3]);
});

test("given a child that cannot start, then it has ended with that error", async () => {
  const child = new Child(forkModule(moduleWith("unused", ""), { execPath: join(folder, "missing") }));
  child.send("order");
  await child.end();
  expect([await child.receive(), child.endedWith]).toEqual([null, expect.stringContaining("ENOENT")]);
  expect(child.status).toBeNull();
});

test.each([
  ["computes", 'joinParent(); process.stdout.write("now", () => { for (;;); });'],
  ["starts", 'const { ppid } = process; console.log("now"); while (process.ppid === ppid); joinParent(); for (;;);'],
])("when the parent is killed while its child %s, then the child ends", async (name, code) => {
  const program = `process.env.${Object.keys(parentEnvironment)} = process.pid;
    child_process.fork(new URL("${moduleWith(name, code)}"), { execArgv: [] });`;
  const parent = spawn(process.execPath, ["--eval", program]);
  await once(parent.stdout, "data");
  parent.kill("SIGKILL");
  // The child shares the parent's output, which closes only when both have ended.
  expect(await once(parent, "close")).toEqual([null, "SIGKILL"]);
});
