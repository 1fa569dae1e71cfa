/** Data in all services of a rack. */

import { callOver } from "../../device/board/gateways/kafka-socket.fixture.ts";
import { batchOf, fetchOf } from "../../device/gateway/kafka/cluster.fixture.ts";
import type { ApiName, RequestInput } from "../../device/gateway/kafka/codec/index.ts";
import { freePort } from "../../device/mqtt/free-port.fixture.ts";
import { boards, type ReleaseRack, until } from "./release-rack.fixture.ts";

const offsets = [{ name: "orders", partitions: [{ partition: 0, offset: 1 }] }];

/** Opens the ports of a rack, and stores a node, a key, a record and a group's offset. Returns the cache's port, and `read`. */
export async function useServices(running: ReleaseRack) {
  const [redis, kafka] = [await freePort(), await freePort()];
  for (const board of boards) {
    const host = running.addressOf(board);
    const lines = `redis: { host: ${host}, port: ${redis} }\nkafka: { host: ${host}, port: ${kafka} }\n`;
    running.configure(board, (text) => text.replaceAll(/^(?:redis|kafka): null\n/gm, "") + lines);
    await running.restart(board);
  }

  /** The first answer of any board that `pick` accepts. */
  const call = <Name extends ApiName>(name: Name, version: number, body: RequestInput<Name>, pick) =>
    until(name, async () => {
      for (const board of boards) {
        const picked = await callOver(running.dial(board, kafka), name, version, body).then(pick, () => null);
        if (picked) return picked;
      }
      return null;
    });
  const ask = (line: string) =>
    until(line, async () => {
      const answer = await running.ask("pi-1", redis, line).catch(() => "-");
      return answer.startsWith("-") ? null : answer;
    });
  const isDone = ({ topics }) => topics[0].partitions[0]?.error === 0;

  const client = await running.connect("anna");
  await client.tree.set("/node", "in the tree");
  await ask("SET greeting hello");
  await call("metadata", 1, { topics: [{ name: "orders" }] }, isDone);
  const partitions = [{ partition: 0, records: batchOf(["tea"], undefined, Date.now()) }];
  await call("produce", 3, { acks: -1, timeoutMs: 60_000, topics: [{ name: "orders", partitions }] }, isDone);
  await call("offsetCommit", 2, { groupId: "shop", generation: -1, memberId: "", topics: offsets }, isDone);

  const first = (response) => isDone(response) && response.topics[0].partitions[0];
  const read = async () => ({
    node: (await client.tree.list("/")).includes("node"),
    key: await ask("GET greeting"),
    record: Buffer.from((await call("fetch", 4, fetchOf("orders"), first)).records).includes("tea"),
    offset: (await call("offsetFetch", 1, { groupId: "shop", topics: [{ name: "orders", partitions: [0] }] }, first))
      .offset,
  });
  return { redisPort: redis, read };
}
