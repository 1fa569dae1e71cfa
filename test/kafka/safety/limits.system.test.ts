/** Real boards under clients that send nonsense, do not read, or send as fast as they can. */

import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { isDeepStrictEqual } from "node:util";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { MemoryWatch } from "../../../controller/base/child/memory.ts";
import { expectInTime } from "../../../controller/bench/stalls.fixture.ts";
import { pidsOf } from "../../../controller/benchmark/adrift-cluster.ts";
import type { BoardAddress } from "../../../device/gateway/gateway.ts";
import { batchOf, fetchOf, produceOf } from "../../../device/gateway/kafka/cluster.fixture.ts";
import { encodeRequest, errors } from "../../../device/gateway/kafka/codec/index.ts";
import { batchHeaderBytes, checksumOf, compressions, fieldAt } from "../../../device/partitions/batch/header.ts";
import { type Compression, writeBatch } from "../../../device/partitions/batch/index.ts";
import { lacks } from "../../parts.fixture.ts";
import { linesOf } from "../../zookeeper/programs.fixture.ts";
import { ask, Boards, patience, store } from "./boards.fixture.ts";

const electionTimeoutMs = 1_000;
const compacted = { "cleanup.policy": "compact", "segment.bytes": "1", "min.cleanable.dirty.ratio": "0" };

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(" ", ""), "hex");
const repeated = (text: string, count: number): Buffer => hex(text.repeat(count));

/** Each expands to far more than a board's memory, or declares that it does. */
const bombs: readonly (readonly [Compression, Uint8Array])[] = [
  ["gzip", Buffer.concat(Array(100).fill(gzipSync(new Uint8Array(8_000_000))))],
  ["snappy", Buffer.concat([hex("ffffffff07 0000"), repeated("fe0100", 300_000)])],
  ["lz4", Buffer.concat([hex("04224d18 607073 07000f00 1f000100"), repeated("ff", 0xf0000), hex("00 1000 00000000")])],
  ["zstd", Buffer.concat([hex("28b52ffd 0058"), repeated("02001000", 200_000), hex("03001000")])],
];

function compressed(batch: Uint8Array, compression: Compression, records: Uint8Array): Uint8Array {
  const bytes = Buffer.concat([batch.subarray(0, batchHeaderBytes), records]);
  bytes.writeInt32BE(bytes.length - fieldAt.leaderEpoch, fieldAt.length);
  bytes.writeInt16BE(compressions.indexOf(compression), fieldAt.attributes);
  bytes.writeUInt32BE(checksumOf(bytes), fieldAt.checksum);
  return bytes;
}

/** Opens a connection that sends these bytes, and reads nothing. */
function send({ host, port }: BoardAddress, bytes: Uint8Array): Socket {
  const socket = connect(port, host).on("error", () => undefined);
  onTestFinished(() => void socket.destroy());
  socket.write(bytes);
  return socket;
}

async function sendNonsense(leader: BoardAddress): Promise<void> {
  const wrong = [Buffer.from("GET / HTTP/1.1\r\n\r\n"), hex("ffffffff"), hex("00000002 0003"), hex("00000000")];
  const sockets = [...wrong.map((bytes) => send(leader, bytes)), send(leader, hex("00000100 0003")).end()];
  await Promise.all(sockets.map((socket) => once(socket.resume(), "close")));
}

/** A board refuses batches that expand too far. It finds a large one by time, and compacts it. */
async function sendBombs(boards: Boards): Promise<void> {
  let leader = await boards.inSync("bombs");
  const batchAt = (timestamp: number, bytes = 1) =>
    writeBatch([{ timestamp, key: Uint8Array.of(1), value: new Uint8Array(bytes) }]);
  const refused = [...bombs, ...bombs, ...bombs].map(async ([compression, records]) => {
    const body = produceOf("bombs", compressed(batchAt(0), compression, records));
    return (await ask(leader, "produce", body)).topics[0]?.partitions[0]?.error;
  });
  for (const error of await Promise.all(refused))
    expect([errors.messageTooLarge, errors.invalidRecord]).toContain(error);
  // A board that lost its roles meanwhile is reported at the end of the test.
  leader = await boards.inSync("bombs");
  const large = batchAt(1, 4_000_000);
  await store(leader, "bombs", compressed(large, "gzip", gzipSync(large.subarray(batchHeaderBytes))));
  const found = Array.from({ length: 20 }, async () => {
    const body = { topics: [{ name: "bombs", partitions: [{ partition: 0, timestamp: 1 }] }] };
    return (await ask(leader, "listOffsets", body)).topics[0]?.partitions[0]?.offset;
  });
  expect(new Set(await Promise.all(found))).toEqual(new Set([0]));
  await store(leader, "bombs", batchAt(9));
  const sizeOfLarge = async (): Promise<number | undefined> => {
    const body = fetchOf("bombs", { maxBytes: 1 });
    return (await ask(leader, "fetch", body, 12)).topics[0]?.partitions[0]?.records.length;
  };
  await expect.poll(sizeOfLarge, patience).toBeLessThan(100);
}

/** Asserts that the boards keep their processes, memory and records. Returns a sentence if a role has changed. */
async function sendAll(boards: Boards): Promise<string | null> {
  const leader = await boards.create("t");
  const { controllerId, partitions } = await boards.describe("t");
  // Bombs cause a board's longest turns, which can cost an election only at Raft's leader.
  await boards.create("bombs", compacted, 1, [...new Set([controllerId, ...(partitions[0]?.isr ?? [])])]);
  const roles = (): Promise<unknown> => Promise.all(["t", "bombs"].map((name) => boards.describe(name)));
  const before = { pids: pidsOf(boards.local), roles: await roles() };
  const memory = new MemoryWatch(() => before.pids);
  onTestFinished(() => void memory.stop());

  await sendNonsense(leader);
  await sendBombs(boards);
  const lines = Array<string>(2_000).fill("x".repeat(10_000));
  await linesOf("kcat", ["-P", "-b", boards.servers, "-t", "t"], { lines });
  const header = { name: "fetch", version: 12, correlationId: 1, clientId: null } as const;
  const fetches = Buffer.concat(Array(50).fill(encodeRequest(header, fetchOf("t"))));
  const unfinished = Buffer.concat([hex("007fffff"), Buffer.alloc(4_000_000)]);
  for (let count = 0; count < 40; count += 1) for (const bytes of [fetches, unfinished]) send(leader, bytes);
  await store(await boards.inSync("t"), "t", batchOf(["last"], undefined, Date.now()));
  expect(await boards.read("t", "%S\n")).toEqual([...lines.map(() => "10000"), "4"]);

  expect(pidsOf(boards.local)).toEqual(before.pids);
  expect(memory.stop() ?? 0).toBeLessThan(350_000_000);
  const after = await roles();
  return isDeepStrictEqual(after, before.roles)
    ? null
    : `The roles changed from ${JSON.stringify(before.roles)} to ${JSON.stringify(after)}.`;
}

test.skipIf(lacks("kcat"))("no client costs a board its memory, its roles or its other clients", async () => {
  await expectInTime(async () => {
    const boards = await Boards.start();
    const what = await sendAll(boards).finally(() => boards.each("kill"));
    return what === null ? null : { what, slackMs: electionTimeoutMs };
  });
});
