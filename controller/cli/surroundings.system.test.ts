import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { temporaryFolder } from "../../test/folders.fixture.ts";
import { lacks } from "../../test/parts.fixture.ts";
import { builtCommand } from "../base/command.fixture.ts";

const command = [process.execPath, await builtCommand()];

type Started = { readonly child: ChildProcess; readonly status: Promise<number | null>; out: string; err: string };

let folder = "";
let all: Started[] = [];

beforeEach(() => {
  folder = temporaryFolder();
  all = [];
});

afterEach(async () => {
  for (const { child } of all) child.kill("SIGINT");
  await Promise.all(all.map(({ status }) => status));
  chmodSync(folder, 0o700);
});

function start([program = "", ...args]: readonly string[], cwd = folder, env = process.env): Started {
  const child = spawn(program, args, { cwd, env });
  const started = { child, status: once(child, "close").then(([status]) => status), out: "", err: "" };
  child.stdout.on("data", (piece) => (started.out += piece));
  child.stderr.on("data", (piece) => (started.err += piece));
  all.push(started);
  return started;
}

/** Waits until a command serves its page, and returns the address; `null` if it has ended instead. */
async function pageOf(started: Started): Promise<string | null> {
  const address = () => /http:\S+/.exec(started.out)?.[0] ?? null;
  await expect.poll(() => address() !== null || started.child.exitCode !== null).toBe(true);
  return address();
}

const isRoot = process.getuid?.() === 0;

describe.skipIf(isRoot && lacks("setpriv"))("given a folder that cannot be written", () => {
  const restricted = [...(isRoot ? ["setpriv", "--bounding-set=-dac_override"] : []), ...command];

  beforeEach(() => {
    writeFileSync(join(folder, "echo.ts"), "export default () => ({ echo: ({ echo }) => ({ echo }) });");
    chmodSync(folder, 0o500);
  });

  test.each([
    ["lab 14", 64, /my-labs.*: no permission/],
    ["init", 64, /no permission/],
    ["open --export site", 64, /site: no permission/],
    ["broker --mosquitto --write rules", 64, /rules: no permission/],
    ["up --data data", 64, /data: this user may not write/],
    ["demo", 0, /This run is not stored/],
    ["test -w echo --time-limit 1 echo.ts", 0, /This run is not stored/],
  ])("then %s says so in one line, and ends with %d", async (args, status, message) => {
    const started = start([...restricted, ...args.split(" ")]);
    expect(await started.status).toBe(status);
    expect(started.err.trimEnd().split("\n")).toEqual([expect.stringMatching(message)]);
  });

  test("when it is the temporary folder, then the message names the variable to set", async () => {
    const started = start([...restricted, "up"], folder, { ...process.env, TMPDIR: folder });
    expect(await started.status).toBe(64);
    expect(started.err).toMatch(/^The temporary folder .* Set TMPDIR .*\n$/);
  });
});

describe("given commands that start together", () => {
  const up = [...command, "up", "--bench", "three-boards"];

  test("when they are benches and pages in folders of their own, then all run, on different ports", async () => {
    const open = [...command, "open", "--no-browser"];
    for (const [at, words] of [up, up, open, open].entries()) {
      mkdirSync(join(folder, String(at)));
      start(words, join(folder, String(at)));
    }
    const pages = await Promise.all(all.map(pageOf));
    expect(all.map(({ err }) => err)).toEqual(["", "", "", ""]);
    expect(new Set(pages).size).toBe(4);
  });

  test("when they are benches in one folder, then one is refused, and clients find the other", async () => {
    const both = [start(up), start(up)];
    const pages = await Promise.all(both.map(pageOf));
    const refused = both.filter((_, at) => pages[at] === null);
    expect(await Promise.all(refused.map(({ status }) => status))).toEqual([64]);
    expect(refused[0]?.err).toContain("three-boards already runs in");
    expect(await start([...command, "put", "x", "1", "--timeout", "2m"]).status).toBe(0);
  });

  test("when they are runs in one folder, then each is stored", async () => {
    const demos = [start([...command, "demo"]), start([...command, "demo"])];
    expect(await Promise.all(demos.map(({ status }) => status))).toEqual([0, 0]);
    expect(demos.map(({ err }) => err)).toEqual(["", ""]);
    expect(readdirSync(join(folder, "runs"))).toHaveLength(4);
  });

  test("when they create keys in one folder, then each succeeds or names the other, and the keys match", async () => {
    for (const started of [start([...command, "init"]), start([...command, "init"])]) {
      await started.status;
      expect(started.err).toMatch(/^$|another command writes there/);
    }
    expect(await start([...command, "init"]).status).toBe(0);
  });
});
