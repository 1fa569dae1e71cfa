import { execFileSync, spawn, spawnSync } from "node:child_process";
import { on } from "node:events";
import { truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, it } from "vitest";
import { lacks } from "../../test/parts.fixture.ts";
import { createTestShell } from "../base/shell.fixture.ts";
import { hopeless } from "../check/hard-history.fixture.ts";

const shell = createTestShell();
afterAll(() => shell.remove());

const command = fileURLToPath(new URL("../../bin/adrift.mjs", import.meta.url));
const write = (value: string): string => `0 :invoke :write ${value}\n0 :ok :write ${value}\n`;

it("given a history that fills the heap, then its verdict is unknown, and the next file is still checked", () => {
  writeFileSync(join(shell.folder, "large.txt"), write(`[${"[] ".repeat(1_000)}]`).repeat(2_000));
  writeFileSync(join(shell.folder, "small.txt"), write("1"));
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

const writeHard = () =>
  writeFileSync(
    join(shell.folder, "hard.jsonl"),
    [..."abcdefgh"]
      .flatMap(hopeless)
      .map((event) => JSON.stringify(event))
      .join("\n"),
  );

it("given --time-limit, then the search ends there, and names its keys", async () => {
  writeHard();
  const { status, out } = await shell.adrift(["check", "hard.jsonl", "--time-limit", "300ms", "--json"]);
  expect([status, JSON.parse(out).reason]).toEqual([2, expect.stringMatching(/time limit of 0.3 s. Key "a"/)]);
});

it.skipIf(lacks("pgrep", "ps")).each(["SIGTERM", "SIGKILL"])(
  "given %s while a terminal shows the progress, then the search ends",
  async (signal) => {
    writeHard();
    const terminal = "data:text/javascript,process.stderr.isTTY=true";
    const words = ["--import", terminal, command, "check", "hard.jsonl", "--time-limit", "1h"];
    const child = spawn(process.execPath, words, { cwd: shell.folder, env: { ...process.env, TERM: "xterm" } });
    for await (const [piece] of on(child.stderr, "data", { close: ["end"] })) if (piece.includes("0 of 8 keys")) break;
    const checker = execFileSync("pgrep", ["-P", `${child.pid}`, "-f", "checker-process"], { encoding: "utf8" }).trim();
    child.kill(signal);
    const stateOf = () => spawnSync("ps", ["-o", "stat=", "-p", checker], { encoding: "utf8" }).stdout;
    await expect.poll(stateOf, { timeout: 20_000 }).toMatch(/^Z|^$/);
  },
);
