/** Programs that choose their own ports: servers that ignore `PORT`, and nodes that find each other on `localhost`. */

import { join } from "node:path";
import { expect, test } from "vitest";
import { createModelRuns, keysModel as model } from "../../runs/tester/model-runs.fixture.ts";

const { run, write, read } = createModelRuns();

/** `start` makes `server` listen, and may replace `copy`, which passes a key to the other of two nodes. */
const program = (start: string) => `
  import dgram from "node:dgram"; import fs from "node:fs"; import http from "node:http"; import net from "node:net";
  const index = Number(process.env.ADRIFT_NODE.slice(1));
  const file = process.env.ADRIFT_DATA + "/keys";
  const add = (key) => fs.appendFileSync(file, key + ";");
  add("");
  const post = (peer, key) => fetch("http://" + peer + key, { method: "POST", signal: AbortSignal.timeout(300) });
  const insist = (peer, key) => post(peer, key).catch(() => new Promise((done) => setTimeout(done, 300)).then(() => insist(peer, key)));
  const metrics = http.createServer((_, response) => response.writeHead(404).end());
  let copy = () => {};
  const server = http.createServer(async ({ method, url }, response) => {
    if (method === "PUT") await copy(url);
    if (method !== "GET") add(url);
    response.writeHead(fs.readFileSync(file, "utf8").includes(url + ";") ? 200 : 404).end();
  });
  ${start}`;

async function testServer(start: string, options = "--node-count 2") {
  write("model.mjs", model);
  write("server.mjs", program(start));
  const { out, err } = await run(
    `test --json --model model.mjs --time-limit 2 --rate 10 ${options} -- node server.mjs`,
  );
  if (out === "") throw new Error(err);
  return JSON.parse(out);
}

const one = "--node-count 1";
const partition = "--node-count 2 --nemesis partition";
const valid = { verdict: "valid", time: "virtual", difference: null };
const invalid = { ...valid, verdict: "invalid", failure: null };

test("a server with a fixed port on localhost gets its clients and its peers, and the result names the port", async () => {
  const result = await testServer(
    `server.listen(3000, "localhost"); copy = (key) => post(process.env.ADRIFT_PEERS, key);`,
  );
  expect(result).toMatchObject({ ...valid, caveats: [expect.stringContaining("only HTTP port: 3000")] });
});

test("a node that joins through ADRIFT_PEERS before it listens does not fail for a peer's fixed port", async () => {
  const start = `
    if (index === 1) await post(process.env.ADRIFT_PEERS, "/join");
    server.listen(3000);
    copy = (key) => post("n" + (1 - index) + ":3000", key);`;
  expect(await testServer(start)).toMatchObject(valid);
});

test("ports for TCP and for WebSockets do not get the clients, although they open first", async () => {
  const start = `
    net.createServer().listen(4000);
    http.createServer().on("upgrade", () => {}).listen(4001);
    http.createServer((_, response) => response.writeHead(426).end(http.STATUS_CODES[426])).listen(4002);
    setTimeout(() => server.listen(3000), 5000);`;
  expect(await testServer(start, one)).toMatchObject(valid);
});

test("PORT gets the clients, even if it opens long after a port for metrics", async () => {
  const start = "metrics.listen(9100); setTimeout(() => server.listen(process.env.PORT), 29_000);";
  expect(await testServer(start, one)).toMatchObject({ ...valid, caveats: [] });
});

test.each([
  ["two fixed ports", "setTimeout(() => server.listen(3000), 20_000);", /but on 9100 and 3000\..*variable PORT/],
  [
    "only its metrics port in time",
    "setTimeout(() => server.listen(process.env.PORT), 60_000);",
    /9100.*variable PORT/,
  ],
])("a server with %s gets advice instead of a verdict", async (_ports, start, advice) => {
  const { verdict, promises } = await testServer(`metrics.listen(9100); ${start}`, one);
  expect([verdict, promises[0].reason]).toEqual(["unknown", expect.stringMatching(advice)]);
});

test("a partition cuts HTTP between ports of localhost, and the shrunk run repeats", async () => {
  const start = `server.listen(3000 + index); copy = (key) => post("localhost:" + (3001 - index), key).catch(() => {});`;
  const result = await testServer(start, partition);
  expect(result).toMatchObject(invalid);
  expect(read("events.jsonl")).toMatch(/"connect to port 300\d".*"lost":"cut"/);
  expect(JSON.parse((await run("replay latest --json")).out).same).toBe(true);
  const repeated = JSON.parse((await run(`run ${join(result.run, "faults.yaml")} --json`)).out);
  expect(repeated.fingerprint).toBe(result.fingerprint);
});

test("a peer on localhost that starts late, or has crashed, refuses connections in virtual time", async () => {
  const start = `
    const peer = "[::1]:" + (8081 - index);
    post(peer, "/hello").catch(({ cause }) => console.log(cause.code));
    setTimeout(() => server.listen(Number(process.env.PORT) + index, "::1"), 200 * index);
    copy = (key) => insist(peer, key);`;
  expect(await testServer(start, "--node-count 2 --nemesis crash")).toMatchObject(valid);
  expect(read("n0.log")).toContain("ECONNREFUSED");
});

test("a node that does not survive such a refusal fails in virtual time", async () => {
  const start = `
    if (index === 0) net.connect(4001);
    setTimeout(() => net.createServer().listen(4000 + index), 200);
    server.listen(process.env.PORT);`;
  const { verdict, time, failure } = await testServer(start);
  expect([verdict, time, failure.lastErrors.join()]).toEqual([
    "invalid",
    "virtual",
    expect.stringContaining("ECONNREFUSED"),
  ]);
});

test("the reply to a datagram finds the ephemeral port of another node", async () => {
  const start = `
    const socket = dgram.createSocket("udp4", (key, { address, port }) => { add(key); socket.send("ok", port, address); });
    socket.bind(4000 + index, "127.0.0.1");
    copy = (key) => new Promise((done) => {
      const own = dgram.createSocket("udp4", () => own.close(done));
      own.send(key, 4001 - index, "localhost");
    });
    server.listen(process.env.PORT);`;
  expect(await testServer(start)).toMatchObject({ ...valid, figures: { info: 0 } });
});

test("a partition reaches TCP on localhost between programs on standard input and output", async () => {
  const source = `
    import net from "node:net"; import { createInterface } from "node:readline";
    const index = Number(process.env.ADRIFT_NODE.slice(1));
    const elements = new Set();
    net.createServer(async (socket) => elements.add(Number((await socket.toArray()).join("")))).listen(4000 + index, "127.0.0.1");
    createInterface({ input: process.stdin }).on("line", (line) => {
      const { src, dest, body: { type, msg_id, element } } = JSON.parse(line);
      if (type === "add") elements.add(element) && net.connect(4001 - index, "127.0.0.1").end(String(element));
      const body = { type: type + "_ok", in_reply_to: msg_id, ...(type === "read" && { value: [...elements] }) };
      console.log(JSON.stringify({ src: dest, dest: src, body }));
    });`;
  write("set.mjs", source);
  const result = JSON.parse((await run(`test --json -w g-set --time-limit 3 ${partition} -- node set.mjs`)).out);
  expect(result).toMatchObject(valid);
  expect(result.evidence.effects.messagesLostAtCuts).toBeGreaterThan(0);
});
