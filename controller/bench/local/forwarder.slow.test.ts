import { once } from "node:events";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { errorCode } from "../../../device/errors.ts";
import { Forwarder } from "./forwarder.ts";
import { createTestServer, dial, type TestServer, type TestSocket } from "./sockets.fixture.ts";

const whole = { toServer: true, toClient: true };
const cut = { toServer: false, toClient: false };

/** Polls often, since most conditions hold within a fraction of a millisecond. */
function until<T>(condition: () => T) {
  return vi.waitUntil(condition, { interval: 2, timeout: 120_000 });
}

let broker: TestServer;
let forwarder: Forwarder;
const dialled: TestSocket[] = [];

beforeEach(async () => {
  broker = await createTestServer();
  forwarder = await Forwarder.open(0, broker.port);
});

afterEach(async () => {
  for (const { socket } of dialled.splice(0)) socket.destroy();
  await forwarder.close();
  await broker.close();
});

async function connectThrough(): Promise<TestSocket> {
  const client = await dial(forwarder.port);
  dialled.push(client);
  return client;
}

async function pair(): Promise<{ readonly client: TestSocket; readonly server: TestSocket }> {
  const known = broker.sockets.length;
  const client = await connectThrough();
  const server = await until(() => broker.sockets[known]);
  return { client, server };
}

/** Waits until everything that was sent on whole paths has arrived. */
async function settle(): Promise<void> {
  const probe = await createTestServer();
  const through = await Forwarder.open(0, probe.port);
  for (let round = 0; round < 3; round += 1) {
    const { socket } = await dial(through.port);
    const there = await until(() => probe.sockets[round]);
    socket.write("?");
    await once(there.socket, "data");
    there.socket.write("!");
    await once(socket, "data");
    socket.destroy();
  }
  await through.close();
  await probe.close();
}

describe("a whole path", () => {
  test("refuses connections while no process runs at its far end, unless a cut hides that", async () => {
    const outcome = async (): Promise<unknown> => {
      await settle();
      return connectThrough().then(() => "accepted", errorCode);
    };
    forwarder.setServed(false);
    expect(await outcome()).toBe("ECONNREFUSED");
    forwarder.setDirections(cut);
    expect(await outcome()).toBe("accepted");
    forwarder.setDirections(whole);
    expect(await outcome()).toBe("ECONNREFUSED");
    forwarder.setServed(true);
    expect(await outcome()).toBe("accepted");
  });

  test("forwards both directions, in order", async () => {
    const { client, server } = await pair();
    for (const word of ["one ", "two ", "three"]) client.socket.write(word);
    server.socket.write("hello");
    await until(() => server.text() === "one two three" && client.text() === "hello");
  });

  test("forwards more than all buffers hold, to a reader that starts late", async () => {
    const { client, server } = await pair();
    server.socket.pause();
    const size = 24 * 1024 * 1024;
    client.socket.end(Buffer.alloc(size, "x"));
    await settle();
    server.socket.resume();
    await until(() => server.state() === "ended");
    expect(server.text().length).toBe(size);
  });

  test("forwards a FIN after the bytes before it, and still forwards the reply", async () => {
    const { client, server } = await pair();
    client.socket.end("bye");
    await until(() => server.state() === "ended");
    expect(server.text()).toBe("bye");
    server.socket.end("goodbye");
    await until(() => client.state() === "ended" && client.text() === "goodbye");
    await until(() => forwarder.connections === 0);
  });

  test("forwards a reset immediately, in both directions", async () => {
    const one = await pair();
    one.client.socket.resetAndDestroy();
    await until(() => one.server.state() === "reset");
    const other = await pair();
    other.server.socket.resetAndDestroy();
    await until(() => other.client.state() === "reset");
    await until(() => forwarder.connections === 0);
  });

  test("given that no broker listens, then a connection is reset", async () => {
    await broker.close();
    const client = await connectThrough();
    await until(() => client.state() === "reset");
    await until(() => forwarder.connections === 0);
  });

  test("forwards many connections independently", async () => {
    const clients = await Promise.all(Array.from({ length: 60 }, connectThrough));
    for (const [number, { socket }] of clients.entries()) socket.write(`from ${number}.`);
    await until(() => broker.sockets.filter((socket) => socket.text().endsWith(".")).length === clients.length);
    for (const { socket, text } of broker.sockets) socket.end(`echo ${text()}`);
    await until(() => clients.every((client) => client.state() === "ended"));
    expect(clients.map((client) => client.text())).toEqual(clients.map((_, number) => `echo from ${number}.`));
  });
});

describe("a cut path", () => {
  test("forwards nothing and closes nothing; healed, it continues in order", async () => {
    const { client, server } = await pair();
    client.socket.write("before ");
    await until(() => server.text() === "before ");
    forwarder.setDirections(cut);
    client.socket.write("during ");
    server.socket.write("also during");
    await settle();
    expect([server.text(), client.text()]).toEqual(["before ", ""]);
    expect([server.state(), client.state()]).toEqual(["open", "open"]);
    forwarder.setDirections(whole);
    client.socket.write("after");
    await until(() => server.text() === "before during after" && client.text() === "also during");
  });

  test("blocks a sender once the buffers are full, and loses nothing", async () => {
    const { client, server } = await pair();
    forwarder.setDirections(cut);
    const size = 32 * 1024 * 1024;
    client.socket.end(Buffer.alloc(size, "x"));
    await settle();
    expect(client.socket.writableLength).toBeGreaterThan(0);
    forwarder.setDirections(whole);
    await until(() => server.state() === "ended");
    expect(server.text().length).toBe(size);
  });

  test("holds back a FIN until it is healed, then forwards it after the bytes before it", async () => {
    const { client, server } = await pair();
    forwarder.setDirections(cut);
    client.socket.end("last words");
    await settle();
    expect([server.state(), server.text()]).toEqual(["open", ""]);
    forwarder.setDirections(whole);
    await until(() => server.state() === "ended");
    expect(server.text()).toBe("last words");
  });

  test("holds back a reset until it is healed, then forwards it without the bytes before it", async () => {
    const { client, server } = await pair();
    forwarder.setDirections(cut);
    client.socket.write("never sent again");
    await settle();
    client.socket.resetAndDestroy();
    await settle();
    expect(server.state()).toBe("open");
    forwarder.setDirections(whole);
    await until(() => server.state() === "reset");
    expect(server.text()).toBe("");
    await until(() => forwarder.connections === 0);
  });

  test("accepts a connection without an answer; healed, it connects to the broker", async () => {
    forwarder.setDirections(cut);
    const client = await connectThrough();
    client.socket.write("hello?");
    await settle();
    expect([broker.sockets.length, client.state()]).toEqual([0, "open"]);
    forwarder.setDirections(whole);
    const server = await until(() => broker.sockets[0]);
    await until(() => server.text() === "hello?");
  });

  test("given a client that gave up during the cut, then the broker gets no connection", async () => {
    forwarder.setDirections(cut);
    const client = await connectThrough();
    client.socket.resetAndDestroy();
    await until(() => forwarder.connections === 0);
    forwarder.setDirections(whole);
    await settle();
    expect(broker.sockets).toEqual([]);
  });

  test.each([
    ["after a timeout", 300, []],
    ["at once", 0, ["request"]],
  ])(
    "given a client that connects, writes and closes %s, then the broker gets what a real cable would deliver",
    async (_when, waitMs, texts) => {
      const clock = vi.spyOn(performance, "now").mockReturnValue(0);
      onTestFinished(() => clock.mockRestore());
      forwarder.setDirections(cut);
      const client = await connectThrough();
      client.socket.write("request");
      await settle();
      clock.mockReturnValue(waitMs);
      client.socket.end();
      await settle();
      forwarder.setDirections(whole);
      await settle();
      expect(broker.sockets.map((each) => each.text())).toEqual(texts);
    },
  );
});

describe("a handshake that has met a cut, on a route whose clients repeat their SYN", () => {
  async function writeDuringCut(synEveryMs: number): Promise<TestSocket> {
    await forwarder.close();
    forwarder = await Forwarder.along({ upstream: () => ({ host: "127.0.0.1", port: broker.port }), synEveryMs }, 0);
    forwarder.setDirections(cut);
    const client = await connectThrough();
    client.socket.write("request");
    await settle();
    return client;
  }

  test("completes with the next SYN after the heal", async () => {
    await writeDuringCut(20);
    forwarder.setDirections(whole);
    await until(() => broker.sockets[0]?.text() === "request");
  });

  test("given a client that gives up between the heal and that SYN, then its request is lost", async () => {
    const clock = vi.spyOn(performance, "now").mockReturnValue(0);
    onTestFinished(() => clock.mockRestore());
    const client = await writeDuringCut(3_600_000);
    forwarder.setDirections(whole);
    await settle();
    clock.mockReturnValue(800);
    client.socket.end();
    await until(() => forwarder.connections === 0);
    expect(broker.sockets).toEqual([]);
  });
});

describe("a path that is cut in one direction", () => {
  test("forwards the other direction", async () => {
    const { client, server } = await pair();
    forwarder.setDirections({ toServer: false, toClient: true });
    client.socket.write("lost");
    server.socket.write("delivered");
    await until(() => client.text() === "delivered");
    await settle();
    expect(server.text()).toBe("");
    forwarder.setDirections({ toServer: true, toClient: false });
    server.socket.write(", held back");
    await until(() => server.text() === "lost");
    await settle();
    expect(client.text()).toBe("delivered");
    forwarder.setDirections(whole);
    await until(() => client.text() === "delivered, held back");
  });

  test("accepts no new connection, since its handshake could not complete", async () => {
    forwarder.setDirections({ toServer: true, toClient: false });
    const client = await connectThrough();
    client.socket.write("hello?");
    await settle();
    expect(broker.sockets.length).toBe(0);
  });
});

describe("a machine that loses its power", () => {
  test("loses what it had sent, and the broker gets a reset once the path is whole", async () => {
    const { client, server } = await pair();
    forwarder.setDirections(cut);
    client.socket.write("lost with the power");
    forwarder.losePower("near");
    await until(() => client.state() !== "open");
    await settle();
    expect(server.state()).toBe("open");
    forwarder.setDirections(whole);
    await until(() => server.state() === "reset");
    expect(server.text()).toBe("");
  });

  test("given that it runs the broker, then clients get a reset once the path is whole", async () => {
    const { client } = await pair();
    forwarder.setDirections(cut);
    forwarder.losePower("far");
    await settle();
    expect(client.state()).toBe("open");
    forwarder.setDirections(whole);
    await until(() => client.state() === "reset");
  });
});
