import { spawnSync } from "node:child_process";
import { truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, it } from "vitest";
import { createTestShell } from "../base/shell.fixture.ts";

const shell = createTestShell();
afterAll(() => shell.remove());

const write = (value: string): string => `0 :invoke :write ${value}\n0 :ok :write ${value}\n`;

it("given a history that fills the heap, then its verdict is unknown, and the next file is still checked", () => {
  writeFileSync(join(shell.folder, "large.txt"), write(`[${"[] ".repeat(1_000)}]`).repeat(2_000));
  writeFileSync(join(shell.folder, "small.txt"), write("1"));
  const command = fileURLToPath(new URL("../../bin/adrift.mjs", import.meta.url));
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ["--max-old-space-size=48", command, "check", "large.txt", "small.txt"],
    { cwd: shell.folder, encoding: "utf8" },
  );
  expect({ status, stderr }).toEqual({ status: 2, stderr: "" });
  expect(stdout).toMatch(/^UNKNOWN +large.txt +The check ran out of memory.*\nVALID +small.txt/);
});

it("given a file above the limit, then it is refused by its size", async () => {
  const path = join(shell.folder, "huge.edn");
  writeFileSync(path, "");
  truncateSync(path, 4 * 2 ** 30 + 1);
  const { status, err } = await shell.adrift(["check", "huge.edn"]);
  expect({ status, err }).toEqual({ status: 64, err: expect.stringContaining("larger than 4 GiB") });
});
