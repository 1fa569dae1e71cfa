/** Imitates other versions of Node, some with changes that bypass the preload. A correct program must never be blamed for those. */

import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { createModelRuns } from "../../controller/runs/tester/model-runs.fixture.ts";
import { model } from "./batch.fixture.ts";

const { folder, run, write } = createModelRuns();

afterEach(() => vi.unstubAllEnvs());

/** A change keeps the native functions from before the preload in `native`. */
const imitation = (change: string) => `
  const fs = require("node:fs");
  process.noDeprecation = true;
  Object.defineProperty(process.versions, "node", { value: "99.0.0" });
  const native = { ...process.binding("fs") };
  ${change}`;

const programs = {
  // In the probe, its peer has a real address. That must not count as an obstacle.
  server: `
    const [host, port] = process.env.ADRIFT_PEERS.split(":");
    require("node:net").connect(port, host).on("error", () => {});
    require("node:http").createServer((_request, response) => response.end()).listen(process.env.PORT);`,
  node: `
    require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
      const { src, dest, body } = JSON.parse(line);
      const answer = { type: body.type + "_ok", in_reply_to: body.msg_id, echo: body.echo };
      console.log(JSON.stringify({ src: dest, dest: src, body: answer }));
    });`,
  function: "export default async () => ({ echo: async ({ echo }) => ({ echo }) });",
};

async function testWith(change: string | null, kind: keyof typeof programs = "server") {
  write("model.mjs", model);
  const file = kind === "function" ? "program.mjs" : "program.cjs";
  write(file, programs[kind]);
  write("imitation.cjs", change === null ? "" : imitation(change));
  vi.stubEnv("NODE_OPTIONS", `--require ${JSON.stringify(join(folder, "imitation.cjs"))}`);
  const workload = kind === "server" ? "--model model.mjs" : "-w echo";
  const program = kind === "function" ? file : `-- node ${file}`;
  const { out } = await run(`test --json ${workload} --node-count 2 --time-limit 1 ${program}`);
  return JSON.parse(out);
}

test.each([
  ["the Node that runs this test", null],
  ["an unknown version that behaves like this one", ""],
])("%s keeps virtual time", async (_name, change) => {
  expect(await testWith(change)).toMatchObject({ verdict: "valid", time: "virtual" });
});

const nativeFlush = "fs.fsyncSync = (descriptor) => native.fsync(descriptor);";

test.each([
  ["fs.fsyncSync", nativeFlush],
  ["fs.fdatasync", "fs.fdatasync = (descriptor, done) => process.nextTick(done, native.fdatasync(descriptor));"],
  [
    "FileHandle.sync",
    `const { open } = fs.promises;
    fs.promises.open = async (...args) => Object.assign(await open(...args), { async sync() { native.fsync(this.fd); } });`,
  ],
  ["fs.writeFileSync", "fs.writeFileSync = (path, text) => native.writeFileUtf8(path, text, 0o1101, 0o666);"],
  [
    "a buffer that is written to a socket",
    `const { TCP } = process.binding("tcp_wrap");
    Object.defineProperty(TCP.prototype, "writeBuffer", { value: TCP.prototype.writeBuffer, configurable: true });
    const { defineProperty } = Object;
    Object.defineProperty = (owner, name, ...rest) =>
      owner === TCP.prototype && name === "writeBuffer" ? owner : defineProperty(owner, name, ...rest);`,
  ],
  [
    "a TCP connection",
    `const { binding } = process;
    process.binding = (name) => (name === "tcp_wrap" ? { constants: {} } : binding(name));`,
  ],
])("a Node in which the preload misses %s runs a server in real time", async (missed, change) => {
  const result = await testWith(change);
  expect(result).toMatchObject({ verdict: "valid", time: "real" });
  expect(JSON.stringify(result)).toContain(`runs in Node.js 99.0.0, in which Adrift cannot follow ${missed}.`);
});

test.each(["node", "function"] as const)("the same holds for a %s that reads messages", async (kind) => {
  expect(await testWith("", kind)).toMatchObject({ verdict: "valid", time: "virtual" });
  expect(await testWith(nativeFlush, kind)).toMatchObject({ verdict: "valid", time: "real" });
});

const withVersion = (version: string) => `Object.defineProperty(process.versions, "node", { value: "${version}" });`;

test.each(["server", "node"] as const)("a %s in an older Node runs in real time", async (kind) => {
  const result = await testWith(withVersion("24.0.0"), kind);
  expect(result).toMatchObject({ verdict: "valid", time: "real" });
  expect(JSON.stringify(result)).toContain("runs in Node.js 24.0.0, and virtual time needs Node.js 26");
});

test.each(["server", "node"] as const)("a %s in a Node that cannot be guarded gets no verdict", async (kind) => {
  const result = await testWith(withVersion("18.0.0"), kind);
  expect(result).toMatchObject({ verdict: "unknown" });
  expect(JSON.stringify(result)).toContain("starts Node.js 18.0.0, in which Adrift cannot guard");
});

test("a program that contains the `serve` of 0.4.0 runs in real time", async () => {
  write("old.cjs", `process[Symbol.for("adrift.keepOwnTurns")]?.(); ${programs.node}`);
  const { out } = await run("test -w echo --node-count 2 --time-limit 1 -- node old.cjs");
  expect(out).toMatch(/VALID.*Update\s+adrift-raft/s);
});

test.each(["", " --node n0"])("a replay%s in an older Node is refused", async (options) => {
  await testWith(null, "node");
  write("imitation.cjs", withVersion("24.0.0"));
  const { status, err } = await run(`replay latest${options}`);
  expect([status, err]).toEqual([64, expect.stringMatching(/cannot be repeated, because .* Node\.js 24/s)]);
});
