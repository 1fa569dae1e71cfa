/** A process is stopped and then killed, on Linux and in the simulator. Its peer must see the same events on each connection. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { expect, onTestFinished, test } from "vitest";
import { createModelRuns } from "../../../runs/tester/model-runs.fixture.ts";
import { prelude } from "./scenarios.fixture.ts";

const { folder, run, write, read } = createModelRuns();

/** What the two processes do with `socket`: before the victim is stopped, while it is, and after its death. */
type Scenario = { victim?: string; peer?: string; whileStopped?: string; afterEnd?: string };

const scenarios: Readonly<Record<string, Scenario>> = {
  "an idle connection": { victim: "socket.resume()" },
  "written bytes": { victim: 'await write(socket, "bye")' },
  "bytes that were read": { victim: 'await once(socket.resume(), "data")', peer: 'await write(socket, "x")' },
  "bytes that wait in Node's buffer": { victim: 'await once(socket, "readable")', peer: 'await write(socket, "x")' },
  "bytes that wait in the kernel": { peer: 'await write(socket, "x")' },
  "an unread FIN": { peer: 'await once(socket.end(), "finish")' },
  "unread bytes after its own FIN": { victim: 'await once(socket.end(), "finish")', peer: 'await write(socket, "x")' },
  "bytes that arrive during a pause": { victim: "socket.resume()", whileStopped: 'await write(socket, "x")' },
  "a write that is still queued in Node": {
    victim: "await once(socket.resume(), 'data'); socket.write(Buffer.alloc(64 << 20))",
    // The sizes of the buffers decide how much arrives, so the bytes are not recorded.
    peer: 'await write(socket.pause().removeAllListeners("data"), "x")',
    whileStopped: "socket.resume()",
  },
  "writes after the death": { afterEnd: 'while (!(await write(socket, "x"))) await sleep(1)' },
};

const functionsOf = (step: keyof Scenario) =>
  `[${Object.values(scenarios).map((scenario) => `async (socket) => { ${scenario[step] ?? ""} }`)}]`;

/** The victim is n0. Each process prints a line when it has finished a step. */
const program = `${prelude}
  import { setTimeout as sleep } from "node:timers/promises";
  const { ADRIFT_NODE, ADRIFT_PEERS, PORT } = process.env;
  const [, , realPort] = process.argv;
  if (ADRIFT_NODE) http.createServer((_request, response) => response.end()).listen(PORT);
  if (ADRIFT_NODE ? ADRIFT_NODE === "n0" : !realPort) {
    const [steps, done] = [${functionsOf("victim")}, []];
    const server = net.createServer({ pauseOnConnect: true, allowHalfOpen: true }, (socket) => {
      if (done.push(steps[done.length](socket)) === steps.length) Promise.all(done).then(() => console.log("ready"));
    });
    server.listen(ADRIFT_NODE ? 9000 : 0, ADRIFT_NODE ? "0.0.0.0" : host, () => console.log("%s", server.address().port));
  } else {
    const stopped = ADRIFT_NODE ? sleep(1_500) : once(process.stdin, "data");
    const target = ADRIFT_NODE ? { host: ADRIFT_PEERS.split(":")[0], port: 9000 } : { host, port: realPort };
    const [sockets, results] = [[], []];
    const connect = async (afterEnd) => {
      const socket = net.connect({ ...target, allowHalfOpen: true });
      socket.on("end", () => afterEnd?.(socket).then(() => socket.destroy()));
      sockets.push(socket);
      results.push(eventsOf(socket));
      await once(socket, "connect");
    };
    for (const step of ${functionsOf("afterEnd")}) await connect(step);
    for (const [at, step] of ${functionsOf("peer")}.entries()) await step(sockets[at]);
    console.log("ready");
    await stopped;
    for (const [at, step] of ${functionsOf("whileStopped")}.entries()) await step(sockets[at]);
    await connect(async () => {});
    console.log("ready");
    console.log(JSON.stringify(await Promise.all(results)));
  }`;

const model = `
  export default { initial: null, step: (state) => ({ state, output: { status: 200 } }) };
  export const generate = () => ({ method: "GET", path: "/" });`;

const experiment = `program: node program.mjs
model: model.mjs
nodes: 2
duration: 4s
faults:
  - { fault: pause, target: n0, at: 1s, for: 2s }
  - { fault: crash, target: n0, at: 2s, for: 1s }
`;

function start(...args: string[]) {
  const child = spawn(process.execPath, ["program.mjs", ...args], { cwd: folder, stdio: ["pipe", "pipe", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return { child, nextLine: async () => String((await lines.next()).value) };
}

async function killRealProcess(): Promise<string> {
  const victim = start();
  const peer = start(await victim.nextLine());
  await Promise.all([victim.nextLine(), peer.nextLine()]);
  victim.child.kill("SIGSTOP");
  await expect.poll(() => readFileSync(`/proc/${victim.child.pid}/status`, "utf8")).toContain("(stopped)");
  peer.child.stdin.end("stopped");
  await peer.nextLine();
  victim.child.kill("SIGKILL");
  await once(victim.child, "exit");
  return peer.nextLine();
}

function byTopic(line: string): Record<string, unknown> {
  const topics = [...Object.keys(scenarios), "a connection that was not accepted"];
  return Object.fromEntries(topics.map((topic, at) => [topic, JSON.parse(line)[at]]));
}

test.skipIf(process.platform !== "linux")("a crash ends connections as SIGKILL does on Linux", async () => {
  write("program.mjs", program);
  write("model.mjs", model);
  write("crash.yaml", experiment);
  const real = byTopic(await killRealProcess());
  expect(real["an idle connection"]).toContain("end");
  expect(real["bytes that wait in the kernel"]).toContain("Error ECONNRESET read");
  for (const seed of [1, 2]) {
    expect(await run(`run crash.yaml --seed ${seed}`)).toMatchObject({ status: 0 });
    expect(byTopic(/^\[\[.*/m.exec(read("n1.log"))?.[0] ?? "[]")).toEqual(real);
  }
});
