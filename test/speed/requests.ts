/**
 * Compares the CPU time of a simulated request, and of a node's start, with that under plain Node:
 * `npm run speed:requests -- [OTHER_CHECKOUT]`. Each figure is the difference between a large job and a small one. Only on Linux.
 */

import { type ChildProcessWithoutNullStreams as Child, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { parseArgs } from "node:util";

/** Does some work that grows with `size`. */
type Job = (size: number) => Promise<void>;
type Unit = "request" | "start";

const { values, positionals } = parseArgs({
  options: { rounds: { type: "string", default: "3" }, requests: { type: "string", default: "4000" } },
  allowPositionals: true,
});
const sizes = { request: [100, Number(values.requests)], start: [2, 12] } as const;
/** The unit of the times in `/proc`. */
const tickMs = 10;

const files = {
  // The server logs its work, because a test executes more runs than it reports. The log is opened before Adrift's preload,
  // which would give the server a copy.
  "open-log.cjs": `if (process.argv[1]?.endsWith("server.mjs")) globalThis.log = require("node:fs").openSync(process.env.WORK_LOG, "a");`,
  "server.mjs": `
    import fs from "node:fs";
    import express from "express";
    const values = new Map();
    const app = express().use(express.json());
    app.put("/keys/:key", ({ params, body }, response) => {
      fs.writeSync(log, "request\\n");
      values.set(params.key, body.value);
      response.status(204).end();
    });
    app.get("/keys/:key", ({ params }, response) => {
      fs.writeSync(log, "request\\n");
      response.json({ value: values.get(params.key) ?? null });
    });
    fs.writeSync(log, "start\\n");
    const server = app.listen(process.env.PORT, () => console.log(server.address().port));`,
  "model.mjs": `
    export default {
      initial: null,
      step: (value, { method, body }) =>
        method === "PUT" ? { state: body.value, output: { status: 204 } } : { state: value, output: { status: 200, body: { value } } },
      partition: ({ path }) => path,
    };
    export function generate(_random, { index }) {
      const path = "/keys/" + (index >> 1);
      return index % 2 === 0 ? { method: "PUT", path, body: { value: index } } : { method: "GET", path };
    }`,
  "client.mjs": `
    import { once } from "node:events";
    import http from "node:http";
    import { generate } from "./model.mjs";
    const [port, count] = process.argv.slice(2).map(Number);
    for (let index = 0; index < count; index += 1) {
      const { method, path, body } = generate(null, { index });
      const headers = body && { "content-type": "application/json" };
      const [response] = await once(http.request({ host: "127.0.0.1", port, method, path, headers }).end(JSON.stringify(body)), "response");
      await once(response.resume(), "end");
    }`,
};

const folder = mkdtempSync(join(tmpdir(), "adrift-speed-"));
const log = `${folder}.log`;
try {
  for (const [name, source] of Object.entries(files)) writeFileSync(join(folder, name), source);
  symlinkSync(resolve("node_modules"), join(folder, "node_modules"));
  console.log(`Node ${process.versions.node}, CPU time, median of ${values.rounds} rounds`);
  await compare("request", serveRequests, (checkout, size) =>
    simulate(checkout, `--time-limit 10 --rate ${size / 10}`),
  );
  await compare("start", startServers, (checkout, size) =>
    simulate(checkout, `--time-limit 1 --rate 5 --runs ${size}`),
  );
} finally {
  for (const path of [folder, log]) rmSync(path, { recursive: true, force: true });
}

/** Alternates between the jobs, so that a busy machine affects them alike. */
async function compare(unit: Unit, plain: Job, simulated: (checkout: string, size: number) => Promise<void>) {
  const checkouts = [".", ...positionals].map((path) => resolve(path));
  const jobs = [plain, ...checkouts.map((checkout) => (size: number) => simulated(checkout, size))];
  const costsMs = jobs.map((): number[] => []);
  // A checkout compiles its sources on first use.
  for (const job of jobs) await job(sizes[unit][0]);
  for (let round = 0; round < Number(values.rounds); round += 1) {
    for (const [at, job] of jobs.entries()) costsMs[at]?.push(await costMsOf(unit, job));
  }
  const [plainMs = 0, ...simulatedMs] = costsMs.map((each) => each.toSorted((a, b) => a - b)[each.length >> 1] ?? 0);
  console.log(`each ${unit}\n  ${plainMs.toPrecision(3)} ms  plain Node`);
  for (const [at, ms] of simulatedMs.entries())
    console.log(`  ${ms.toPrecision(3)} ms  ${(ms / plainMs).toFixed(1)} times that, in ${checkouts[at]}`);
}

async function costMsOf(unit: Unit, job: Job): Promise<number> {
  const measure = async (size: number) => {
    writeFileSync(log, "");
    const beforeMs = childrenCpuMs();
    await job(size);
    return { cpuMs: childrenCpuMs() - beforeMs, units: readFileSync(log, "utf8").split(unit).length - 1 };
  };
  const [small, large] = [await measure(sizes[unit][0]), await measure(sizes[unit][1])];
  return (large.cpuMs - small.cpuMs) / (large.units - small.units);
}

function simulate(checkout: string, options: string): Promise<void> {
  const words = `test --model model.mjs --node-count 1 --seed 1 ${options} -- node server.mjs`.split(" ");
  return succeed(start(join(checkout, "bin/adrift.mjs"), ...words));
}

function serveRequests(count: number): Promise<void> {
  return withServer((port) => succeed(start("client.mjs", port, String(count))));
}

async function startServers(count: number): Promise<void> {
  for (let started = 0; started < count; started += 1) await withServer(async () => undefined);
}

async function withServer(work: (port: string) => Promise<void>): Promise<void> {
  const server = start("server.mjs");
  const exited = once(server, "exit");
  try {
    const [port] = await once(server.stdout, "data");
    await work(String(port));
  } finally {
    server.kill("SIGKILL");
    await exited;
  }
}

function start(...args: string[]) {
  const env = {
    PATH: process.env["PATH"],
    PORT: "0",
    WORK_LOG: log,
    NODE_OPTIONS: `--require ${join(folder, "open-log.cjs")}`,
  };
  return spawn(process.execPath, args, { cwd: folder, env, stdio: "pipe" });
}

async function succeed(child: Child): Promise<void> {
  const [[status], ...output] = await Promise.all([once(child, "exit"), text(child.stdout), text(child.stderr)]);
  if (status !== 0) throw new Error(`${child.spawnargs.join(" ")} ended with status ${status}:\n${output.join("")}`);
}

/** Of all descendants that have ended. */
function childrenCpuMs(): number {
  const [user, system] = readFileSync("/proc/self/stat", "latin1").split(") ").at(-1)?.split(" ").slice(13) ?? [];
  return (Number(user) + Number(system)) * tickMs;
}
