import { createClient } from "redis";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { fillKeyFolder } from "../../controller/bench/keys/key-folder.ts";
import { rosterOf } from "../../controller/bench/keys/roster.ts";
import { createTestAuthority } from "../../device/mqtt/certificates.fixture.ts";
import type { Keys } from "../../device/mqtt/keys.ts";
import { keyFiles, readKeys } from "../../device/mqtt/read-keys.ts";
import { useTemporaryFolder } from "../folders.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { linesOf } from "../zookeeper/programs.fixture.ts";
import { benchWith, type CacheBench, leaderAt, startCache } from "./bench.fixture.ts";

const folder = useTemporaryFolder();
let cache: CacheBench;

const optionsOf = ({ certificate, privateKey }: Keys) => ({ cert: certificate, key: privateKey });

beforeAll(async () => {
  const bench = benchWith("{ sessionMs: 10000 }");
  const subjects = rosterOf(bench, { clients: ["alice"], hosts: [] });
  await fillKeyFolder(folder, { authorityName: "test", subjects, days: 2, now: new Date() });
  cache = await startCache(bench, folder);
  const alice = readKeys(folder, "alice");
  await leaderAt(cache.addresses, { tls: { ca: alice.authority, ...optionsOf(alice) } });
});
afterAll(async () => {
  await cache.local.close();
});

test.skipIf(lacks("redis-cli"))("given keys, then each board serves redis-cli with a certificate", async () => {
  const { authority, certificate, privateKey } = keyFiles(folder, "alice");
  const tls = ["--tls", "--cacert", authority, "--cert", certificate, "--key", privateKey];
  const printed: string[] = [];
  await linesOf("redis-cli", ["-p", `${cache.addresses[0]?.port}`, ...tls, "DEL", "n"]);
  for (const { port } of cache.addresses)
    printed.push(...(await linesOf("redis-cli", ["-p", `${port}`, ...tls, "INCR", "n"])));
  expect(printed).toEqual(["1", "2", "3"]);
});

test("given keys, then no board serves a client without TLS, without a certificate, or with a foreign one", async () => {
  const alice = readKeys(folder, "alice");
  const tls = { tls: true, ca: alice.authority } as const;
  const ways = [
    { ...tls, ...optionsOf(alice) },
    {},
    tls,
    { ...tls, ...optionsOf(createTestAuthority().keysFor("alice")) },
  ];
  for (const { host, port } of cache.addresses) {
    const replies = ways.map(async (way) => {
      const client = createClient({ socket: { host, port, reconnectStrategy: false, ...way } });
      onTestFinished(() => (client.isOpen ? client.destroy() : undefined));
      await client.on("error", () => undefined).connect();
      return client.ping();
    });
    const results = await Promise.allSettled(replies);
    expect(results.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "rejected", "rejected"]);
  }
});
