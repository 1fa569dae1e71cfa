import { expect, onTestFinished, test } from "vitest";
import { CopyOnWriteMap } from "../../../machine/copy-on-write-map.ts";
import { TestCluster } from "../cluster.fixture.ts";
import { ok } from "../resp/index.ts";

const keyCount = 24_000;

/** A turn may apply one entry and collect the next, of up to 4,096 keys each. */
const keysPerTurnMax = 9_000;

test("no turn of a board goes through all keys of a full cache, so that heartbeats never wait for long", () => {
  const cluster = new TestCluster({ maxmemoryMegabytes: 2, eviction: "volatile-lru" });
  const client = cluster.connect();
  client.call("GET k");
  for (let first = 0; first < keyCount; first += 1_000) {
    client.call(...Array.from({ length: 1_000 }, (_, at) => `SET k${first + at} 1 EX 10`));
  }
  cluster.stepsPerTurn = 8;
  const mostKeysIn = watchKeys(cluster);

  const most = {
    keys: mostKeysIn(() => expect(client.call("KEYS *")).toHaveLength(keyCount)),
    eviction: mostKeysIn(() => expect(client.call(["SET", "large", "x".repeat(400_000)])).toEqual(ok)),
    takeOver: mostKeysIn(() => {
      cluster.a.isCut = true;
      cluster.pass(1_500);
      expect(cluster.connect(cluster.b).call("DBSIZE")).toBeGreaterThan(2 * keysPerTurnMax);
    }),
    expiry: mostKeysIn(() => {
      cluster.pass(8_000);
      for (let ms = 0; ms < 20_000 && cluster.cache.database(0)?.items.size !== 1; ms += 10) cluster.pass(10);
      expect(cluster.cache.database(0)?.items.size).toBe(1);
    }),
  };
  expect(Object.entries(most).filter(([, keys]) => keys === 0 || keys > keysPerTurnMax)).toEqual([]);
});

test("FLUSHALL visits no key", () => {
  const cluster = new TestCluster();
  const client = cluster.connect();
  client.call(...Array.from({ length: 500 }, (_, at) => `SET k${at} 1`));
  cluster.pass(200);
  expect(watchKeys(cluster)(() => expect(client.call("FLUSHALL")).toEqual(ok))).toBe(0);
});

/** Returns a function that runs an action, and returns the most keys that any one turn has looked up or listed. */
function watchKeys(cluster: TestCluster): (action: () => void) => number {
  const { prototype } = CopyOnWriteMap;
  const { get, bucket } = prototype;
  const seen = new Set<string>();
  let most = 0;
  onTestFinished(() => void Object.assign(prototype, { get, bucket }));
  prototype.get = function (key) {
    if (key.startsWith("k")) seen.add(key);
    return get.call(this, key);
  };
  prototype.bucket = function (place) {
    const values = bucket.call(this, place);
    for (const key of values?.keys() ?? []) seen.add(key);
    return values;
  };
  cluster.onTurn = () => {
    most = Math.max(most, seen.size);
    seen.clear();
  };
  return (action) => {
    most = 0;
    action();
    return most;
  };
}
