import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { lacks } from "../../parts.fixture.ts";
import { Boards } from "./boards.fixture.ts";

const partitions = [0, 1, 2];

/**
 * An environment of conda or venv with confluent-kafka 2.3 or later. Debian's is older, and can end with "out of order
 * sequence number" if it loses a connection with several requests in flight.
 */
const python = fileURLToPath(new URL("../../../node_modules/.cache/confluent-kafka/bin/python3", import.meta.url));

test.skipIf(lacks(python))(
  "under cuts and kills, a group reads every record of an idempotent producer once and in order",
  async () => {
    const boards = await Boards.start(null, true);
    const { cabling, machines } = boards.local;
    await boards.create("t", {}, partitions.length);
    const program = fileURLToPath(new URL("clients.py", import.meta.url));
    const clients = spawn(python, [program, boards.servers, "t"], { stdio: ["pipe", "pipe", "inherit"] });
    onTestFinished(() => void clients.kill("SIGKILL"));
    /** By kind and partition: the offsets with their values. */
    const seen = new Map<string, string[]>();
    const listOf = (kind: string, partition: number | string): string[] => seen.get(`${kind} ${partition}`) ?? [];
    let sent = -1;
    createInterface(clients.stdout).on("line", (line) => {
      const [kind = "", number = "", ...record] = line.split(" ");
      if (kind === "sent") sent = Number(number);
      else seen.set(`${kind} ${number}`, [...listOf(kind, number), record.join(" ")]);
    });

    /** Waits until the group has read a record of each partition that is acknowledged from now on. */
    async function progress(): Promise<void> {
      const goals = partitions.map((partition) => listOf("acknowledged", partition).length + 10);
      await expect.poll(() => goals.filter((goal, partition) => listOf("read", partition).length < goal)).toEqual([]);
    }

    await progress();
    const { board: controller } = (await boards.describe("t")).controller;
    cabling.cut(controller, "both", null);
    await boards.inSync("t", 2);
    await progress();
    cabling.heal(controller);
    const { board: leader } = await boards.inSync("t");
    await machines.kill(leader);
    await boards.inSync("t", 2);
    await progress();
    await machines.start(leader);
    await boards.each("kill");
    await boards.each("start");
    await progress();
    clients.stdin.end();
    await expect.poll(() => sent).toBeGreaterThan(0);

    const expected = partitions.map((partition) =>
      Array.from({ length: Math.ceil((sent - partition) / 3) }, (_, offset) => `${offset} ${3 * offset + partition}`),
    );
    await expect.poll(() => partitions.flatMap((each) => listOf("read", each)).length).toBeGreaterThanOrEqual(sent);
    expect(partitions.map((partition) => listOf("read", partition))).toEqual(expected);
    // The producer reports no offset for a record that only a later one's response has acknowledged.
    expect(partitions.flatMap((partition) => listOf("acknowledged", partition))).toHaveLength(sent);
  },
);
