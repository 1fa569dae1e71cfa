/** The simulated kernels do what Linux does. The preload keeps the buffers, so its reads and writes have system tests. */

import { describe, expect, test } from "vitest";
import { connected, heavyNoise, Machines, places } from "./machines.fixture.ts";

const seeds = Array.from({ length: 30 }, (_, seed) => seed);
const lines = Array.from({ length: 20 }, (_, at) => `line ${at}\xff\0\n`);
const fullWindow = "x".repeat(1 << 20);
const windowUpdate = { bytes: 256 << 10 };
const keepAlive = { idleSeconds: 10, intervalSeconds: 2, probes: 3 };
const lastSecond = (machines, node) => Math.floor(machines.events[node].at(-1).atMs / 1_000);

/** Both ends write all lines, and then end their half. */
function converse(seed, noise) {
  const machines = Object.assign(new Machines(seed), { noise }).listen().connect().run(60);
  for (const line of lines) machines.write("n1", line).write("n2", line).run(0.0003);
  return machines.call("n1", "end").call("n2", "end").run(100);
}

describe("a connection", () => {
  test.each([
    ["a quiet network", null],
    ["noise", heavyNoise],
  ])("given %s, then it opens once, and bytes arrive in order and once", (_, noise) => {
    for (const machines of seeds.map((seed) => converse(seed, noise))) {
      for (const [node, first] of Object.entries({ n1: "connected", n2: "accepted" })) {
        expect(machines.received(node).join("")).toBe(lines.join(""));
        expect(machines.seen(node).filter((kind) => kind !== "data")).toEqual([first, "end"]);
        expect(machines.seen(node).at(-1)).toBe("end");
      }
    }
  });

  test("the seed decides which bytes arrive together", () => {
    const [one, same, other] = [1, 1, 2].map((seed) => converse(seed, heavyNoise));
    expect([same.events, same.world.fingerprint]).toEqual([one.events, one.world.fingerprint]);
    expect(other.events).not.toEqual(one.events);
  });

  test.each([
    ["no listener", (machines) => machines],
    ["a listener on another port", (machines) => machines.listen({ port: 81 })],
    ["a UDP socket", (machines) => machines.listen({ protocol: "udp" })],
    ["a closed listener", (machines) => machines.listen().call("n2", "close", { id: 1 })],
    ["a crashed server", (machines) => machines.listen().stop("n2", "crash")],
  ])("given %s, then it is refused at once", (_, prepare) => {
    const machines = prepare(new Machines()).connect().run();
    expect([machines.seen("n1"), machines.seen("n2")]).toEqual([["ECONNREFUSED"], []]);
  });

  test.each([
    ["a partition", (machines) => machines.cut()],
    ["a machine without power", (machines) => machines.stop("n2", "power-cut")],
  ])("given %s, then connecting times out after 127 s", (_, fault) => {
    const machines = fault(new Machines().listen()).connect().run(200);
    expect([machines.seen("n1"), lastSecond(machines, "n1")]).toEqual([["ETIMEDOUT"], 127]);
  });

  test("given a client that gives up during the handshake, then the server accepts nothing", () => {
    expect(new Machines().listen().connect().call("n1", "close").run(200).seen("n2")).toEqual([]);
  });

  test("a partition stalls it without an error, and a heal resumes it", () => {
    const machines = connected().cut().write("n1", "a").write("n2", "b").run(600);
    expect(machines.events).toEqual({ n1: [], n2: [] });
    machines.heal().write("n1", "c").run(3.3);
    expect([machines.received("n2"), machines.received("n1")]).toEqual([["a", "c"], ["b"]]);
  });

  test("given a cut that loses only acknowledgements, then the data arrives once", () => {
    const machines = connected().cut("fromSecondEnd").write("n1", "a").run(10);
    expect(machines.received("n2")).toEqual(["a"]);
    expect(machines.heal().run(2_000).events).toMatchObject({ n1: [], n2: [{ kind: "data" }] });
  });

  test("after one end's FIN, the other direction stays open", () => {
    const machines = connected().write("n1", "ask").call("n1", "end").run(300);
    machines.write("n2", "answer").call("n2", "close").run();
    expect([machines.seen("n2"), machines.seen("n1")]).toEqual([
      ["data", "end"],
      ["data", "end"],
    ]);
  });

  test("a closed socket takes the peer's window update and FIN without a reset", () => {
    const machines = connected().write("n2", "x".repeat(windowUpdate.bytes)).call("n2", "close").run();
    machines.call("n1", "read", windowUpdate).run().call("n1", "end").run(100);
    expect(machines.seen("n1")).toEqual(["data", "data", "data", "data", "end"]);
  });

  test("a closed socket answers data with a reset", () => {
    const machines = connected().call("n2", "close").run().write("n1", "late").run();
    expect([machines.seen("n1"), machines.seen("n2")]).toEqual([["end", "ECONNRESET"], []]);
  });

  test("a window update reaches the writer once, even after a partition", () => {
    const machines = connected().write("n1", fullWindow).run(2_000);
    expect([machines.received("n2").join("") === fullWindow, machines.seen("n1")]).toEqual([true, []]);
    machines.cut().call("n2", "read", windowUpdate).run(10).heal().run(10);
    expect(machines.events.n1).toMatchObject([{ kind: "window", ...windowUpdate }]);
  });
});

describe("a stop", () => {
  test.each([
    [2, "end"],
    [1, "ECONNRESET"],
  ])("given that %i of 2 bytes were read, then the peer of a crash gets the written bytes and %s", (bytes, last) => {
    const machines = connected().write("n1", "ab").run().call("n2", "read", { bytes });
    expect(machines.write("n2", "c").stop("n2", "crash").run(100).seen("n1")).toEqual(["data", last]);
  });

  test("a crash resets a connection that was not accepted, and a power cut does not", () => {
    const seen = ["crash", "power-cut"].map((kind) =>
      new Machines().listen().connect().run().stop("n2", kind).run().seen("n1"),
    );
    expect(seen).toEqual([["connected", "ECONNRESET"], ["connected"]]);
  });

  test("bytes that are on their way at a crash are answered with a reset, after the FIN", () => {
    expect(connected().write("n1", "a").stop("n2", "crash").run().seen("n1")).toEqual(["end", "ECONNRESET"]);
  });

  test("given a crash during a partition, then the bytes and the FIN arrive after the restart, beside a new connection", () => {
    const machines = connected().cut().write("n2", "old").stop("n2", "crash").run(5).start("n2").listen().heal();
    machines.call("n1", "connect", { id: 2, local: { ...places.n1, port: 40_001 }, remote: places.n2 }).run(5);
    machines.call("n1", "close").write("n1", "new", { id: 2 }).run(100);
    const kindsOf = (id) => machines.events.n1.filter((event) => event.id === id).map(({ kind }) => kind);
    expect([kindsOf(1), kindsOf(2)]).toEqual([["data", "end"], ["connected"]]);
    expect(machines.seen("n2")).toEqual(["accepted", "data"]);
  });

  test.each([
    ["crash", ["data", "end"]],
    ["power-cut", []],
  ])("given a socket closed during a partition, and a %s, then the peer gets %j", (kind, seen) => {
    const machines = connected().cut().write("n2", "a").call("n2", "close").stop("n2", kind);
    expect(machines.run(5).heal().run(5).seen("n1")).toEqual(seen);
  });

  test("a power cut leaves the connection half open, until the restarted machine resets a write", () => {
    const machines = connected().stop("n2", "power-cut").run(5).start("n2").listen().run(10_000);
    expect(machines.seen("n1")).toEqual([]);
    machines.write("n1", "a").run();
    expect([machines.seen("n1"), machines.seen("n2")]).toEqual([["ECONNRESET"], []]);
  });

  test.each([
    ["an unacknowledged write", (machines) => machines.write("n1", "a"), 924],
    ["keep-alive", (machines) => machines.call("n1", "keepAlive", { keepAlive }), 10 + 3 * 2],
    ["a full window", (machines) => machines.write("n1", fullWindow).run(), 924],
  ])(
    "given %s, then a connection to a machine without power times out, or its restart resets it",
    (_, act, seconds) => {
      const dark = act(connected()).stop("n2", "power-cut").run(1_000);
      expect([dark.seen("n1"), lastSecond(dark, "n1")]).toEqual([["ETIMEDOUT"], seconds]);
      expect(act(connected()).stop("n2", "power-cut").run(5).start("n2").run(6).seen("n1")).toEqual(["ECONNRESET"]);
    },
  );

  test("the kernel of a paused process answers keep-alive probes", () => {
    const machines = connected().call("n1", "keepAlive", { keepAlive });
    machines.world.pause("n2");
    expect(machines.run(100).seen("n1")).toEqual([]);
  });

  test.each([null, { ...keepAlive, idleSeconds: -5 }])("the keep-alive %j sends no probes", (given) => {
    const machines = connected().call("n1", "keepAlive", { keepAlive: given }).stop("n2", "power-cut");
    expect(machines.run(100).seen("n1")).toEqual([]);
  });
});

describe("datagrams", () => {
  const send = (machines, data) =>
    machines.call("n1", "send", { local: places.n1, remote: places.n2, base64: btoa(data) });

  test("noise loses, duplicates and reorders them, and the trace marks exactly the lost ones", () => {
    const machines = Object.assign(new Machines(), { noise: heavyNoise }).listen({ protocol: "udp" });
    for (const number of seeds) send(machines, String(number)).run();
    const got = machines.run(10).received("n2").map(Number);
    expect(new Set(got).size).toBeLessThan(Math.min(seeds.length, got.length));
    expect(got).not.toEqual(got.toSorted((one, other) => one - other));
    expect(machines.flights.map(({ lost }) => lost)).toEqual(seeds.map((at) => (got.includes(at) ? null : "noise")));
  });

  test("a heal does not bring back one that a partition has lost", () => {
    const machines = send(new Machines().listen({ protocol: "udp" }).cut(), "a").heal();
    expect(send(machines, "").run(10).events.n2).toMatchObject([{ remote: places.n1, base64: "" }]);
  });

  test("only a connected socket learns of a closed port", () => {
    const seen = [null, places.n2].map((remote) =>
      send(new Machines().call("n1", "associate", { remote }), "a")
        .run()
        .seen("n1"),
    );
    expect(seen).toEqual([[], ["ECONNREFUSED"]]);
  });
});

describe("a program's mistakes", () => {
  test.each([
    ["dance", {}],
    ["close", { id: "1" }],
    ["write", { base64: "not base64!" }],
    ["write", {}],
    ["connect", { local: places.n1, remote: null }],
    ["listen", { protocol: "tcp", addresses: "all", port: 80 }],
    ["send", { local: places.n1, remote: places.n2, base64: "a" }],
    ["associate", { remote: "n2" }],
    ["read", { bytes: "many" }],
    ["keepAlive", { keepAlive: {} }],
  ])("the malformed call %s %j fails the node, and has no effect", (call, fields) => {
    const machines = connected().call("n1", call, fields).run();
    expect(machines.failures).toEqual([expect.stringContaining("n1 sent the bench a malformed call on a socket")]);
    expect(machines.events).toEqual({ n1: [], n2: [] });
  });

  test("a call on a socket that is closed has no effect", () => {
    const machines = connected().call("n1", "reset").write("n1", "a").call("n1", "close").run();
    expect([machines.failures, machines.seen("n2")]).toEqual([[], ["ECONNRESET"]]);
  });

  test("a server is ready only when it listens on its port, and otherwise the failure names its ports", () => {
    const machines = new Machines().listen({ port: 3000 }).listen({ id: 2, protocol: "udp" });
    expect(machines.sockets.silenceOf("n2", 30e6).message).toContain("on port 8080 within 30 s, but on 3000.");
    expect([[...machines.ready], machines.listen({ id: 3 }).ready]).toEqual([[], ["n2"]]);
  });

  test("a server that listens only on loopback fails when another node connects", () => {
    const machines = new Machines().listen({ addresses: ["127.0.0.1"] });
    expect(machines.connect().run().failures).toEqual([expect.stringContaining("n2 listens only on 127.0.0.1")]);
  });
});
