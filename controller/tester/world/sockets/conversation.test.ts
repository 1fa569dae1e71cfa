/** A run's events show the messages on a connection, and what became of each. */

import { expect, test } from "vitest";
import { connected, heavyNoise, Machines } from "./machines.fixture.ts";

const post = 'POST /replicate HTTP/1.1\r\nContent-Length: 7\r\n\r\n{"a":1}';
const empty = (status) => `HTTP/1.1 ${status} Text\r\nContent-Length: 0\r\n\r\n`;

test("an exchange is a request and a response, without the handshake, acknowledgements or FINs", () => {
  const machines = connected().write("n1", post).run().write("n2", empty(200)).call("n2", "close").run(100);
  expect(machines.trace).toEqual(['n1: POST /replicate  {"a":1}', "n2: POST /replicate → 200"]);
});

test("each response names its request, after an interim response and a HEAD too", () => {
  const machines = connected()
    .write("n1", `HEAD /a HTTP/1.1\r\n\r\n${post.slice(0, 9)}`)
    .write("n1", post.slice(9));
  machines.run().write("n2", `HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n${empty(100)}${empty(503)}`);
  expect(machines.trace.slice(2)).toEqual([
    "n2: HEAD /a → 200",
    "n2: POST /replicate → 100",
    "n2: POST /replicate → 503",
  ]);
});

test("after an upgrade, frames are WebSocket messages", () => {
  const machines = connected().write("n1", "GET /sync HTTP/1.1\r\nUpgrade: websocket\r\n\r\n").run();
  machines.write("n2", "HTTP/1.1 101 Switching Protocols\r\nUpgrade: WebSocket\r\n\r\n\x81\x02hi").run();
  expect(machines.write("n1", "\x89\x80abcd").trace).toEqual([
    "n1: GET /sync",
    "n2: GET /sync → 101",
    'n2: WebSocket message  data: "hi"',
    "n1: WebSocket ping",
  ]);
});

test("another protocol is shown at once: as text, as JSON, or by its size", () => {
  expect(connected().write("n1", "PING").write("n2", '{"a":1}\n').write("n1", "\0\xff").trace).toEqual([
    'n1: TCP to port 8080  data: "PING"',
    'n2: TCP from port 8080  data: {"a":1}',
    "n1: TCP to port 8080  bytes: 2",
  ]);
});

test("a long text is cut between two characters, and the fingerprint covers the rest", () => {
  const [one, other] = ["a", "b"].map((last) => connected().write("n1", `${"\xe2\x82\xac".repeat(1_000)}${last}`));
  expect(one.flights[0].message.body).toMatchObject({ data: `${"€".repeat(666)}…`, bytes: 3_001 });
  expect(one.world.fingerprint).not.toBe(other.world.fingerprint);
});

test("a connection that cannot be opened is shown once", () => {
  expect(new Machines().connect().run(200).trace).toEqual(["n1: connect to port 8080, lost: refused"]);
  expect(new Machines().cut().connect().run(200).trace).toEqual(["n1: connect to port 8080, lost: cut"]);
});

test("a stalled request is lost once and sent again once, and counts once towards a flood", () => {
  const machines = connected().cut().write("n1", "GET /a HTTP/1.1\r\n\r\n").run(60).heal().run(60);
  expect(machines.trace).toEqual(["n1: GET /a, lost: cut", "n1: GET /a, sent again by TCP"]);
  expect(machines.counted).toHaveLength(1);
});

test("a message that has arrived is not lost at a cut that takes its acknowledgement", () => {
  const machines = connected().cut("fromSecondEnd").write("n1", post).run(1).cut().run(10);
  expect(machines.flights).toMatchObject([{ lost: null, arrivedUs: expect.any(Number) }]);
});

test("a message that waits for an earlier one has not arrived if its receiver dies meanwhile", () => {
  const machines = connected().cut().write("n1", "a").heal().write("n1", "b").run().stop("n2", "crash").run(10);
  expect(machines.received("n2")).toEqual([]);
  // The sender gets only a FIN, and so sends the first message again.
  expect(machines.flights).toMatchObject([
    { arrivedUs: null, lost: "cut" },
    { arrivedUs: null },
    { arrivedUs: null, lost: "closed connection" },
  ]);
});

test("under noise, each message arrives once, at the time at which the program gets it", () => {
  for (let seed = 0; seed < 20; seed += 1) {
    const machines = Object.assign(connected(seed), { noise: heavyNoise });
    for (const data of "abcdefghij") machines.write("n1", data).run();
    const arrived = machines.run(60).flights.filter(({ arrivedUs }) => arrivedUs !== null);
    expect(
      arrived.map(({ message, arrivedUs }) => `${message.body.data} ${Math.floor(arrivedUs / 1_000)}`).sort(),
    ).toEqual(machines.events.n2.map(({ base64, atMs }) => `${atob(base64)} ${atMs}`));
  }
});
