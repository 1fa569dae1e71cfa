/** Trouble of the bench, and its limits, never make a correct server invalid. */

import { expect, test } from "vitest";
import { createModelRuns } from "../../runs/tester/model-runs.fixture.ts";

const { run, write } = createModelRuns();

const model = `
  export default { initial: 0, step: (state) => ({ state, output: { status: 200, body: "right" } }) };
  export const generate = () => ({ method: "GET", path: "/" });`;

/** A server whose `answer` ends the response. `count` includes the present request. */
const server = (answer: string, module = "http") => `
  let count = 0;
  require("node:${module}").createServer((request, response) => {
    count += 1;
    ${answer};
  }).listen(process.env.PORT);`;

const commandOf = (options: string) =>
  `test --json --model model.mjs --node-count 1 --time-limit 1 ${options} -- node server.cjs`;

async function testServer(source: string, options = "") {
  write("model.mjs", model);
  write("server.cjs", source);
  const { out, err } = await run(commandOf(options));
  if (out === "") throw new Error(err);
  return JSON.parse(out);
}

const unknownFor = (reason: string) => ({
  verdict: "unknown",
  promises: expect.arrayContaining([expect.objectContaining({ reason: expect.stringContaining(reason) })]),
});

test.each([
  ["more than 4 MiB", "", server("response.end(Buffer.alloc(5e6))")],
  ["more than 4 MiB", "--real", server("response.end(Buffer.alloc(5e6))")],
  ["speaks HTTP/2", "--real", server("response.end()", "http2")],
  ["speaks TLS", "--real", server("response.end()", "https")],
])("a response that the client cannot read ends the run as unknown: %s %s", async (limit, options, source) => {
  const result = await testServer(source, `${options} --rate 5 --time-limit 60`);
  expect(result).toMatchObject(unknownFor(limit));
  expect(result.figures.requests).toBeLessThan(20);
});

test("a wrong answer counts although a later response is too large", async () => {
  const source = server('response.end(count === 2 ? "wrong" : count < 5 ? "right" : Buffer.alloc(5e6))');
  expect(await testServer(source)).toMatchObject({ verdict: "invalid" });
});
