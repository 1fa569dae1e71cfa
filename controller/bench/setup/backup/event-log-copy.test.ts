import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { partitionsOf } from "../../../../device/backup/index.ts";
import { boards, replicaOf, stateWithTopic, summaryOf } from "../../../../device/backup/replicas.fixture.ts";
import { BackupTransfers } from "../../../../device/board/backup/transfers.ts";
import { KafkaGateway } from "../../../../device/gateway/kafka/gateway.ts";
import { DefiniteError } from "../../../../device/mqtt/client.ts";
import { Fields } from "../../../../device/transport/fields.ts";
import { readRequest } from "../../../../device/transport/request-codec.ts";
import { createTestShell } from "../../../base/shell.fixture.ts";
import { readBackupFile } from "./backup-file.ts";
import { download } from "./download.ts";

type Replica = ReturnType<typeof replicaOf>;

const full = () => replicaOf("1111122222");

function boardWith({ logs, memory }: Replica, machines = stateWithTopic()) {
  const replicas = { logs, partitions: { describe: () => ({ role: "leader", leaderEpoch: 2 }) } };
  const gateway = Object.create(KafkaGateway.prototype, { replicas: { value: replicas } });
  const raft = { role: "leader", term: 2, appliedIndex: 9, termAt: () => 2 };
  const transfers = new BackupTransfers({ raft, machines, status: raft, whyNotServing: null, guard: { stamp: {} } }, [
    gateway,
  ]);
  const disk = setInterval(() => memory.settle());
  onTestFinished(() => clearInterval(disk));
  return (ask: object) =>
    new Promise((resolve) => transfers.serve(readRequest(new Fields(ask), "c"), ({ outcome }) => resolve(outcome)));
}

/** Takes a backup. The first replica is the leader's, and the boards without one are off. */
async function backUp(replicas: readonly Replica[], { isPartial = false, partitions = 1 } = {}) {
  const shell = createTestShell();
  onTestFinished(shell.remove);
  const machines = stateWithTopic(partitions);
  const [placed] = partitionsOf(machines);
  const running = new Map(replicas.map((replica, place) => [placed.boards[place], boardWith(replica, machines)]));
  const counts = { requests: 0, transfers: 0, inFlight: 0, inFlightMax: 0 };
  const client = {
    read: async () => null,
    answeredBy: () => placed.leader,
    onStatus: () => () => {},
    async inquire({ board, ask }) {
      counts.requests += 1;
      counts.transfers += Number(ask.position === 0);
      counts.inFlight += 1;
      counts.inFlightMax = Math.max(counts.inFlightMax, counts.inFlight);
      const outcome = await running.get(board)?.({ ...ask, request: counts.requests });
      counts.inFlight -= 1;
      if (outcome?.kind !== "ok") throw new DefiniteError(outcome?.error ?? "No answer.");
      return outcome.value;
    },
  };
  const path = join(shell.folder, "file");
  const damaged = await download({ client, cluster: "lab", path, patienceMs: 0, isPartial, interruption: {} });
  return {
    ...counts,
    shell,
    path,
    damaged,
    text: readFileSync(path, "latin1"),
    summary: summaryOf(readBackupFile(path)),
  };
}

test("with different damage on each replica, a backup has all records", async () => {
  const { summary, damaged } = await backUp([full().lose(1).flip(0, 17), full().flip(5).flip(0), full().flip(6)]);
  expect(summary).toBe("1111122222");
  expect(damaged).toMatchObject([{ partition: "orders/0" }]);
});

test("batches that no replica has are named, also by a restore, and the others are kept", async () => {
  const { summary, shell } = await backUp(boards.map(() => full().flip(0).flip(5, 18).flip(9)));
  expect(summary).toBe("-1111-222 0..10 50..60 90..100");
  const { out } = await shell.adrift(["restore", "file", "--data", "new", "--dry-run"]);
  expect(out).toContain("orders/0: offsets 0 to 9, offsets 50 to 59 and offsets 90 to 99");
});

test("a diverged or lagging follower supplies only batches that the leader had", async () => {
  const { summary } = await backUp([full().lose(1), replicaOf("1111111111"), replicaOf("111112")]);
  expect(summary).toBe("111112--22 60..80");
});

test("the gaps of compaction behind a damaged batch are no loss", async () => {
  const compacted = () => replicaOf("-1--11-1--1-1");
  expect((await backUp([compacted().flip(0), compacted()])).summary).toBe("-1--11-1--1-1");
  expect((await backUp(boards.map(() => compacted().flip(0)))).summary).toBe("----11-1--1-1 0..40");
});

test("a segment that the leader's disk fails to read comes from a follower", async () => {
  const leader = full();
  leader.memory.readPart = (_file, _position, _length, done) =>
    setImmediate(done, { ok: false, error: { kind: "failed", message: "EIO" } });
  expect((await backUp([leader, full()])).summary).toBe("1111122222");
});

test("a batch that a stopped board may have is left out only with --partial", async () => {
  await expect(backUp([full().flip(2), full().flip(2)])).rejects.toThrow("offsets 20 to 29 of orders/0");
  expect((await backUp([full().flip(2)], { isPartial: true })).summary).toBe("11-1122222 20..30");
});

test("a backup names the end that the only replica has lost at its start", async () => {
  expect((await backUp([full().lose(1).restart()], { isPartial: true })).summary).toBe("1111 40..100");
});

test("a request without `more` gets no partition with a gap", async () => {
  const ask = { type: "backup", request: 1, transfer: 1, position: 0, bytesMax: 4_096 };
  const records = { topic: 5, partition: 0, index: 1 };
  expect(await boardWith(full().flip(2))({ ...ask, records })).toMatchObject({ kind: "refused" });
});

test("a leader's partitions share a transfer with several requests in flight", async () => {
  const logs = Array.from({ length: 9 }, (_, partition) => `5-${partition}`);
  const replicas = boards.map(() => replicaOf("1".repeat(20), logs));
  const current = await backUp(replicas, { partitions: 9 });
  expect(current.transfers).toBe(1 + 3);
  expect(current.inFlightMax).toBeGreaterThan(1);
  expect([...readBackupFile(current.path).ends.values()]).toEqual(logs.map(() => 200));
});

test.each([
  ["a changed line", (text: string) => text.replace('"fromOffset":40', '"fromOffset":41'), "1111----22 40..80"],
  ["a missing line", (text: string) => text.replace(/\{"log".*\n/, ""), "----122222 0..40"],
  ["a missing end", (text: string) => text.slice(0, -300), "11111222 80.."],
])("a file with %s gives its other records, but only with --partial", async (_, change, summary) => {
  const { path, text, shell } = await backUp([full()]);
  writeFileSync(path, change(text));
  expect(summaryOf(readBackupFile(path, true))).toBe(summary);
  const restore = ["restore", "file", "--data", "new", "--dry-run"];
  expect(await shell.adrift(restore)).toMatchObject({ status: 64, err: expect.stringContaining("add --partial") });
  expect((await shell.adrift([...restore, "--partial"])).out).toContain("orders/0: ");
});

test.each(["orders", "lab"])("a file with damage to %j in its state is refused even with --partial", async (word) => {
  const { path, text } = await backUp([full()]);
  writeFileSync(path, text.replace(word, "other"));
  expect(() => readBackupFile(path, true)).toThrow(/another backup.$/);
});
