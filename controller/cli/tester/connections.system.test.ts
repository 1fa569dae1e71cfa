/** A tested program reaches only the servers that the command names, however it connects. */

import { execFileSync } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { basename, dirname, join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { lacks } from "../../../test/parts.fixture.ts";
import { startAdrift } from "../../base/adrift-process.fixture.ts";
import { listen } from "../../base/ports.ts";
import { createTestShell } from "../../base/shell.fixture.ts";
import { keysModel } from "../../runs/tester/model-runs.fixture.ts";
import { preload } from "../../tester/programs/command.ts";
import { isListening } from "../../tester/programs/local-ports.ts";

const { folder, remove } = createTestShell();
const isLinux = process.platform === "linux";

/** Without final reads, a run in real time needs no quiet time. */
const model = keysModel.replace(/export const finalReads.*/, "");

/** The developer's own servers. They count what reaches them. */
let arrivals = 0;
const accept = (socket) => {
  arrivals += 1;
  socket.on("error", () => undefined).resume();
};
const [tcp, unix, udp] = [createServer(accept), createServer(accept), createSocket("udp4", () => (arrivals += 1))];
const own = { tcp: 0, udp: 0, path: join(folder, "db.sock") };

beforeAll(async () => {
  own.tcp = await listen(tcp, 0);
  await Promise.all([once(unix.listen(own.path), "listening"), once(udp.bind(0, "127.0.0.1"), "listening")]);
  own.udp = udp.address().port;
  write("model.mjs", model);
});
afterEach(() => {
  arrivals = 0;
  vi.unstubAllEnvs();
});
afterAll(() => {
  for (const server of [tcp, unix, udp]) server.close();
  remove();
});

function write(name, text) {
  writeFileSync(join(folder, name), text);
}

/** As on macOS and Windows. */
function withoutKernelGuard() {
  vi.stubEnv("NODE_OPTIONS", "--no-experimental-ffi");
}

async function run(options, command) {
  const words = `test --json --model model.mjs --node-count 1 --time-limit 0.5 ${options}`.trim().split(" ");
  const { status, out, err } = await startAdrift([...words, "--", ...command.split(" ")], { cwd: folder }).ended;
  const result = JSON.parse(out || "{}");
  const text = [...(result.promises ?? []).map(({ reason }) => reason), ...(result.caveats ?? [])].join(" ");
  return { ...result, status, text: text + out + err };
}

const lastLogLine = () => readFileSync(join(folder, "runs/latest/n0.log"), "utf8").trim().split("\n").at(-1);

/** A correct server of the model. `before` runs at its start, and `put` is the status of a write. */
const nodeServer = (before, put = "200") => `
  import http from "node:http";
  import net from "node:net";
  const outcome = (socket, event = "connect") =>
    new Promise((resolve) => socket.once(event, () => resolve("reached")).on("error", ({ code }) => resolve(code)));
  ${before}
  const keys = new Set();
  http.createServer(async ({ method, url }, response) =>
    response.writeHead(method === "PUT" ? (keys.add(url), ${put}) : keys.has(url) ? 200 : 404).end(),
  ).listen(process.env.PORT);`;

const pythonServer = (before, put = "200") => `
import http.server, os, socket
def outcome(connect):
    try:
        connect()
        return "reached"
    except OSError as error:
        return type(error).__name__
${before}
keys = set()
class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self, status):
        self.send_response(status)
        self.send_header("content-length", "0")
        self.end_headers()
    def do_PUT(self):
        keys.add(self.path)
        self.answer(${put})
    def do_GET(self):
        self.answer(200 if self.path in keys else 404)
    def log_message(self, *_):
        pass
http.server.ThreadingHTTPServer(("", int(os.environ["PORT"])), Handler).serve_forever()`;

describe("a Node.js server that only reports to other servers", () => {
  const attempts = () => `
    import dgram from "node:dgram";
    import dns from "node:dns/promises";
    import tls from "node:tls";
    const send = (port, host) => new Promise((resolve) => {
      const socket = dgram.createSocket("udp4");
      socket.send("x", port, host, (error) => resolve((socket.close(), error?.code ?? "sent")));
    });
    const codeOf = (promise) => promise.then(() => "reached", (error) => (error.cause ?? error).code);
    console.log(JSON.stringify({
      loopback: await outcome(net.connect(${own.tcp}, "127.0.0.1")),
      mapped: await outcome(net.connect(${own.tcp}, "::ffff:127.0.0.1")),
      anyAddress: await outcome(net.connect(${own.tcp}, "0.0.0.0")),
      tls: await outcome(tls.connect(${own.tcp}, "127.0.0.1"), "secureConnect"),
      unix: await outcome(net.connect(${JSON.stringify(own.path)})),
      remote: await outcome(net.connect(5432, "192.0.2.1")),
      remoteDatagram: await send(8125, "192.0.2.1"),
      fetch: await codeOf(fetch("https://telemetry.invalid/events")),
      lookup: await codeOf(dns.lookup("db.invalid")),
    }));
    await send(${own.udp}, "127.0.0.1");`;
  const codes = {
    ...Object.fromEntries(["loopback", "mapped", "anyAddress", "tls"].map((way) => [way, "ECONNREFUSED"])),
    unix: "ENOENT",
    remote: "ENETUNREACH",
    remoteDatagram: "ENETUNREACH",
    fetch: "EAI_AGAIN",
    lookup: "EAI_AGAIN",
  };

  test.skipIf(lacks("unshare", "ip"))("gets these errors on a machine without a network", () => {
    write("plain.mjs", `${nodeServer(`${attempts().replace("db.sock", "none.sock")} process.exit();`)}`);
    const words = ["-rn", "sh", "-c", `ip link set lo up && ${process.execPath} plain.mjs`];
    expect(JSON.parse(execFileSync("unshare", words, { cwd: folder, encoding: "utf8" }))).toEqual(codes);
  });

  test.each([
    ["virtual", "", () => undefined],
    ["real", "--real", () => undefined],
    ["real", "--real", withoutKernelGuard],
  ])("gets the same, and is valid in %s time (%#)", async (time, options, prepare) => {
    prepare();
    write("server.mjs", nodeServer(attempts()));
    const result = await run(options, "node server.mjs");
    expect(result, result.text).toMatchObject({ verdict: "valid", time });
    expect(JSON.parse(lastLogLine())).toEqual(codes);
    expect(result.text).toMatch(/could not reach .* and \d more, which the command does not name/);
    expect(arrivals).toBe(0);
  });
});

describe("a failure that a refused connection may explain is unknown, and names the address", () => {
  const connect = () => `await outcome(net.connect(${own.tcp}, "127.0.0.1"))`;

  test.each([
    ["a crash at the start", () => nodeServer(`net.connect(${own.tcp}, "127.0.0.1");`)],
    ["a wrong answer", () => nodeServer("", `${connect()} === "reached" ? 200 : 404`)],
  ])("%s", async (_what, server) => {
    write("server.mjs", server());
    const { verdict, text } = await run("", "node server.mjs");
    expect([verdict, arrivals]).toEqual(["unknown", 0]);
    expect(text).toMatch(new RegExp(`127.0.0.1:${own.tcp}, which the command does not name.*--with.*--outside`));
  });

  test("but without one, the wrong answer is invalid, also behind npm", async () => {
    write("server.mjs", nodeServer("", "404"));
    write("package.json", '{ "scripts": { "start": "node server.mjs" } }');
    const { verdict, time, text } = await run("", "npm start");
    expect([verdict, time]).toEqual(["invalid", "virtual"]);
    expect(text).not.toContain("could not reach");
  });
});

test("a launcher passes virtual time on, although the preload has another path in the node's copy", () => {
  symlinkSync(dirname(preload), join(folder, "linked"), "junction");
  const NODE_OPTIONS = `--require ${JSON.stringify(join(folder, "linked", basename(preload)))}`;
  const rules = { kernelGuard: "on", journal: join(folder, "journal") };
  mkdirSync(join(folder, "node_modules"));
  write(
    "node_modules/launcher.cjs",
    'require("node:child_process").spawn("printenv", ["ADRIFT_REAL_TIME"], { stdio: "inherit" });',
  );
  const env = { ...process.env, NODE_OPTIONS, ADRIFT_GUARD: JSON.stringify(rules) };
  expect(execFileSync(process.execPath, ["node_modules/launcher.cjs"], { cwd: folder, env, encoding: "utf8" })).toBe(
    "",
  );
});

describe.each([
  ["with", () => undefined],
  ["without", withoutKernelGuard],
])("%s the kernel's guard", (_which, prepare) => {
  test("threads and children reach nothing, even with an environment of their own", async () => {
    prepare();
    const code = `require("node:net").connect(${own.tcp}, "127.0.0.1", process.exit).on("error", () => {})`;
    const before = `
      import { execFileSync, fork, spawn } from "node:child_process";
      import { once } from "node:events";
      import { Worker } from "node:worker_threads";
      const code = ${JSON.stringify(code)};
      execFileSync(process.execPath, ["-e", code], { env: {} });
      await Promise.all([
        spawn(process.execPath, ["-e", code], { env: { NODE_OPTIONS: "--no-warnings" }, detached: true }),
        fork("child.cjs", { env: {}, execArgv: [] }),
        new Worker(code, { eval: true }),
        new Worker("./child.cjs", { env: {}, execArgv: [] }),
      ].map((each) => once(each, "exit")));`;
    write("child.cjs", code);
    write("server.mjs", nodeServer(before));
    const { verdict, time, text } = await run("", "node server.mjs");
    expect([verdict, time, arrivals], text).toEqual(["valid", "real", 0]);
    expect(text).toContain(`127.0.0.1:${own.tcp}`);
  });

  test("a program reaches the servers of its own children, although it has tried them too early", async () => {
    prepare();
    const before = `
      import { spawn } from "node:child_process";
      import { once } from "node:events";
      const path = process.env.ADRIFT_DATA + "/s";
      await outcome(net.connect(path));
      const code = 'const net = require("node:net"); net.createServer().listen(process.argv[1]); ' +
        'net.createServer().listen(0, function () { console.log(String(this.address().port)); })';
      const [port] = await once(spawn(process.execPath, ["-e", code, path]).stdout, "data");
      console.log(await outcome(net.connect(Number(port), "localhost")), await outcome(net.connect(path)));`;
    write("server.mjs", nodeServer(before));
    const { verdict, text } = await run("--real", "node server.mjs");
    expect([verdict, lastLogLine()]).toEqual(["valid", "reached reached"]);
    expect(text).not.toContain("could not reach");
  });

  test("localhost:6379 leads to the Redis of --with, while another server has that port", async ({ skip }) => {
    skip(await isListening(6379), "This machine has a server at that port.");
    const redis = createServer(accept);
    await listen(redis, 6379);
    onTestFinished(() => void redis.close());
    prepare();
    const ping =
      'net.connect(6379, "localhost").once("data", (reply) => console.log(String(reply))).write("PING\\r\\n");';
    write("server.mjs", nodeServer(ping));
    let written = 0;
    redis.on("connection", (socket) => socket.on("data", () => (written += 1)));
    const { verdict, text } = await run("--real --with redis", "node server.mjs");
    expect([verdict, lastLogLine(), written], text).toEqual(["valid", "+PONG", 0]);
  });
});

describe.skipIf(!isLinux || lacks("python3"))("a program in another language", () => {
  const attempts = () => `
unix, udp = socket.socket(socket.AF_UNIX), socket.socket(type=socket.SOCK_DGRAM)
print(*map(outcome, [
    lambda: socket.create_connection(("localhost", ${own.tcp})),
    lambda: unix.connect(${JSON.stringify(own.path)}),
    lambda: udp.sendto(b"x", ("127.0.0.1", ${own.udp})),
    lambda: udp.sendmsg([b"x"], [], 0, ("127.0.0.1", ${own.udp})),
]))`;

  test.each(["", "--bench local"])("reaches nothing, and is valid: %s", async (options) => {
    write("server.py", pythonServer(attempts()));
    const { verdict, text } = await run(options, "python3 server.py");
    expect([verdict, arrivals], text).toEqual(["valid", 0]);
    expect(lastLogLine()).not.toContain("reached");
    for (const address of [`127.0.0.1:${own.tcp}`, own.path, `127.0.0.1:${own.udp}`]) expect(text).toContain(address);
  });

  test("is unknown if it ends for a host that it cannot find, and invalid for a wrong answer of its own", async () => {
    write("server.py", pythonServer('socket.create_connection(("db.invalid", 5432))'));
    expect(await run("", "python3 server.py")).toMatchObject({
      verdict: "unknown",
      text: expect.stringContaining("could not reach db.invalid, which"),
    });
    write("server.py", pythonServer("", "404"));
    expect((await run("", "python3 server.py")).verdict).toBe("invalid");
  });

  test.each([
    ["a script before it", "npm start", ""],
    [
      "its synchronous child",
      "node server.mjs",
      '(await import("node:child_process")).spawnSync("python3", ["migrate.py"]);',
    ],
  ])("leaves a Node.js server in virtual time, and reaches nothing as %s", async (_what, command, before) => {
    write("migrate.py", `import socket\nsocket.socket().connect_ex(("127.0.0.1", ${own.tcp}))`);
    write("package.json", '{ "scripts": { "start": "python3 migrate.py && node server.mjs" } }');
    write("server.mjs", nodeServer(before));
    const { verdict, time, text } = await run("", command);
    expect([verdict, time, arrivals], text).toEqual(["valid", "virtual", 0]);
    expect(text).toContain(`127.0.0.1:${own.tcp}`);
  });

  test("needs --yes without the kernel's guard, and is stopped at its first connection", async () => {
    withoutKernelGuard();
    write("server.py", pythonServer(`database = socket.create_connection(("127.0.0.1", ${own.tcp}))`));
    const refused = await run("", "python3 server.py");
    expect([refused.status, refused.text, arrivals]).toEqual([64, expect.stringContaining("add --yes"), 0]);
    const { verdict, text } = await run("--yes --time-limit 200", "python3 server.py");
    expect([verdict, text]).toEqual(["unknown", expect.stringContaining(`has connected to 127.0.0.1:${own.tcp}`)]);
  });
});

describe("--outside", () => {
  const outside = "--outside DB --before-each true";

  test.each([
    ["postgres://", "ECONNREFUSED"],
    ["kafka://", "reached"],
  ])("with %s opens a way through its variable, and a direct connection is %s", async (scheme, direct) => {
    vi.stubEnv("DB", `${scheme}127.0.0.1:${own.tcp}`);
    const before = `
      const { hostname, port } = new URL(process.env.DB);
      const targets = [[port, hostname], [${own.tcp}, hostname], [${JSON.stringify(own.path)}]];
      console.log(...(await Promise.all(targets.map((target) => outcome(net.connect(...target))))));`;
    write("server.mjs", nodeServer(before));
    const { verdict } = await run(outside, "node server.mjs");
    expect([verdict, lastLogLine()]).toEqual(["valid", `reached ${direct} ENOENT`]);
  });

  test("on another machine needs --yes, before anything runs", async () => {
    vi.stubEnv("DB", "postgres://me:secret@192.0.2.1/shop");
    const { status, text } = await run("--outside DB --before-each false", "node server.mjs");
    expect([status, text]).toEqual([64, expect.stringMatching(/another machine, 192\.0\.2\.1:5432.*--yes/s)]);
    expect(text).not.toContain("secret");
  });
});
