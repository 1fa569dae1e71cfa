/** HTTP services with backends, a warm-up, cookies or streams. */

import { expect, test } from "vitest";
import { createModelRuns } from "../../runs/tester/model-runs.fixture.ts";
import { gatewayProject } from "../../tester/boards/gateway.fixture.ts";

const { run, write, read } = createModelRuns();
const gatewayModel = gatewayProject["gateway-model.mjs"];

async function testServer(model: string, server: string, options: string, argument = "") {
  write("model.mjs", model);
  write("server.mjs", server);
  const { out, err } = await run(`test --json --model model.mjs --rate 10 ${options} -- node server.mjs ${argument}`);
  if (out === "") throw new Error(err);
  const result = JSON.parse(out);
  return { ...result, reasons: result.promises.map(({ name, reason }) => `${name}: ${reason}`).join("\n") };
}

const testGateway = (options: string, argument = "", model = gatewayModel) =>
  testServer(model, gatewayProject["gateway.mjs"], `--node-count 2 ${options}`, argument);

test("only the gateway gets requests, and only when it is ready after each start, and the run repeats", async () => {
  const { verdict, faults, difference, reasons } = await testGateway(
    "--time-limit 8 --nemesis crash --nemesis-interval 0.5",
  );
  expect([verdict, difference], reasons).toEqual(["valid", null]);
  expect(JSON.stringify(faults)).toContain("n1");
  expect(read("history.jsonl")).not.toMatch(/"node":"n0"|health/);
  expect(JSON.parse((await run("replay latest --json")).out).same).toBe(true);
});

test("without a readinessRequest, the warm-up gives wrong answers", async () => {
  const model = gatewayModel.replace(/export const readinessRequest.*/, "");
  expect((await testGateway("--time-limit 1", "", model)).reasons).toContain("→ 401");
});

test("in real time, the gateway is tested in the same way", async () => {
  const model = `${gatewayModel}\nexport const recoveryMs = 1_000, timeoutMs = 20_000;`;
  const { time, verdict, reasons } = await testGateway("--real --time-limit 2", "", model);
  expect([time, verdict], reasons).toEqual(["real", "valid"]);
});

test.each([
  ["never-ready", "unknown", "program: n1 listens, but has not become ready"],
  ["ready-once", "invalid", "recovery: After its restart, n1 listens, but has not become ready"],
])("a gateway that is %s is %s, with the last answer to its readinessRequest", async (argument, verdict, words) => {
  // Only a request that has worked before the first crash must work again.
  const options = "--time-limit 8 --nemesis crash --nemesis-interval 2";
  const result = await testGateway(options, argument, `${gatewayModel}\nexport const recoveryMs = 5_000;`);
  expect([result.verdict, result.reasons]).toEqual([verdict, expect.stringContaining(words)]);
  expect(result.reasons).toContain("GET /health needs a status from 200 to 299, and last got the status 401.");
});

test.each([
  ['["n1"]', '["gateway"]', 'nodesWithClients names "gateway", which is no node. The nodes are n0 and n1.'],
  ['["n1"]', '"n1"', 'nodesWithClients gives "n1". It must be a list of one or more nodes'],
  ['["n1"]', "(nodes) => nodes.slice(2)", "nodesWithClients gives []."],
  ["nodesWithClients", "nodeWithClients", 'Did you mean "nodesWithClients"?'],
  ['{ method: "GET", path: "/health" }', '"/health"', "readinessRequest must be a request"],
  ['path: "/health"', 'path: "health"', 'readinessRequest has the path "health".'],
])("a model file that has, for %s, %s is refused", async (right, wrong, message) => {
  await expect(testGateway("--time-limit 1", "", gatewayModel.replace(right, wrong))).rejects.toThrow(message);
});

/** Every second request goes to a route that never ends its response. */
const testStream = (headers: string, fields = "", options = "") =>
  testServer(
    `export default { initial: null, step: (state, _, seen) => ({ state, output: seen }) };
    export const generate = (_, { index }) => (index % 2 === 0 ? { method: "GET", path: "/" } : { method: "GET", path: "/events", ${fields} });`,
    `import { createServer } from "node:http";
    createServer(({ url }, response) => (url === "/" ? response.end() : response.writeHead(200, ${headers}).write("data: 1\\n\\n"))).listen(process.env.PORT);`,
    `--node-count 1 --concurrency 10 --time-limit 1 ${options}`,
  );

const eventStream = '{ "content-type": "text/event-stream" }';

test("an event stream that the model does not read is valid, with a caveat", async () => {
  const { verdict, caveats } = await testStream(eventStream, "", "--availability total");
  expect([verdict, caveats.join()]).toEqual(["valid", expect.stringContaining('"GET /events", got a stream')]);
});

test.each([
  ["too few events", eventStream, "readEvents: 2", "unknown", "the stream had 1 of 2 events in time"],
  ["no length", "{}", "", "unknown", "liveness: n0 began its response to “GET /events”"],
  ["less than its length", '{ "content-length": 99 }', "", "invalid", "liveness: n0 never answered “GET /events”"],
])("given an endless response with %s, then the verdict says so", async (_, headers, fields, verdict, words) => {
  expect(await testStream(headers, fields)).toMatchObject({ verdict, reasons: expect.stringContaining(words) });
});
