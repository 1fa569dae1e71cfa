/** A call fails only if its request cannot have reached the server. */

import { expect, test } from "vitest";
import { HttpOutcomes, httpMessageOf } from "../../plan/workloads/http-model.ts";
import { Machines } from "../../world/sockets/machines.fixture.ts";
import { bodyText } from "../body-text.ts";
import { Clients } from "../clients.ts";
import { responseBytesMax } from "./client-limits.ts";
import { encodeRequest } from "./exchange.ts";

const head = (status, ...headers) => `${[`HTTP/1.1 ${status} Text`, ...headers].join("\r\n")}\r\n\r\n`;
const whole = (status, body, ...headers) => `${head(status, `Content-Length: ${body.length}`, ...headers)}${body}`;
const reset = 'info: error  code: 13  text: "connection reset"';
const unreadable = expect.stringMatching(/^info: .*not valid HTTP\/1/);
const limit = (text) => expect.stringMatching(new RegExp(`^info: .*${text}.*clientLimit`));

/** A client of n2, with a timeout of 5 s. `calls` has the outcome and the answer of each call. */
function clientOf(machines) {
  const workload = { http: new HttpOutcomes(() => undefined) };
  const clients = new Clients(machines.world, workload, (request) => machines.world.carry(request));
  const calls: string[] = [];
  const answers: unknown[] = [];
  const ask = (request = { method: "PUT", path: "/a" }) => {
    const question = { client: "c1", node: "n2", body: httpMessageOf(request), timeoutUs: 5_000_000 };
    clients.ask(question, false, ({ outcome, answer }) => {
      calls.push(`${outcome}: ${answer && bodyText(answer, 120)}`);
      answers.push(answer);
    });
    return machines.run();
  };
  return { ask, calls, answers };
}

test.each([
  ["JSON", whole(200, '{"a":"\xc3\xa9"}', "Content-Type: application/json"), null, 'ok: PUT /a → 200  {"a":"é"}'],
  ["a JSON subtype", whole(404, "1", "Content-Type: application/problem+json; v=1"), null, "ok: PUT /a → 404  1"],
  ["broken JSON", whole(200, "{", "Content-Type: application/json"), null, 'ok: PUT /a → 200  {"invalidJson":"{"}'],
  ["Latin-1", whole(200, "\xe9", 'Content-Type: text/plain; Charset="ISO-8859-1"'), null, 'ok: PUT /a → 200  "é"'],
  ["an unknown charset", whole(200, "\xc3\xa9", "Content-Type: text/plain;charset=x"), null, 'ok: PUT /a → 200  "é"'],
  ["bytes that are not text", whole(200, "\xff\xfe\x01"), null, 'ok: PUT /a → 200  {"base64":"//4B"}'],
  ["text", whole(200, "1"), null, 'ok: PUT /a → 200  "1"'],
  ["103 and 204", head(103) + head(204), null, "ok: PUT /a → 204"],
  ["a whole response and a reset", whole(201, ""), "reset", "ok: PUT /a → 201"],
  ["a body that a FIN ends", `${head(200)}all`, "end", 'ok: PUT /a → 200  "all"'],
  ["a body that a reset ends", `${head(200)}some`, "reset", reset],
  ["a truncated body", whole(200, "some").slice(0, -1), "close", reset],
  ["no last chunk", `${head(200, "Transfer-Encoding: chunked")}1\r\na\r\n`, "close", reset],
  ["only 100", head(100), "close", reset],
  ["only a FIN", "", "close", reset],
  ["only a reset", "", "reset", reset],
  ["nothing", "", null, "info: null"],
  ["503", whole(503, ""), null, "info: PUT /a → 503"],
  ["another protocol", "-ERR unknown command\r\n", null, unreadable],
  ["a malformed length", `${head(200, "Content-Length: undefined")}lost`, null, unreadable],
  ["compressed content", whole(200, "x", "Content-Encoding: br"), null, limit("is compressed")],
  ["compressed chunks", `${head(200, "Transfer-Encoding: gzip, chunked")}1\r\na\r\n`, null, limit("is compressed")],
  ["an empty Content-Encoding", whole(200, "1", "Content-Encoding:"), null, 'ok: PUT /a → 200  "1"'],
  ["the settings of HTTP/2", "\0\0\0\x04\0\0\0\0\0", null, limit("speaks HTTP/2")],
  ["an alert of TLS", "\x15\x03\x03\0\x02\x02\x50", null, limit("speaks TLS")],
  ["an upgrade", head(101, "Upgrade: websocket"), null, unreadable],
])("given a server that sends %s, then the call ends accordingly", (_, response, last, call) => {
  const machines = new Machines().listen();
  const { ask, calls } = clientOf(machines);
  ask().write("n2", response);
  if (last !== null) machines.call("n2", last);
  machines.run(10);
  expect(calls).toEqual([call]);
});

test.each([
  ["nothing", "", null, reset],
  ["a truncated body", whole(200, "some").slice(0, -1), null, reset],
  ["a body without a length", `${head(200)}some`, null, reset],
  ["a body that its own FIN ends", `${head(200)}all`, "end", 'ok: PUT /a → 200  "all"'],
  ["a whole response", whole(201, ""), null, "ok: PUT /a → 201"],
])(
  "given a server that reads the request, sends %s and crashes, then the call ends accordingly",
  (_, response, last, call) => {
    const machines = new Machines().listen();
    const { ask, calls } = clientOf(machines);
    ask()
      .call("n2", "accept")
      .call("n2", "read", { bytes: machines.received("n2").join("").length });
    machines.write("n2", response);
    if (last !== null) machines.call("n2", last);
    machines.stop("n2", "crash").run(10);
    expect(calls).toEqual([call]);
  },
);

test("a call has the headers that a model can expect, with each cookie apart, and the events have none", () => {
  const machines = new Machines().listen();
  const { ask, answers } = clientOf(machines);
  const cookies = ["Set-Cookie: a=1, 2", "set-cookie: b=3"];
  ask()
    .write("n2", head(204, ...cookies, "ETag: 1", "ETag: 2", "Date: today", "Connection: keep-alive"))
    .run();
  expect(answers[0].headers).toEqual({ "set-cookie": ["a=1, 2", "b=3"], etag: "1, 2" });
  expect(JSON.stringify(machines.world.log)).not.toContain("etag");
});

test("a closed port is a failure, since nothing was sent", () => {
  const { ask, calls } = clientOf(new Machines());
  ask();
  expect(calls).toEqual(['fail: error  code: 11  text: "connection refused"']);
});

test.each(["crash", "power-cut"])(
  "given a %s at any moment, then a request that the server got has not failed",
  (kind) => {
    const outcomes = new Set();
    for (let atUs = 0; atUs < 400; atUs += 25) {
      const machines = new Machines().listen();
      const { ask, calls } = clientOf(machines);
      machines.world.queue.at(atUs, () => machines.stop("n2", kind));
      ask().start("n2").listen().run(10);
      const hasRequest = machines.received("n2").length > 0;
      expect(calls).toEqual([expect.stringMatching(hasRequest ? /^info/ : /^(?:info|fail)/)]);
      outcomes.add(hasRequest);
    }
    expect(outcomes.size).toBe(2);
  },
);

test("a request that has reached a machine before its power cut never reaches the next process", () => {
  for (let atUs = 125; atUs < 400; atUs += 25) {
    const machines = new Machines().listen().run();
    machines.world.pause("n2");
    machines.world.soon(atUs, () => machines.stop("n2", "power-cut"));
    expect(clientOf(machines).ask().start("n2").listen().run(10).seen("n2")).toEqual([]);
  }
});

test("a connection is reused, and a request on it is not sent again after a reset", () => {
  const machines = new Machines().listen();
  const { ask, calls } = clientOf(machines);
  ask({ method: "HEAD", path: "/a" }).write("n2", head(200, "Content-Length: 9")).run();
  ask().call("n2", "reset").run(10);
  expect(calls).toEqual(["ok: HEAD /a → 200", reset]);
  expect(machines.seen("n2")).toEqual(["accepted", "data", "data"]);
});

test.each([
  ["a timeout", (machines) => machines.run(6)],
  ["Connection: close", (machines) => machines.write("n2", whole(200, "", "Connection: close"))],
  ["an idle connection's FIN", (machines) => machines.write("n2", whole(200, "")).run().call("n2", "close")],
  ["an unrequested response", (machines) => machines.write("n2", whole(200, "") + whole(408, ""))],
  [
    "a power cut",
    (machines) => machines.write("n2", whole(200, "")).run().stop("n2", "power-cut").start("n2").listen(),
  ],
])("after %s, the next request has a new connection", (_, act) => {
  const machines = new Machines().listen();
  const { ask, calls } = clientOf(machines);
  act(ask()).run();
  const accepted = ask().events.n2.filter(({ kind }) => kind === "accepted");
  machines.write("n2", whole(201, ""), { id: accepted.at(-1).acceptedId }).run();
  expect([accepted.length, calls[1]]).toEqual([2, "ok: PUT /a → 201"]);
});

test("a client reads 4 MiB and opens the window for them, but reads no more", () => {
  const [fitting, excessive] = [0, 1].map((excess) => {
    const machines = new Machines().listen();
    const { ask, calls } = clientOf(machines);
    ask()
      .write("n2", whole(200, "x".repeat(responseBytesMax + excess)))
      .run();
    return { calls, opened: machines.events.n2.reduce((sum, { bytes = 0 }) => sum + bytes, 0) };
  });
  expect([fitting.calls, excessive.calls]).toEqual([[expect.stringMatching(/^ok/)], [limit("more than 4 MiB")]]);
  expect(fitting.opened).toBeGreaterThan(responseBytesMax - (1 << 20));
});

test("a request has an escaped path, and the length of its body in bytes", () => {
  const machines = new Machines().listen();
  clientOf(machines).ask({ method: "POST", path: "/é a#b?c=%20\r\n", body: "é", headers: { "X-Id": "1" } });
  expect(machines.received("n2").join("").split("\r\n")).toEqual([
    "POST /%C3%A9%20a%23b?c=%20%0D%0A HTTP/1.1",
    ...["host: n2:8080", "accept-encoding: identity", "content-type: application/json", "x-id: 1", "content-length: 4"],
    ...["", '"\xc3\xa9"'],
  ]);
});

test.each([
  [{ method: "GET" }, undefined, ""],
  [{ method: "POST" }, "0", ""],
  [{ method: "DELETE", body: null }, "4", "null"],
  [{ method: "PUT", body: "a=1", headers: { "Content-Type": "text/plain" } }, "3", "a=1"],
])("the request %j has the length %s", (request, length, text) => {
  const { headers, content } = encodeRequest({ path: "/", ...request }, "n1:8080");
  expect([headers["content-length"], new TextDecoder().decode(content)]).toEqual([length, text]);
});
