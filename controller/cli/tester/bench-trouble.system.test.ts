/** Trouble of the bench, and its limits, never make a correct server invalid. */

import { execFileSync } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { startAdrift } from "../../base/adrift-process.fixture.ts";
import { createModelRuns } from "../../runs/tester/model-runs.fixture.ts";

const { folder, run, write } = createModelRuns();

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

async function testInProcess(source: string, options: string, env: NodeJS.ProcessEnv, modelText = model) {
  write("model.mjs", modelText);
  write("server.cjs", source);
  const { out, err } = await startAdrift(commandOf(options).split(/ +/), { cwd: folder, env }).ended;
  if (out === "") throw new Error(err);
  return JSON.parse(out);
}

test.skipIf(lacks("root")).each([
  ["size=40m", "", "Buffer.alloc(4e6)"],
  ["size=40m", "--real", "Buffer.alloc(4e6)"],
  ["nr_inodes=300", "", '""'],
])("a server that runs out of a TMPDIR with %s gets no verdict %s", async (size, options, content) => {
  const small = temporaryFolder();
  execFileSync("mount", ["-t", "tmpfs", "-o", size, "tmpfs", small]);
  onTestFinished(() => void execFileSync("umount", ["--lazy", small]));
  const save = `for (let part = 0; part < 5; part++) require("node:fs").writeFileSync(process.env.ADRIFT_DATA + "/" + count + "-" + part, ${content})`;
  const source = server(`try { ${save}; response.end("right"); } catch { response.end("wrong"); }`);
  expect(await testInProcess(source, `${options} --time-limit 60`, { TMPDIR: small })).toMatchObject(
    unknownFor("TMPDIR"),
  );
});

test("a server that the machine kills gets no verdict", async () => {
  const source = server('count === 3 ? process.kill(process.pid, "SIGKILL") : response.end("right")');
  expect(await testServer(source)).toMatchObject(unknownFor("out of memory"));
});

const smallHeap = { NODE_OPTIONS: "--max-old-space-size=192" };

test("answers that would fill Adrift's heap end the run as unknown", async () => {
  const anyAnswer = model.replace(
    '(state) => ({ state, output: { status: 200, body: "right" } })',
    "(state, _, output) => ({ state, output })",
  );
  const source = server('response.end("\\0".repeat(300_000) + count)');
  expect(await testInProcess(source, "--time-limit 60", smallHeap, anyAnswer)).toMatchObject(unknownFor("memory"));
});

test("states that would fill Adrift's heap end the check as unknown", async () => {
  const hoarding = `const kept = [];${model.replace("(state) => ({ state,", "(state, _, seen) => (seen && kept.push(Array(1e6).fill(0)), { state,")}`;
  const result = await testInProcess(server('response.end("right")'), "--time-limit 5", smallHeap, hoarding);
  expect(result).toMatchObject(unknownFor("MiB of memory"));
});
