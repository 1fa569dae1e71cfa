/** The kernel's guard stops a program in any language before it changes one of the user's files. */

import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { hashesIn, useTemporaryFolder } from "../../../../test/folders.fixture.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { CleanupProcess } from "../../../base/child/cleanup-process.ts";
import { RunGuard, strongestGuarding } from "./run-guard.ts";

describe.runIf(process.platform === "linux")("a shell command", () => {
  const [users, own] = [useTemporaryFolder(), useTemporaryFolder()];
  const cleanup = new CleanupProcess();
  afterAll(() => cleanup.release());
  beforeAll(() => {
    for (const name of ["folder", ".cache"]) mkdirSync(join(users, name));
    writeFileSync(join(users, "file"), "the user's data");
    writeFileSync(join(own, "own"), "");
    symlinkSync(users, join(own, "linked"));
    symlinkSync(join(users, "new"), join(own, "dangling"));
  });

  async function run(script) {
    const before = hashesIn(users);
    const guards = await RunGuard.open(await strongestGuarding(cleanup), cleanup);
    const environment = { PATH: process.env.PATH, ADRIFT_FILES: JSON.stringify({ testFolder: own }) };
    const command = guards.commandFor({ file: "sh", args: ["-ec", script], folder: own, environment });
    const { status, stderr } = spawnSync(command.file, command.args, { cwd: own, env: command.environment });
    const reason = guards.close().stop?.reason;
    expect(hashesIn(users)).toEqual(before);
    return { status, reason, errors: String(stderr) };
  }

  test.each([
    ["echo x > linked/file", "file"],
    ["echo x >> linked/folder/../file", "file"],
    ["echo x > dangling", "new"],
    ["cd linked; truncate -s 0 file", "file"],
    ["cp own linked/new", "new"],
    ["echo x > linked/.cache/new", ".cache/new"],
    ["mv own linked/file", "file"],
    ["mv linked/file moved", "file"],
    ["rm -r linked/folder", "folder"],
    ["find linked/ -type f -delete", "file"],
    ["mkdir -p linked/folder/sub", "folder/sub"],
    ["ln linked/file hard", "file"],
    ["ln -s own linked/new", "new"],
    ["chmod 600 linked/file", "file"],
    ["touch -c linked/folder", "folder"],
  ])("`%s` is stopped, with the file's name", async (script, name) => {
    expect((await run(script)).reason).toContain(`before it could change ${join(users, name)}, of which`);
  });

  test.skipIf(lacks("git"))("may ask Git for the status of the user's repository, but not add to it", async () => {
    spawnSync("sh", ["-c", "git init && git add file && touch -d yesterday file"], { cwd: users });
    expect(await run("cd linked; git status")).toEqual({ status: 0, reason: undefined, errors: "" });
    expect((await run("cd linked; git add file")).reason).toContain("index.lock");
  });

  test("goes on if it changes nothing of the user's", async () => {
    const temporary = join(tmpdir(), `guard-${process.pid}`);
    onTestFinished(() => rmSync(temporary, { recursive: true, force: true }));
    const script = `
      cat linked/file > copy; chmod 600 copy; mv copy other; rm other
      mkdir -p linked/folder; rm -f linked/missing; ln -s linked/file link; rm link
      echo x > /dev/null; echo x | tee /dev/stdout | cat
      mkdir ${temporary}; echo x > ${temporary}/a; echo x >> ${temporary}/a`;
    expect(await run(script)).toEqual({ status: 0, reason: undefined, errors: "" });
  });
});
