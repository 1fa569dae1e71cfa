/** Data directories that are damaged, mixed up, restored or copied, under `adrift up`. Each test starts from a backup of one cluster. */

import { spawn } from "node:child_process";
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { parse } from "yaml";
import { startAdrift } from "../controller/base/adrift-process.fixture.ts";
import { endOf } from "../controller/base/command.fixture.ts";
import { reservePort } from "../controller/base/ports.ts";
import { findPrograms } from "../controller/bench/local/programs.ts";
import { readUpFile } from "../controller/bench/local/up-file.ts";
import { useTemporaryFolder } from "./folders.fixture.ts";
import { lacks } from "./parts.fixture.ts";

const folder = useTemporaryFolder();
const path = (name: string): string => join(folder, name);
const patience = { timeout: 90_000, interval: 250 };
const adrift = (...words: string[]) => startAdrift(words, { cwd: folder }).ended;
let stop = async (): Promise<unknown> => undefined;
let printed = (): string => "";

async function up(line = "up --bench bench.yaml --data data"): Promise<void> {
  const words = [...line.split(" "), "--port", String(await reservePort())];
  const { child, ended, output } = startAdrift(words, { cwd: folder });
  printed = output;
  stop = () => {
    child.kill("SIGINT");
    return ended;
  };
  await vi.waitFor(() => expect(printed()).toContain("leads, in term"), patience);
}

function replace(target: string, source: string | null): void {
  rmSync(path(target), { recursive: true, force: true });
  if (source !== null) cpSync(path(source), path(target), { recursive: true });
}

function kcat(input: string, ...words: string[]) {
  const { protocols } = JSON.parse(readFileSync(path(".adrift/up.json"), "utf8"));
  const child = spawn("kcat", ["-b", protocols.kafka.map(({ address }) => address).join(), "-t", "t", ...words]);
  child.stdin.end(input);
  return endOf(child);
}

async function write(value: string): Promise<void> {
  await vi.waitFor(async () => expect(await adrift("put", "x", value)).toMatchObject({ status: 0 }), patience);
  expect(await kcat(value, "-P", "-X", "enable.idempotence=true")).toMatchObject({ status: 0 });
}

/** All three boards are in sync, and each has exactly these records in its own files. */
async function expectWhole(...values: string[]): Promise<void> {
  await vi.waitFor(async () => {
    expect((await kcat("", "-L")).out).toMatch(/isrs: \d,\d,\d/);
    expect((await kcat("", "-C", "-e", "-q")).out.trim().split("\n")).toEqual(values);
    for (const board of ["pi-1", "pi-2", "pi-3"]) {
      const files = readdirSync(path(`data/${board}/kafka`)).filter((file) => file.endsWith(".batches"));
      const stored = files.map((file) => readFileSync(path(`data/${board}/kafka/${file}`), "latin1")).join();
      expect(stored.match(/value-[a-z]+/g), board).toEqual(values);
    }
  }, patience);
  expect((await adrift("get", "x")).out).toContain(values.at(-1));
}

/** Stops the bench, and runs the command that it has offered for pi-1. */
async function followAdvice(): Promise<void> {
  const [line] = await vi.waitUntil(() => /up --bench .* --rejoin pi-1/.exec(printed()), patience);
  expect((await adrift("get", "x")).out).toContain("value-new");
  await stop();
  await up(line);
  await expectWhole("value-old", "value-new");
}

describe.skipIf(lacks("kcat"))("given a cluster of three boards", () => {
  beforeAll(async () => {
    writeFileSync(path("bench.yaml"), "boards: 3\ntiming: sd-card\n");
    const backups = { foreign: ["value-alien"], older: ["value-old"], latest: ["value-old", "value-new"] };
    for (const [backup, values] of Object.entries(backups)) {
      if (values.length === 1) replace("data", null);
      await up();
      await write(values.at(-1));
      await expectWhole(...values);
      await stop();
      replace(backup, "data");
    }
  });
  beforeEach(() => replace("data", "latest"));
  afterEach(() => stop());

  test("when the whole folder is restored from a backup, then the cluster goes on from there", async () => {
    replace("data", "older");
    await up();
    await write("value-again");
    await expectWhole("value-old", "value-again");
    expect(printed()).not.toContain("died");
  });

  test("when a boot record is damaged, then the others start, and the offered command lets that board rejoin [cli/local/up.ts]", async () => {
    writeFileSync(path("data/pi-1/log/boot"), "garbage");
    writeFileSync(path("data/pi-2/boot"), "garbage");
    await up();
    await followAdvice();
    const [aside] = readdirSync(path("data/set-aside"));
    expect(readFileSync(path(`data/set-aside/${aside}/pi-1/log/boot`), "utf8")).toBe("garbage");
  });

  test("when a majority is to rejoin, then the command refuses, and moves nothing", async () => {
    const refused = await adrift(..."up --bench bench.yaml --data data --rejoin pi-1 pi-2".split(" "));
    expect(refused).toMatchObject({ status: 64, err: expect.stringContaining("no majority") });
    expect(readdirSync(path("data"))).not.toContain("set-aside");
  });

  test("when one board is restored from a backup while all are off, then it stops", async () => {
    replace("data/pi-1", "older/pi-1");
    await up();
    await expect.poll(() => printed(), patience).toContain("may be a restored copy");
    await followAdvice();
  });

  test("when one board has the directory of another cluster, then status, doctor and its log name it", async () => {
    replace("data/pi-1", "foreign/pi-1");
    await up();
    await expect
      .poll(async () => (await adrift("status")).err, patience)
      .toMatch(/^pi-1: its data belongs to a cluster that was bootstrapped separately/);
    expect((await adrift("doctor")).out).toMatch(/wrong +pi-1.*\s+bootstrapped\s+separately/);
    expect(readFileSync(path("data/logs/pi-1.log"), "utf8")).toContain("separately bootstrapped clusters");
    expect((await adrift("get", "x")).out).toContain("value-new");
    await stop();
    for (const board of ["pi-2", "pi-3"]) replace(`data/${board}`, `foreign/${board}`);
    await up();
    await expectWhole("value-alien");
  });

  test.each([
    ["kafka", "older/pi-1/kafka"],
    ["kafka", "foreign/pi-1/kafka"],
    ["kafka", "latest/pi-2/kafka"],
    ["kafka/owner", null],
    ["log/peers", "foreign/pi-1/log/peers"],
  ])("when %s of one board is replaced by %s, then all boards have all data again", async (name, source) => {
    replace(`data/pi-1/${name}`, source);
    await up();
    await expectWhole("value-old", "value-new");
  });

  test("when a copy of a directory starts beside it, then the copy stops, and doctor names both", async () => {
    replace("copy", "data/pi-1");
    await up();
    await expectWhole("value-old", "value-new");
    const original = readFileSync(join(dirname(readUpFile(folder).control), "boards/pi-1.yaml"), "utf8");
    const withoutPorts = { zookeeper: null, redis: null, kafka: null };
    writeFileSync(path("copy.yaml"), JSON.stringify({ ...parse(original), ...withoutPorts, data: path("copy") }));
    const copy = spawn(process.execPath, [(await findPrograms()).board, "--config", path("copy.yaml")]);
    expect(await endOf(copy)).toMatchObject({
      err: "",
      status: 1,
      out: expect.stringContaining("pi-1 also runs as process"),
    });
    expect((await adrift("doctor")).out).toMatch(new RegExp(`wrong +pi-1.*two copies[^]*process\\s+${copy.pid}`));
    await write("value-next");
    await expectWhole("value-old", "value-new", "value-next");
    expect(printed()).not.toContain("died");
  });
});
