import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { createTestShell } from "../../base/shell.fixture.ts";

describe.skipIf(process.platform === "win32").each([
  ["no Go", null, /no command go on this machine\. Install Go 1\.25/],
  ["an old Go", "go1.22.5", /needs a newer Go, but this machine has 1\.22\.5\. Install Go 1\.25/],
])("given %s", (_what, version, refusal) => {
  function useMachine() {
    const programs = temporaryFolder();
    if (version !== null) writeFileSync(join(programs, "go"), `#!/bin/sh\necho ${version}\n`, { mode: 0o755 });
    const shell = createTestShell();
    vi.stubEnv("PATH", programs);
    onTestFinished(() => {
      vi.unstubAllEnvs();
      shell.remove();
    });
    return shell;
  }

  test("then each command that needs Go refuses before it prints anything else", async () => {
    const { adrift } = useMachine();
    const file = "my-labs/19-your-own-raft/raft.go";
    for (const line of ["lab 19 --language go", "lab 19 --open", "lab 23", `test --stage elect -- ${file}`])
      expect(await adrift(line.split(" ")), line).toEqual({ status: 64, out: "", err: expect.stringMatching(refusal) });
    expect((await adrift(["lab", "19", "--language", "typescript"])).out).toContain("a leader is elected");
  });

  test("then a teacher is warned before the first submission is graded", async () => {
    const { adrift, folder } = useMachine();
    mkdirSync(join(folder, "class/ada"), { recursive: true });
    writeFileSync(join(folder, "class/ada/raft.go"), "package main\n");
    const { status, err } = await adrift(["lab", "--grade", "class", "--yes"]);
    expect([status, err.split("\n")[0]]).toEqual([2, expect.stringMatching(refusal)]);
  });
});
