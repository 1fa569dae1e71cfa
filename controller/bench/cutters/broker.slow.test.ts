import { afterEach, describe, expect, test, vi } from "vitest";
import type { RunningBroker } from "../../../device/broker/broker.ts";
import { startBroker } from "../../../device/broker/embedded-broker.ts";
import { createTestAuthority } from "../../../device/mqtt/certificates.fixture.ts";
import type { Keys } from "../../../device/mqtt/keys.ts";
import { usePatientClock } from "../../../device/mqtt/patient-clock.fixture.ts";
import { TestClients } from "../../../device/mqtt/test-client.fixture.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { openBrokerCutter } from "./broker.ts";
import type { PairCutter } from "./cutter.ts";

usePatientClock();

/** Never aborted. */
const { signal } = new AbortController();

const bench = parseBench(
  `
boards: [{ name: pi-1, inbox: left }, { name: pi-2, inbox: right }, { name: pi-3, inbox: right }]
brokers: [left, right]
cutter: broker
`,
  "table.yaml",
);
const [first, second] = bench.cables;

describe("the brokers as a cutter", () => {
  const testClients = new TestClients();
  const running: (RunningBroker | PairCutter)[] = [];

  async function setUp(keysOf: (name: string) => Keys | null = () => null) {
    const settings = { host: "127.0.0.1", port: 0, webSocketPort: null, cluster: bench.cluster };
    const boards = bench.boards.map(({ name }) => name);
    const brokers = await Promise.all(
      bench.brokers.map(({ name }) => startBroker({ ...settings, name, boards, keys: keysOf(name) })),
    );
    const ports = brokers.map(({ port }) => port);
    const scheme = keysOf("controller") === null ? "mqtt" : "mqtts";
    const cutter = openBrokerCutter({
      bench,
      brokers: bench.brokers.map(({ name }, index) => ({ name, url: `${scheme}://127.0.0.1:${ports[index]}` })),
      keys: keysOf("controller"),
    });
    running.push(cutter, ...brokers);
    return { cutter, brokers, ports };
  }

  afterEach(async () => {
    await testClients.close();
    await Promise.all(running.splice(0).map((each) => each.close()));
  });

  test.each(["raft", "gateway"])(
    "given a withheld pair, then only %s messages from the one board to the other are lost, until they are delivered again",
    async (kind) => {
      const { cutter, ports } = await setUp();
      const listener = await testClients.connect({ port: ports[1] ?? 0 });
      await listener.subscribe(`adrift/table/${kind}/+/+`);
      const send = async (to: string, from: string, payload: string) =>
        await (await testClients.connect({ port: ports[1] ?? 0 })).publish(
          `adrift/table/${kind}/${to}/${from}`,
          payload,
          {
            qos: 1,
          },
        );

      await cutter.withhold("pi-1", "pi-2", 60_000);
      await send("pi-2", "pi-1", "lost");
      await send("pi-2", "pi-3", "delivered");
      await send("pi-3", "pi-1", "delivered too");
      expect(await cutter.readPairs()).toEqual([{ from: "pi-1", to: "pi-2" }]);
      await cutter.deliver("pi-1", "pi-2");
      await send("pi-2", "pi-1", "delivered again");

      await expect.poll(() => listener.received).toHaveLength(3);
      expect(listener.received.map((line) => line.split(" ").slice(1).join(" "))).toEqual([
        "delivered",
        "delivered too",
        "delivered again",
      ]);
      expect(await cutter.readPairs()).toEqual([]);
    },
  );

  test("given two cut cables that separate the same boards, then healing one leaves the other cut", async () => {
    if (first === undefined || second === undefined) throw new Error("The bench has cables.");
    const { cutter } = await setUp();

    await cutter.cut(first, "both", 60_000, signal);
    await cutter.cut(second, "both", 60_000, signal);
    expect(await cutter.readPairs()).toHaveLength(6);
    await cutter.heal(first, signal);

    expect([await cutter.read(first, signal), await cutter.read(second, signal)]).toEqual(["whole", "both"]);
    await cutter.heal(second, signal);
    expect(await cutter.readPairs()).toEqual([]);
  });

  test("given a cut cable and a withheld pair that it separates too, then ending one leaves the other", async () => {
    if (first === undefined) throw new Error("The bench has cables.");
    const { cutter } = await setUp();
    const pair = { from: "pi-1", to: "pi-2" };

    await cutter.withhold(pair.from, pair.to, 60_000);
    await cutter.cut(first, "both", 60_000, signal);
    await cutter.heal(first, signal);
    expect(await cutter.readPairs()).toEqual([pair]);

    await cutter.cut(first, "both", 60_000, signal);
    await cutter.deliver(pair.from, pair.to);
    expect(await cutter.read(first, signal)).toBe("both");
    await cutter.heal(first, signal);
    expect(await cutter.readPairs()).toEqual([]);
  });

  test("given a cut in one direction, then only messages from that end are withheld", async () => {
    if (first === undefined) throw new Error("The bench has cables.");
    const { cutter } = await setUp();

    await cutter.cut(first, "both", 60_000, signal);
    await cutter.cut(first, "fromFirstEnd", 60_000, signal);

    expect(await cutter.read(first, signal)).toBe("fromFirstEnd");
    expect(await cutter.readPairs()).toEqual([
      { from: "pi-1", to: "pi-2" },
      { from: "pi-1", to: "pi-3" },
    ]);
  });

  test("given a lease that is not renewed, then the broker expires it", async () => {
    const { cutter } = await setUp();

    await cutter.withhold("pi-1", "pi-2", 40);

    await expect.poll(() => cutter.readPairs()).toEqual([]);
  });

  test("given a stopped broker, then calls time out, and work again once another one runs at its address", async () => {
    const { cutter, brokers, ports } = await setUp();
    await cutter.readPairs();
    await brokers[0]?.close();

    await expect(cutter.withhold("pi-2", "pi-1", 60_000)).rejects.toThrow(/The broker left .* cannot be reached/);

    const settings = { host: "127.0.0.1", webSocketPort: null, cluster: bench.cluster, keys: null, boards: [] };
    running.push(await startBroker({ ...settings, name: "left", port: ports[0] ?? 0 }));
    await vi.waitFor(() => cutter.withhold("pi-2", "pi-1", 60_000), { timeout: 50_000 });
    expect(await cutter.readPairs()).toEqual([{ from: "pi-2", to: "pi-1" }]);
  });

  test("given a withheld pair, when its broker restarts, then it withholds the pair again", async () => {
    const { cutter, brokers, ports } = await setUp();
    await cutter.withhold("pi-2", "pi-1", 60_000);
    await brokers[0]?.close();
    const settings = { host: "127.0.0.1", webSocketPort: null, cluster: bench.cluster, keys: null, boards: [] };
    running.push(await startBroker({ ...settings, name: "left", port: ports[0] ?? 0 }));
    await expect.poll(() => cutter.readPairs()).toEqual([{ from: "pi-2", to: "pi-1" }]);
  });

  test("given a withheld pair that is delivered while its broker is down, then the broker does not withhold it again", async () => {
    const { cutter, brokers, ports } = await setUp();
    await cutter.withhold("pi-2", "pi-1", 60_000);
    await brokers[0]?.close();
    await expect(cutter.deliver("pi-2", "pi-1")).rejects.toThrow(/cannot be reached/);
    const settings = { host: "127.0.0.1", webSocketPort: null, cluster: bench.cluster, keys: null, boards: [] };
    running.push(await startBroker({ ...settings, name: "left", port: ports[0] ?? 0 }));
    expect(await vi.waitFor(() => cutter.readPairs(), { timeout: 50_000 })).toEqual([]);
  });

  test("given brokers with keys, then only the controller may withhold messages", async () => {
    const authority = createTestAuthority();
    const { cutter, ports } = await setUp((name) => authority.keysFor(name));
    const client = await testClients.connect({ port: ports[1] ?? 0, keys: authority.keysFor("anna") });

    await client.publishRejected(
      "adrift/table/broker/right/withhold",
      JSON.stringify({ v: 1, number: 1, pairs: [{ from: "pi-1", to: "pi-2", leaseMs: 60_000 }] }),
    );

    expect(await cutter.readPairs()).toEqual([]);
    await cutter.withhold("pi-1", "pi-2", 60_000);
    expect(await cutter.readPairs()).toEqual([{ from: "pi-1", to: "pi-2" }]);
  });
});
