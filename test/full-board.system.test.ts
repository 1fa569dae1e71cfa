import { type ChildProcess, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { reservePort } from "../controller/base/ports.ts";
import { findPrograms } from "../controller/bench/local/programs.ts";
import { provision } from "../device/board/disk/data-folder.ts";
import { connect } from "../device/mqtt/client.ts";
import type { BoardStatus } from "../device/transport/envelope.ts";
import { useTemporaryFolder } from "./folders.fixture.ts";

const folder = useTemporaryFolder();
const children: ChildProcess[] = [];
afterAll(() => {
  for (const child of children) child.kill("SIGKILL");
});

const names = ["pi-1", "pi-2", "pi-3"];

/** Starts a board. pi-1 serves the broker, and the small board waits too long to win an election. */
async function startBoard(board: string, port: number, heapMegabytes: number): Promise<void> {
  const data = join(folder, board);
  const electionMinMs = board === "pi-3" ? 300_000 : 2_000;
  const configuration = {
    board,
    cluster: "c",
    data,
    interfaces: ["none"],
    boards: names.map((name) => ({ name, inbox: "broker" })),
    brokers: [{ name: "broker", url: `mqtt://127.0.0.1:${port}` }],
    serves: board === "pi-1" ? { broker: "broker", host: "127.0.0.1", port } : null,
    timing: { heartbeatMs: electionMinMs / 10, electionMinMs, electionMaxMs: 2 * electionMinMs },
  };
  writeFileSync(`${data}.yaml`, JSON.stringify(configuration));
  await provision(data, { cluster: "c", board });
  const { board: program } = await findPrograms();
  const command = [`--max-old-space-size=${heapMegabytes}`, program, "--config", `${data}.yaml`];
  children.push(spawn(process.execPath, command, { stdio: "ignore" }));
}

test("given a follower with a small heap, when a client writes without end, then it is refused and can delete", async () => {
  const port = await reservePort();
  for (const name of names) await startBoard(name, port, name === "pi-3" ? 64 : 1_000);
  const open = () => connect({ cluster: "c", brokers: [`mqtt://127.0.0.1:${port}`], deadlineMs: 60_000 });
  await expect.poll(() => open().then((client) => client.close().then(() => true))).toBe(true);
  const client = await open();
  try {
    const statuses = new Map<string, BoardStatus | null>();
    client.onStatus(({ from, status }) => statuses.set(from, status));
    const spaces = () => names.map((name) => statuses.get(name)?.space);
    await expect.poll(() => spaces().map((space) => space?.quotaBytes)).toEqual(Array(3).fill(11_702_954));

    const value = "x".repeat(60_000);
    let count = 0;
    const fill = async (): Promise<void> => {
      for (; count < 1_500; count += 1) await client.write(`key-${count}`, value);
    };
    await expect(fill()).rejects.toThrow("The cluster is full");
    expect(count).toBe(194);
    expect(await client.read(`key-${count}`)).toBeNull();
    await client.write("key-0", value.toUpperCase());
    await client.delete("key-1");
    await client.write(`key-${count}`, value);
    await expect.poll(() => spaces().every((space) => (space?.stateBytes ?? 0) > 11_600_000)).toBe(true);
    expect(children.map(({ exitCode, signalCode }) => exitCode ?? signalCode)).toEqual([null, null, null]);
  } finally {
    await client.close();
  }
});
