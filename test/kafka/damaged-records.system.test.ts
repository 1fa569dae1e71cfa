/** Backups, restores and recoveries of a partition with damaged batches, under `adrift up` and with a stock client. */

import { spawn } from "node:child_process";
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { startAdrift } from "../../controller/base/adrift-process.fixture.ts";
import { endOf } from "../../controller/base/command.fixture.ts";
import { reservePort } from "../../controller/base/ports.ts";
import { useTemporaryFolder } from "../folders.fixture.ts";
import { lacks } from "../parts.fixture.ts";

const folder = useTemporaryFolder();
const path = (name: string): string => join(folder, name);
const erase = (name: string): void => rmSync(path(name), { recursive: true, force: true });
const patience = { timeout: 90_000, interval: 250 };
const boards = ["pi-1", "pi-2", "pi-3"];
/** Each is a batch, and the first 24 lie in closed segments. */
const offsets = Array.from({ length: 30 }, (_, offset) => offset);
const data = "--bench bench.yaml --data data";
let stop = async (): Promise<unknown> => undefined;

async function adrift(line: string, expectedStatus = 0): Promise<string> {
  const { status, out, err } = await startAdrift(line.split(" "), { cwd: folder }).ended;
  expect(status, err).toBe(expectedStatus);
  return out;
}

async function up(...more: string[]): Promise<void> {
  const words = ["up", ...data.split(" "), "--port", String(await reservePort()), ...more];
  const { child, ended, output } = startAdrift(words, { cwd: folder });
  stop = () => {
    child.kill("SIGINT");
    return ended;
  };
  await vi.waitFor(() => expect(output()).toContain("leads, in term"), patience);
}

async function kcat(input: string, ...words: string[]): Promise<string> {
  const { protocols } = JSON.parse(readFileSync(path(".adrift/up.json"), "utf8"));
  const child = spawn("kcat", ["-b", protocols.kafka.map(({ address }) => address).join(), "-t", "orders", ...words]);
  child.stdin.end(input);
  return (await endOf(child)).out;
}

function segmentsOf(board: string): readonly string[] {
  const files = readdirSync(path(`data/${board}/kafka`)).filter((file) => file.endsWith(".batches"));
  return files.sort().map((file) => path(`data/${board}/kafka/${file}`));
}

function damage(board: string, ...damaged: number[]): void {
  const values = new RegExp(`<(${damaged.join("|")})>\\.\\.`, "g");
  for (const file of segmentsOf(board))
    writeFileSync(file, readFileSync(file, "latin1").replace(values, "<$1>!."), "latin1");
}

function untilInSync(): Promise<void> {
  return vi.waitFor(async () => expect(await kcat("", "-L")).toMatch(/isrs: \d,\d,\d/), patience);
}

/** Each board stores all records but the lost ones, and a consumer reads them at their offsets. */
async function expectAllBut(...lost: number[]): Promise<void> {
  const kept = offsets.filter((offset) => !lost.includes(offset)).map(String);
  await vi.waitFor(() => {
    for (const board of boards) {
      const stored = segmentsOf(board).map((file) => readFileSync(file, "latin1"));
      expect(stored.join().match(/\d+(?=>\.\.)/g), board).toEqual(kept);
    }
  }, patience);
  await untilInSync();
  expect((await kcat("", "-C", "-e", "-q", "-f", "%o ")).trim().split(" ")).toEqual(kept);
}

describe.skipIf(lacks("kcat"))("given a partition with three replicas", () => {
  beforeAll(async () => {
    vi.stubEnv("XDG_STATE_HOME", folder);
    writeFileSync(path("bench.yaml"), "boards: 3\ntiming: sd-card\n");
    await up();
    await adrift("topics create orders --partitions 1 --config segment.bytes=200000");
    const values = offsets.map((offset) => `<${offset}>`.padEnd(25_000, "."));
    await kcat(values.join("\n"), "-P", "-X", "enable.idempotence=true", "-X", "batch.num.messages=1");
    await expectAllBut();
    await stop();
    cpSync(path("data"), path("intact"), { recursive: true });
  });
  beforeEach(() => {
    erase("data");
    cpSync(path("intact"), path("data"), { recursive: true });
  });
  afterEach(() => stop());

  test("when each has damage, then a backup lacks only what all have lost, and a new follower copies the rest", async () => {
    for (const [place, board] of boards.entries()) damage(board, 0, 3 + place, 12);
    await up();
    await untilInSync();
    const said = await adrift("backup monday.backup --timeout 20s", 1);
    expect(said).toMatch(/, incomplete\.\n.*orders\/0: offset 0 and offset 12\n/s);
    const { lost } = JSON.parse(await adrift("backup partial.backup --timeout 20s --partial --json", 1));
    expect(lost).toHaveLength(2);
    const { problems } = JSON.parse(await adrift("status --json"));
    expect(problems).toContainEqual(
      expect.objectContaining({ kind: "damagedRecords", what: expect.stringContaining("orders/0") }),
    );
    await stop();
    expect(await adrift(`restore monday.backup ${data} --yes`)).toContain("orders/0: offset 0 and offset 12\n");
    await up();
    await expectAllBut(0, 12);
    expect(await adrift("status --json")).not.toContain("damagedRecords");
    await stop();
    erase("data/pi-1");
    await up("--rejoin", "pi-1");
    await expectAllBut(0, 12);
  });

  test("when a start has truncated the logs, then a recovery from one keeps the batches behind the damage", async () => {
    for (const board of boards) damage(board, 26);
    await up();
    await vi.waitFor(() => expect(readFileSync(segmentsOf("pi-2").at(-1)).includes("<27>")).toBe(false), patience);
    await stop();
    damage("pi-2", 5);
    for (const board of ["pi-1", "pi-3"]) erase(`data/${board}`);
    expect(await adrift(`recover ${data} --yes`)).toMatch(/orders\/0: offset 5(,| and) offset 26/);
    await up();
    await expectAllBut(5, 26);
  });
});
