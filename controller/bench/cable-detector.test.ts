import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { BoardStatus, FlightRecord } from "../../device/transport/envelope.ts";
import { type Bench, parseBench } from "../../hardware/bench.ts";
import type { BenchWatcher } from "../base/bench.ts";
import { CableDetector } from "./cable-detector.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const twoSwitches = parseBench(
  `boards: [{ name: a, inbox: left }, { name: b, inbox: right, switch: t }]
switches: [s, t]
brokers: [{ name: left, switch: s }, { name: right, switch: t }]
controller: [s, t]
cables: [{ name: trunk, ends: ["s:8", "t:8"] }, { name: a1, ends: ["a:eth0", "s:6"] }, { name: a2, ends: ["a:eth1", "s:7"] }]`,
  "table.yaml",
);
const brokerOnEach = parseBench(
  "boards: [{ name: a }, { name: b }, { name: c }]\nbrokers: [{ name: qa, board: a }, { name: qb, board: b }, { name: qc, board: c }]",
  "home.yaml",
);
const oneBroker = parseBench("boards: [{ name: a }, { name: b }, { name: c }]", "desk.yaml");

/** A detector, and a cluster whose connections and records the test sets. At first, all is connected. */
function observe(bench: Bench) {
  const detector = new CableDetector(bench, () => Date.now());
  const records = new Map<string, FlightRecord[]>(bench.boards.map(({ name }) => [name, []]));
  const withoutCarrier = new Set<string>();
  let isDown = (_machine: string, _broker: string): boolean => false;
  let watcher: Partial<BenchWatcher> = {};
  const isReached = (broker: string) => !isDown("controller", broker);
  const isConnected = (board: string, broker: string) => (isReached(broker) ? !isDown(board, broker) : null);
  const isOnline = (board: string) => bench.brokers.some(({ name }) => isConnected(board, name) === true);
  const rowOf = (board: string) => ({
    board,
    presence: isOnline(board) ? ("online" as const) : ("offline" as const),
    lastSeenMs: 0,
    brokers: [],
    status: { carrier: !withoutCarrier.has(board) } as BoardStatus,
  });
  detector.observe({
    boards: { isReached, isConnected, rows: () => [...records.keys()].map(rowOf) },
    watch: (given) => {
      watcher = given;
    },
    async flightOf(board, after = 0) {
      await new Promise((resolve) => setTimeout(resolve, 100));
      return isOnline(board) ? (records.get(board) ?? []).filter(({ number }) => number > after) : [];
    },
  });
  const cableNamed = (name: string) => bench.cables.find((cable) => cable.name === name) ?? expect.unreachable();
  return {
    detector,
    withoutCarrier,
    stateOf: (name: string) => detector.stateOf(cableNamed(name)),
    circuitSeen: (name: string) => detector.circuitSeen(cableNamed(name)),
    /** Ends the connections of these machines and brokers, and restores all others. */
    disconnect(...names: readonly string[]) {
      isDown = (machine, broker) => names.includes(machine) || names.includes(broker);
    },
    disconnectIf(condition: typeof isDown) {
      isDown = condition;
    },
    /** Adds a record whose event does not arrive. */
    record(board: string, networkInterface: string, up: boolean, skipped = 0) {
      const own = records.get(board) ?? [];
      const number = (own.at(-1)?.number ?? 0) + 1 + skipped;
      const happening = { kind: "carrier", interface: networkInterface, up };
      own.push({ number, boot: 1, wallUs: 0, monotonicUs: 0, happening });
    },
    replaceCard(board: string) {
      const happening = { kind: "carrier", interface: "eth0", up: true };
      const first = { number: 1, boot: 2, wallUs: 0, monotonicUs: 0, happening };
      records.set(board, [first]);
      watcher.record?.(board, first);
    },
    /** All states that a cable has during this time. */
    async statesDuring(ms: number, name: string) {
      const states = new Set([detector.stateOf(cableNamed(name))]);
      for (let passedMs = 0; passedMs < ms; passedMs += 50) {
        await vi.advanceTimersByTimeAsync(50);
        states.add(detector.stateOf(cableNamed(name)));
      }
      return [...states];
    },
  };
}

const cut = (cable: string) => ({ kind: "cut", cable, direction: "both" }) as const;

describe("the state of a cable, by the boards' connections", () => {
  it("given a board with one cable, then it is whole while one broker is connected to the board", () => {
    const { stateOf, disconnect, disconnectIf } = observe(twoSwitches);
    disconnectIf((machine, broker) => machine === "b" && broker === "left");
    expect(stateOf("b")).toBe("whole");
    disconnect("b");
    expect(stateOf("b")).toBe("both");
    disconnect("controller");
    expect(stateOf("b")).toBeNull();
  });

  it("given a trunk, then the connections across it show whether it is plugged in", () => {
    const { stateOf, disconnectIf } = observe(twoSwitches);
    disconnectIf((machine, broker) => `${machine} ${broker}` === "a right");
    expect(stateOf("trunk")).toBe("whole");
    disconnectIf((machine, broker) => ["a right", "b left"].includes(`${machine} ${broker}`));
    expect(stateOf("trunk")).toBe("both");
  });

  it.each([
    [twoSwitches, "left"],
    [oneBroker, "broker"],
  ])(
    "given the cable of a broker's machine, then it is open when the controller has lost the broker",
    (bench, name) => {
      const { stateOf, disconnect } = observe(bench);
      expect(stateOf(name)).toBe("whole");
      disconnect(name);
      expect(stateOf(name)).toBe("both");
    },
  );

  it("given a board or a broker that was stopped, then its lost connections say nothing about a cable", async () => {
    const { detector, stateOf, statesDuring, disconnect } = observe(twoSwitches);
    detector.note({ kind: "kill", board: "b" });
    disconnect("b");
    expect(stateOf("b")).toBeNull();
    detector.note({ kind: "start", board: "b" });
    expect(stateOf("b"), "it starts").toBeNull();
    disconnect();
    expect(await statesDuring(500, "b")).toEqual([null, "whole"]);
    disconnect("b");
    expect(stateOf("b")).toBe("both");
    detector.note({ kind: "stopBroker", broker: "left", loses: [] });
    disconnect("left");
    expect(stateOf("left")).toBeNull();
  });
});

describe("the carrier of a cable", () => {
  it("given a board with two cables, then it reports the carrier of each itself", async () => {
    const { statesDuring, record } = observe(twoSwitches);
    record("a", "eth1", true);
    expect(await statesDuring(2_000, "a2")).toEqual([null, "whole"]);
    record("a", "eth1", false);
    expect(await statesDuring(2_000, "a2")).toEqual(["whole", "both"]);
  });

  it("given such a cable and a firewall, then its carrier shows nothing", async () => {
    const cables = twoSwitches.cables.map((cable) => ({ ...cable, cutter: { name: "firewall", channel: null } }));
    const cutters = [{ name: "firewall", driver: "firewall", user: null }] as const;
    const { statesDuring, record } = observe({ ...twoSwitches, cables, cutters });
    record("a", "eth1", true);
    expect(await statesDuring(2_000, "a2")).toEqual([null]);
  });

  it("given a board that returns over a second Ethernet port, then its cable is not whole until it has a carrier", async () => {
    const { detector, statesDuring, record, disconnect } = observe(brokerOnEach);
    detector.note(cut("a"));
    record("a", "eth0", false);
    disconnect("a", "qa");
    expect(await statesDuring(3_000, "a")).toEqual(["both"]);
    expect(detector.isBypassed("a")).toBe(false);
    disconnect();
    expect(await statesDuring(3_000, "a")).toEqual(["both"]);
    expect(detector.isBypassed("a")).toBe(true);
    record("a", "eth0", true);
    expect(await statesDuring(2_000, "a")).toEqual(["both", "whole"]);
  });

  it("given a board on Wi-Fi without a cable, then the cable is out, but a person is only asked when an action needs it", () => {
    const { detector, stateOf, circuitSeen, withoutCarrier } = observe(brokerOnEach);
    withoutCarrier.add("a");
    expect([stateOf("a"), circuitSeen("a")]).toEqual(["both", null]);
    detector.note({ kind: "heal", cable: "a" });
    expect(circuitSeen("a")).toBe("both");
  });

  it.each(["docker0", "eth1", "enx00e04c680001"])(
    "given that %s loses its carrier, then the cable is whole",
    async (name) => {
      const { statesDuring, record } = observe(brokerOnEach);
      record("a", name, false);
      expect(await statesDuring(2_000, "a")).toEqual(["whole"]);
    },
  );

  it.each(["overwritten records", "a new card"])("given %s, then an earlier loss is forgotten", async (cause) => {
    const { statesDuring, record, replaceCard } = observe(brokerOnEach);
    record("a", "eth0", false);
    expect(await statesDuring(2_000, "a")).toEqual(["whole", "both"]);
    if (cause === "a new card") replaceCard("a");
    else record("a", "eth1", true, 5_000);
    expect((await statesDuring(2_000, "a")).at(-1)).toBe("whole");
  });
});

describe("connections that this machine has lost by itself", () => {
  const sleep = () => vi.setSystemTime(Date.now() + 600_000);

  it("given a laptop with the broker that has slept, then no cable was pulled while the boards connect again", async () => {
    const { statesDuring, disconnect } = observe(oneBroker);
    sleep();
    disconnect("a", "b", "c");
    expect(await statesDuring(5_000, "a")).toEqual([null]);
    disconnect("b");
    expect(await statesDuring(4_000, "a")).toEqual([null, "whole"]);
    expect(await statesDuring(2_000, "b"), "a cable that was pulled meanwhile").toEqual([null, "both"]);
  });

  it("given a laptop whose network returns a minute after its sleep, then the broker's cable was not pulled", async () => {
    const { statesDuring, disconnect } = observe(oneBroker);
    sleep();
    disconnect("controller");
    expect(await statesDuring(60_000, "broker")).toEqual([null]);
  });

  it("given a laptop that loses all brokers during a request, then the requested cable was not pulled", async () => {
    const { detector, statesDuring, disconnect } = observe(brokerOnEach);
    detector.note(cut("a"));
    disconnect("controller");
    expect(await statesDuring(60_000, "a")).toEqual([null]);
    disconnect("a", "qa");
    expect(await statesDuring(3_000, "a"), "one broker returns first").toEqual([null]);
  });

  it("given a stall of a second, then a pull shows a few seconds later", async () => {
    const { statesDuring, disconnect } = observe(oneBroker);
    vi.setSystemTime(Date.now() + 1_100);
    disconnect("a");
    expect(await statesDuring(5_000, "a")).toEqual([null, "both"]);
  });

  it("given a cable that was out before the sleep, then it stays out", async () => {
    const { stateOf, statesDuring, disconnect } = observe(brokerOnEach);
    disconnect("a", "qa");
    expect(stateOf("a")).toBe("both");
    sleep();
    disconnect("controller");
    expect(await statesDuring(3_000, "a")).toEqual(["both"]);
  });

  it("given a request to pull all cables, then the loss of all brokers shows that", () => {
    const { detector, stateOf, disconnect } = observe(brokerOnEach);
    for (const cable of ["a", "b", "c"]) detector.note(cut(cable));
    disconnect("controller");
    expect(["a", "b", "c"].map((cable) => stateOf(cable))).toEqual(["both", "both", "both"]);
  });
});
