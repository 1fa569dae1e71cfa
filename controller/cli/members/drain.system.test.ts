import { spawn } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { lacks } from "../../../test/parts.fixture.ts";
import { startAdrift } from "../../base/adrift-process.fixture.ts";
import { endOf } from "../../base/command.fixture.ts";
import { reservePort } from "../../base/ports.ts";
import { createTestShell } from "../../base/shell.fixture.ts";
import { readPortAddresses } from "../../bench/local/up-file.ts";

describe.skipIf(lacks("kcat"))("the only replica of a topic, on three boards", () => {
  const shell = createTestShell();
  const cwd = shell.folder;
  const patience = { timeout: 120_000, interval: 500 };
  let bench: ReturnType<typeof startAdrift>;

  async function adrift(line: string): Promise<string> {
    const { status, out, err } = await shell.adrift(line.split(" "));
    return `${status} ${out}${err}`;
  }

  async function up(...words: readonly string[]): Promise<void> {
    const port = String(await reservePort());
    bench = startAdrift(["up", "--bench", "bench.yaml", "--data", "data", "--port", port, ...words], { cwd });
    await vi.waitFor(() => expect(bench.output()).toContain("leads, in term"), patience);
  }

  async function stop(): Promise<void> {
    bench.child.kill("SIGINT");
    await bench.ended;
  }

  function kcat(input: string, ...words: readonly string[]) {
    const child = spawn("kcat", ["-b", readPortAddresses(cwd, "kafka").join(), "-t", "orders", ...words]);
    child.stdin.end(input);
    return endOf(child);
  }

  /** Waits until all boards follow the leader, and returns the board that serves the topic. */
  async function holder(): Promise<string> {
    await expect.poll(() => adrift("members"), patience).toContain("topic orders has only 1 complete copy");
    return await vi.waitUntil(async () => {
      const { out } = await shell.adrift(["topics", "describe", "orders", "--json"]);
      return JSON.parse(out).result?.partitions[0].leader;
    }, patience);
  }

  async function expectRecords(): Promise<void> {
    expect(await kcat("", "-C", "-e", "-q", "-m", "60")).toMatchObject({ status: 0, out: "tea\ncake\n" });
  }

  beforeAll(async () => {
    writeFileSync(join(cwd, "bench.yaml"), "name: shop\nboards: 3\ntiming: sd-card\n");
    await up();
    expect(await adrift("topics create orders --partitions 1 --replicas 1 --timeout 1m")).toMatch(/^0 /);
    expect(await kcat("tea\ncake\n", "-P", "-X", "enable.idempotence=true")).toMatchObject({ status: 0 });
  });

  afterAll(async () => {
    await stop();
    shell.remove();
  });

  test("stays on a board that rejoins", async () => {
    const board = await holder();
    await stop();
    await up("--rejoin", board);
    expect(bench.output()).toContain(`${board} rejoins, but keeps its records`);
    expect(await holder()).toBe(board);
    await expectRecords();
  });

  test("moves before its board leaves, which sets its former copy aside when it returns", async () => {
    const board = await holder();
    expect(await adrift(`members remove ${board} --yes`)).toMatch(/^0 .*take over topic orders.*Done/s);
    await expectRecords();
    expect(await adrift(`members add ${board} --yes`)).toMatch(/^0 /);
    expect(await holder()).not.toBe(board);
    const aside = join(cwd, "data", board, "set-aside");
    const segments = () => readdirSync(aside, { recursive: true }).filter((file) => file.endsWith(".batches"));
    await expect
      .poll(
        () =>
          segments()
            .map((file) => readFileSync(join(aside, file)))
            .join(),
        patience,
      )
      .toContain("cake");
  });

  test("is named before its dead board is removed, and returns with that board", async () => {
    const board = await holder();
    await adrift(`cut ${board} --for 10m`);
    await expect.poll(() => adrift("status"), patience).toContain(`on no running member (bring back ${board})`);
    expect(await adrift(`members remove ${board} --yes`)).toMatch(/^0 .*Records are lost .* topic orders/s);
    await adrift(`heal ${board}`);
    await expect.poll(() => adrift(`members add ${board} --dry-run`), patience).toMatch(/^0 /);
    expect(await adrift(`members add ${board} --yes`)).toMatch(/^0 /);
    expect(await holder()).toBe(board);
    await expectRecords();
  });
});
