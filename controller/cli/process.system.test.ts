import { spawn } from "node:child_process";
import { closeSync, existsSync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { useTemporaryFolder } from "../../test/folders.fixture.ts";
import { runAdriftSync, startAdrift } from "../base/adrift-process.fixture.ts";
import { builtCommand } from "../base/command.fixture.ts";

const command = await builtCommand();
const folder = useTemporaryFolder();

describe("the process of a command", () => {
  it("given a reader that closes the pipe, then it continues silently and exits with its verdict", async () => {
    const { child, ended } = startAdrift(["demo"], { cwd: folder });
    child.stdout.destroy();
    const { status, err } = await ended;
    expect({ status, err }).toEqual({ status: 0, err: "" });
  });

  it.skipIf(!existsSync("/dev/full"))(
    "given that its output goes to a full disk, then it reports the error, and fails",
    async () => {
      const full = openSync("/dev/full", "w");
      const child = spawn(process.execPath, [command, "--help"], { cwd: folder, stdio: ["ignore", full, "pipe"] });
      closeSync(full);
      let err = "";
      child.stderr?.on("data", (piece: Buffer) => {
        err += piece.toString();
      });
      const status = await new Promise((resolve) => child.once("close", resolve));
      expect({ status, err }).toEqual({
        status: 1,
        err: expect.stringMatching(/^The output could not be written.*ENOSPC.*\n$/),
      });
    },
  );

  it("given many simulations in one command, then Node warns of no leak", async () => {
    writeFileSync(join(folder, "short.yaml"), "duration: 1s\n");
    // No client notices this mutant without a restart, so many seeds are tried.
    const args = ["run", "short.yaml", "--mutant", "forgets-its-term"];
    const { err } = await startAdrift(args, { cwd: folder }).ended;
    expect(err).toBe("");
  });

  it("given wrong arguments, then its status is 64", () => {
    expect(runAdriftSync(["run", "--seed", "x"], { cwd: folder }).status).toBe(64);
  });
});
