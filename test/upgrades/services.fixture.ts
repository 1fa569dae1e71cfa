/** Data in all services of a rack. */

import { createHash } from "node:crypto";
import { callOver } from "../../device/board/gateways/kafka-socket.fixture.ts";
import { batchOf, fetchOf } from "../../device/gateway/kafka/cluster.fixture.ts";
import type { ApiName, RequestInput } from "../../device/gateway/kafka/codec/index.ts";
import { freePort } from "../../device/mqtt/free-port.fixture.ts";
import { boards, type ReleaseRack, until } from "./release-rack.fixture.ts";
import { isSince, type ReleaseName } from "./stored.fixture.ts";

const script = "return 42";
const sha1 = createHash("sha1").update(script).digest("hex");

/** Content of each format of the cache. Repeating a write does not change the reply to `read`. */
const cacheContent = [
  { since: "d469036", writes: ["SET greeting hello"], read: "GET greeting", reply: "$5\r\nhello" },
  {
    since: "82f5a524",
    // Only a long value is logged as a `patch` and a `copy`.
    writes: ["SETRANGE long 2000 end", "SETRANGE long 0 patched", "COPY long twin"],
    read: "GETRANGE twin 0 6",
    reply: "$7\r\npatched",
  },
  { since: "82f5a524", writes: ["RPUSH queue one two"], read: "LINDEX queue 1", reply: "$3\r\ntwo" },
  { since: "82f5a524", writes: ["SADD tags new"], read: "SISMEMBER tags new", reply: ":1" },
  { since: "82f5a524", writes: ["ZADD ranks 1.5 anna"], read: "ZSCORE ranks anna", reply: "$3\r\n1.5" },
  { since: "877193d6", writes: [`SCRIPT LOAD "${script}"`], read: `EVALSHA ${sha1} 0`, reply: ":42" },
] as const;

const offsets = [{ name: "orders", partitions: [{ partition: 0, offset: 1 }] }];

/**
 * Opens the ports of a rack, and stores a node, the cache's content that the release supports, a record and a group's offset.
 * Returns the cache's port, `read`, and the result that `read` must have.
 */
export async function useServices(running: ReleaseRack, release: ReleaseName) {
  const content = cacheContent.filter(({ since }) => isSince(release, since));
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
  for (const line of content.flatMap(({ writes }) => writes)) await ask(line);
  await call("metadata", 1, { topics: [{ name: "orders" }] }, isDone);
  const partitions = [{ partition: 0, records: batchOf(["tea"], undefined, Date.now()) }];
  await call("produce", 3, { acks: -1, timeoutMs: 60_000, topics: [{ name: "orders", partitions }] }, isDone);
  await call("offsetCommit", 2, { groupId: "shop", generation: -1, memberId: "", topics: offsets }, isDone);

  const first = (response) => isDone(response) && response.topics[0].partitions[0];
  const read = async () => ({
    node: (await client.tree.list("/")).includes("node"),
    cache: await Promise.all(content.map((each) => ask(each.read))),
    record: Buffer.from((await call("fetch", 4, fetchOf("orders"), first)).records).includes("tea"),
    offset: (await call("offsetFetch", 1, { groupId: "shop", topics: [{ name: "orders", partitions: [0] }] }, first))
      .offset,
  });
  const stored = { node: true, cache: content.map(({ reply }) => reply), record: true, offset: 1 };
  return { redisPort: redis, read, stored };
}
