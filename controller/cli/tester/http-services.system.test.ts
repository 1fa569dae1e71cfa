/** HTTP servers and their sockets in the simulator, and what changes a test to real time. */

import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { readRunFolder } from "../../runs/stored-run.ts";
import { createModelRuns, keysModel as model } from "../../runs/tester/model-runs.fixture.ts";
import { storedWalkthroughOf } from "../../runs/tester/stored-walkthrough.ts";

const { folder, run, write, read } = createModelRuns();

/** A server whose `put` decides the status of a write. */
const server = (put = "200", more = "", listen = "process.env.PORT") => `
  import http from "node:http";
  const keys = new Set();
  const peers = process.env.ADRIFT_PEERS.split(",").filter(Boolean);
  const tell = (peer, key) => fetch("http://" + peer + "/replicate", { method: "POST", body: key, signal: AbortSignal.timeout(300) });
  const insist = (peer, key) => tell(peer, key).catch(() => setTimeout(insist, 500, peer, key));
  http.createServer(async (request, response) => {
    const key = request.method === "POST" ? String(Buffer.concat(await request.toArray())) : request.url;
    if (request.method !== "GET") keys.add(key);
    response.writeHead(request.method === "PUT" ? ${put} : keys.has(key) ? 200 : 404).end();
  }).listen(${listen});
  console.log("a server may print anything");
  ${more}`;

const replicating = (how: string) => `(await Promise.allSettled(peers.map((peer) => ${how}(peer, key))), 200)`;

async function testServer(source: string, options = "", exported = "", command = "node server.mjs") {
  write("model.mjs", model + exported);
  write("server.mjs", source);
  const nodes = options.includes("--node-count") ? "" : "--node-count 1";
  const { out, err } = await run(
    `test --json --model model.mjs --time-limit 2 --rate 10 ${nodes} ${options} -- ${command}`,
  );
  if (out === "") throw new Error(err);
  return JSON.parse(out);
}

const partition = "--node-count 2 --nemesis partition";

test("a partition loses a write that is replicated only once, and the run repeats", async () => {
  const result = await testServer(server(replicating("tell")), partition);
  expect(result).toMatchObject({ verdict: "invalid", time: "virtual", difference: null });
  expect(result.promises[0].diagram).toMatch(/GET \/keys\/\d+ → 404 +expected 200/);
  expect(JSON.parse((await run("replay latest --json")).out).same).toBe(true);
  const repeated = JSON.parse((await run(`run ${join(result.run, "faults.yaml")} --json`)).out);
  expect(repeated.fingerprint).toBe(result.fingerprint);
});

test("a server that tries again is valid, and its timeline shows requests instead of segments", async () => {
  const { verdict, evidence } = await testServer(server(replicating("insist")), partition);
  expect(verdict).toBe("valid");
  expect(evidence.effects.messagesLostAtCuts).toBeGreaterThan(0);
  expect(read("report.html")).toContain("POST /replicate");
  const { detailed } = storedWalkthroughOf(readRunFolder("latest", folder));
  const answered = detailed.filter(({ kind, reply }) => kind === "message" && reply?.text === "200");
  expect(answered.map(({ label }) => label)).toContain("POST /replicate");
  expect(read("n0.log")).toContain("a server may print anything");
});

test("a 5xx may have had an effect, unless outcomeOf says that it had none", async () => {
  const source = server("keys.size % 2 === 0 ? 503 : 200");
  expect(await testServer(source, "--availability 0.4")).toMatchObject({ verdict: "valid", figures: { fail: 0 } });
  const exported = `export const outcomeOf = ({ status }) => (status === 503 ? "fail" : undefined);`;
  expect(await testServer(source, "", exported)).toMatchObject({ verdict: "invalid", figures: { info: 0 } });
  expect(JSON.parse((await run("replay latest --json")).out).same).toBe(true);
});

test("an error without a fault is invalid, and the advice declares it as a refusal, which some node must serve", async () => {
  const follower = server().replace(
    "const key =",
    'if (process.env.ADRIFT_NODE === "n1" && keys.add(request.url).size > 2) return response.writeHead(503).end();\nconst key =',
  );
  const writes = model.replace(/export const finalReads.*/, "");
  const verdictWith = (exported: string, nodes = "") => {
    write("writes.mjs", `${writes}${nodes}\n${exported}`);
    return testServer(follower, "--model writes.mjs --node-count 2");
  };
  const { reason, verdict } = (await verdictWith("")).promises.find(({ name }) => name === "answers");
  expect([verdict, reason]).toEqual(["invalid", expect.stringMatching(/failed at n1 with the status 503.*no fault/)]);
  const declaration = reason.slice(reason.indexOf("export const outcomeOf"));
  expect((await verdictWith(declaration)).verdict).toBe("valid");
  const alone = await verdictWith(declaration, 'export const nodesWithClients = ["n1"];');
  expect([alone.verdict, JSON.stringify(alone.promises)]).toEqual([
    "invalid",
    expect.stringContaining("No node served"),
  ]);
});

test("an error after the client's timeout counts too, but a late success does not", async () => {
  const late = (status: number) =>
    server(`keys.size === 5 ? await new Promise((resolve) => setTimeout(resolve, 3000, ${status})) : 200`);
  expect([(await testServer(late(200))).verdict, (await testServer(late(504))).verdict]).toEqual(["valid", "invalid"]);
});

test.each([
  ["virtual", ""],
  ["real", "--real"],
])("in %s time, a server that is read-only after a restart is invalid", async (time, option) => {
  const restart = `
    import { existsSync, writeFileSync } from "node:fs";
    const mark = process.env.ADRIFT_DATA + "/started";
    const hasRestarted = existsSync(mark);`;
  write("writes.mjs", `${model.replace(/export const finalReads.*/, "")}\nexport const recoveryMs = 2_000;`);
  const options = `--model writes.mjs --nemesis crash --time-limit 6 --nemesis-interval 2 ${option}`;
  const result = await testServer(server('hasRestarted ? 500 : (writeFileSync(mark, ""), 200)', restart), options);
  const { verdict, reason } = result.promises.find(({ name }) => name === "recovery");
  expect([result.time, reason]).toEqual([time, expect.stringMatching(/^n0 still answered “PUT \/keys.*status 500/)]);
  // A machine that stalls during the short wait leaves the question open.
  expect(verdict, reason).toBe(reason.includes("The stalls of this machine") ? "unknown" : "invalid");
});

test("a compressed response is no wrong answer", async () => {
  const source = `import http from "node:http"; import { gzipSync } from "node:zlib";
    http.createServer((_, response) => response.setHeader("content-encoding", "gzip").end(gzipSync(""))).listen(process.env.PORT);`;
  const { verdict, promises } = await testServer(source);
  expect([verdict, JSON.stringify(promises)]).toEqual(["unknown", expect.stringContaining("is compressed")]);
});

test("a caveat says if restarts have left no time to confirm anything", async () => {
  write("echo.mjs", model.replace(/export const finalReads.*/, ""));
  write("server.mjs", `await new Promise((resolve) => setTimeout(resolve, 3000)); ${server()}`);
  const options = "--node-count 1 --time-limit 5 --nemesis crash --nemesis-interval 0.5";
  const { out } = await run(`test --json --model echo.mjs ${options} -- node server.mjs`);
  expect(JSON.parse(out).caveats.join()).toContain("there was little to lose");
});

test("a crash loses what is only in memory", async () => {
  expect(await testServer(server(), "--nemesis crash")).toMatchObject({ verdict: "invalid", time: "virtual" });
});

test("a response that leaves just before its flush reaches the client, although the power fails then", async () => {
  const source = `import fs from "node:fs"; import http from "node:http";
    const file = fs.openSync(process.env.ADRIFT_DATA + "/log", "a+");
    const keys = new Set(fs.readFileSync(file, "utf8").split(";"));
    http.createServer(({ method, url }, response) => {
      if (method === "PUT") { keys.add(url); fs.writeSync(file, ";" + url + ";"); setTimeout(fs.fsyncSync, 1, file); }
      response.writeHead(keys.has(url) ? 200 : 404).end();
    }).listen(process.env.PORT);`;
  const { verdict, faults } = await testServer(source, "--nemesis power-cut --nemesis-interval 10 --rate 20");
  expect([verdict, faults]).toMatchObject(["invalid", [{ text: "n0 loses its power after it has sent a message." }]]);
});

test("npm and tsx may start the server", async () => {
  mkdirSync(join(folder, "node_modules/.bin"), { recursive: true });
  const tsx = fileURLToPath(new URL("../../../node_modules/.bin/tsx", import.meta.url));
  symlinkSync(tsx, join(folder, "node_modules/.bin/tsx"));
  write("package.json", JSON.stringify({ scripts: { start: "tsx typed.mts" } }));
  write("typed.mts", `enum Status { ok = 200 } ${server("Status.ok")}`);
  expect(await testServer("", "", "", "npm start")).toMatchObject({
    verdict: "valid",
    time: "virtual",
    difference: null,
  });
});

test.each([
  ["on a port that it has not chosen", server("200", "", "0"), "", /n0 .*PORT/],
  [
    "only on localhost",
    server(replicating("insist"), "", 'process.env.PORT, "localhost"'),
    "--node-count 2",
    /0\.0\.0\.0/,
  ],
])("a server that listens %s is told what to change", async (_where, source, options, advice) => {
  expect((await testServer(source, options)).failure.message).toMatch(advice);
});

test.each([
  ["TLS", `(await import("node:tls")).connect(Number(process.env.PORT), "localhost").on("error", () => {});`],
  ["HTTP/2", `(await import("node:http2")).connect("http://localhost:" + process.env.PORT).on("error", () => {});`],
  ["Unix socket", `(await import("node:net")).createServer().listen(process.env.ADRIFT_DATA + "/own.sock");`],
])("a server that uses %s runs in real time, and the output says why", async (reason, source) => {
  // Final reads would wait for ten seconds.
  write("model.mjs", model.replace(/export const finalReads.*/, ""));
  write("server.mjs", server("200", source));
  const { status, out } = await run("test --model model.mjs --node-count 1 --time-limit 1 -- node server.mjs");
  expect(out.replaceAll(/\s+/g, " ")).toMatch(new RegExp(`in real time, because [^.]*${reason}`));
  expect(status).toBe(0);
});

test("an error of the only server is reported as such, even before it listens", async () => {
  const source = `await new Promise((resolve) => setTimeout(resolve, 10)); throw new Error("no configuration");`;
  expect((await testServer(source)).failure.lastErrors.join()).toContain("Error: no configuration");
});

test("a partition reaches the datagrams of a program on standard input and output", async () => {
  const gossip = (repeats: boolean) => `
    import dgram from "node:dgram";
    import { createInterface } from "node:readline";
    const elements = new Set();
    const socket = dgram.createSocket("udp4", (list) => JSON.parse(list).forEach((each) => elements.add(each))).bind("9000");
    const [peer] = process.env.ADRIFT_PEERS.split(":");
    const spread = (list) => socket.send(JSON.stringify(list), 9000, peer);
    if (${repeats}) setInterval(() => spread([...elements]), 500);
    createInterface({ input: process.stdin }).on("line", (line) => {
      const { src, dest, body: { type, msg_id, element } } = JSON.parse(line);
      if (type === "add") elements.add(element) && spread([element]);
      const body = { type: type + "_ok", in_reply_to: msg_id, ...(type === "read" && { value: [...elements] }) };
      console.log(JSON.stringify({ src: dest, dest: src, body }));
    });`;
  for (const repeats of [false, true]) {
    write("gossip.mjs", gossip(repeats));
    const { out } = await run(`test --json -w g-set --time-limit 3 ${partition} -- node gossip.mjs`);
    expect(JSON.parse(out)).toMatchObject({
      verdict: repeats ? "valid" : "invalid",
      time: "virtual",
      difference: null,
    });
  }
});
