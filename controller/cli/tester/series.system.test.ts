/** The series of short runs with real processes, on several cores. */

import { spawn } from "node:child_process";
import { on } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { builtCommand, endOf } from "../../base/command.fixture.ts";

const base = mkdtempSync(join(tmpdir(), "series-"));
afterAll(() => rmSync(base, { recursive: true, force: true, maxRetries: 20 }));

const model = `
  export default {
    initial: false,
    step: (has, { method }, seen) => ({ state: has || method === "PUT", output: { status: has || method === "PUT" ? 200 : 404, body: seen?.body } }),
    partition: ({ path }) => path,
  };
  export const generate = (_random, { index }) => ({ method: "PUT", path: "/keys/" + (index % 20) });
  export const finalReads = (calls) => calls.map(({ input }) => ({ method: "GET", path: input.path }));
  export const recoveryMs = 5_000;`;

/** Responds with its own path, which differs between the lanes. */
const server = (onRequest = "") => `
  import fs from "node:fs";
  import http from "node:http";
  const keys = new Set();
  http.createServer((request, response) => {
    if (request.method === "PUT") keys.add(request.url);
    ${onRequest};
    response.writeHead(keys.has(request.url) ? 200 : 404).end(process.cwd());
  }).listen(process.env.PORT, () => console.log("listening"));`;

/** A project, and a way to run Adrift in it as if the machine had so many cores. */
async function project(files) {
  const [folder, temporary] = [mkdtempSync(join(base, "project-")), mkdtempSync(join(base, "tmp-"))];
  for (const [name, text] of Object.entries({ "model.mjs": model, ...files })) writeFileSync(join(folder, name), text);
  const command = await builtCommand();
  const start = (line: string, cores = 3, detached = false) => {
    const preload = join(base, `${cores}-cores.cjs`);
    writeFileSync(preload, `require("node:os").availableParallelism = () => ${cores};`);
    const env = { ...process.env, TMPDIR: temporary };
    return spawn(process.execPath, ["--require", preload, command, ...line.split(" ")], { cwd: folder, env, detached });
  };
  const testLine = (options: string) => `test --json --model model.mjs --node-count 1 ${options} -- node server.mjs`;
  const result = async (options: string, cores?: number) => {
    const { out, err } = await endOf(start(testLine(options), cores));
    const { run, repeat: _, ...document } = JSON.parse(out);
    return { document, err, read: (name: string) => readFileSync(join(run, name), "utf8") };
  };
  return { temporary, start, testLine, result };
}

test.each([
  ["valid", ""],
  // Only the slow runs last that long.
  ["invalid", "if (performance.now() > 30_000) keys.clear()"],
])("the result of a test that is %s is the same on one core and on three", async (verdict, onRequest) => {
  const { start, result, temporary } = await project({ "server.mjs": server(onRequest) });
  const alone = await result("--seed 1", 1);
  const together = await result("--seed 1", 3);
  expect(alone.document).toMatchObject({ verdict, time: "virtual", repeats: true });
  expect(alone.document.runs).toBeGreaterThan(2);
  expect(together.document).toEqual(alone.document);
  expect(together.read("n0.log")).toBe("listening\n");
  expect(together.err.includes("model: shrinking a failure")).toBe(verdict === "invalid");
  expect((await endOf(start("replay latest"))).status).toBe(0);
  await expect.poll(() => readdirSync(temporary).filter((name) => /^adrift-(series|\w{4})-/.test(name))).toEqual([]);
});

test("a function in Adrift's own process leaves the log of the stored run", async () => {
  const { start } = await project({
    "node.mjs": 'export default () => (console.log("started"), { ping: () => ({}) });',
    "ping.mjs":
      'export default { initial: 0, step: (state) => ({ state }) }; export const generate = () => ({ type: "ping" });',
  });
  const { run, runs } = JSON.parse((await endOf(start("test --json --model ping.mjs node.mjs"))).out);
  expect([runs, readFileSync(join(run, "n0.log"), "utf8")]).toEqual([6, "started\n"]);
});

test("runs do not disturb each other through a file outside the project", async () => {
  const file = JSON.stringify(join(base, "keys.json"));
  const shared = `
    if (globalThis.isReset) { keys.clear(); for (const key of JSON.parse(fs.readFileSync(${file}, "utf8"))) keys.add(key); }
    globalThis.isReset = true;
    if (request.method === "PUT") keys.add(request.url);
    fs.writeFileSync(${file}, JSON.stringify([...keys]))`;
  const { result } = await project({ "server.mjs": server(shared) });
  expect((await result("--seed 1")).document).toMatchObject({ verdict: "valid", runs: 6 });
});

test("an error of the model file in a later run is reported as such", async () => {
  const failing = model.replace('({ method: "PUT"', '(index === 300 ? null.x : { method: "PUT"');
  const { start, testLine } = await project({ "model.mjs": failing, "server.mjs": server() });
  const { status, out, err } = await endOf(start(testLine("--rate 400")));
  expect([status, out + err]).toEqual([64, expect.stringContaining("generate")]);
});

test("a program that needs real time in a later run gets a single run there", async () => {
  const needsThread =
    'if (performance.now() > 30_000) new (process.getBuiltinModule("node:worker_threads").Worker)("0", { eval: true })';
  const { result } = await project({ "server.mjs": server(needsThread), "model.mjs": model.replace("5_000", "1_000") });
  const { document } = await result("--seed 1");
  expect(document).toMatchObject({ verdict: "valid", time: "real", runs: 1, series: null });
});

test.each(["SIGINT", "SIGTERM", "SIGHUP"] as const)(
  "%s ends a series without a verdict, and a log gets lines of progress",
  async (signal) => {
    const { start, testLine } = await project({ "server.mjs": server() });
    const child = start(testLine("--nemesis pause --rate 200 --nemesis-interval 3600"));
    child.stderr.once("data", () => child.kill(signal));
    const { status, out, err } = await endOf(child);
    expect(err).toMatch(/^model: 0 of \d+ runs, 0 faults, \d+ s of virtual time\n/);
    expect([status, JSON.parse(out).interrupted]).toEqual([2, true]);
  },
);

test.skipIf(process.platform === "win32")(
  "given SIGTERM as `timeout` sends it while a run shrinks, then that run is reported and stored",
  async () => {
    const { start, testLine } = await project({ "server.mjs": server("if (keys.size > 10) keys.clear()") });
    const child = start(testLine("--seed 1"), 3, true);
    const ended = endOf(child);
    for await (const [piece] of on(child.stderr, "data", { close: ["end"] })) if (piece.includes("shrinking")) break;
    child.kill("SIGTERM");
    process.kill(-Number(child.pid), "SIGTERM");
    const { status, out } = await ended;
    const { verdict, run } = JSON.parse(out);
    expect([status, verdict, existsSync(join(run, "report.html"))]).toEqual([1, "invalid", true]);
  },
);
