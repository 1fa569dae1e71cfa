/** Faults in real time reach a user's own database and the nodes' peers, and earlier data decides no verdict. */

import { once } from "node:events";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { afterAll, afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { listen } from "../../base/ports.ts";
import { createTestShell } from "../../base/shell.fixture.ts";
import { keysModel } from "../../runs/tester/model-runs.fixture.ts";

const { folder, adrift, remove } = createTestShell();
const resets = join(folder, "resets");
afterAll(remove);
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(resets, { force: true });
});

const withReset = ["--before-each", "echo reset >> resets"];
const resetCount = (): number => (existsSync(resets) ? readFileSync(resets, "utf8").trim().split("\n").length : 0);

async function testServer(model: string, server: string, options: string, more: readonly string[] = []) {
  writeFileSync(join(folder, "model.mjs"), model);
  writeFileSync(join(folder, "server.mjs"), server);
  const words = `test --json --model model.mjs ${options}`.split(" ");
  const { status, out, err } = await adrift([...words, ...more, "--", "node", "server.mjs"]);
  const result = JSON.parse(out || "{}");
  return { ...result, status, err, reasons: JSON.stringify(result.promises) };
}

describe("a counter in a database", () => {
  const model = `
    export default {
      initial: 0,
      step: (count) => ({ state: count + 1, output: { status: 200, body: String(count + 1) } }),
      partition: ({ path }) => path,
    };
    export const generate = (_random, { index }) => ({ method: "POST", path: "/counters/" + Math.floor(index / 4) });`;

  /** `handle` is an expression for the body of the response. */
  const server = (handle = "await add()") => `
    import http from "node:http";
    const { DB = "" } = process.env;
    const address = DB.startsWith("host=") ? DB.match(/(?<==)\\S+/g).join(":") : DB;
    http.createServer(async ({ url }, response) => {
      const add = () => fetch("http://" + address + url).then((reply) => reply.text());
      try { response.end(${handle}); } catch { response.writeHead(500).end(); }
    }).listen(process.env.PORT);`;

  /** Each reset leads to new counters. */
  async function startDatabase(first = 0, isOnUnixSocket = false): Promise<void> {
    const counters = new Map<string, number>();
    const database = createServer(({ url }, response) => {
      const key = `${resetCount()} ${url}`;
      counters.set(key, (counters.get(key) ?? first) + 1);
      response.end(String(counters.get(key)));
    });
    onTestFinished(() => database.close().closeAllConnections());
    if (isOnUnixSocket) await once(database.listen(join(folder, ".s.PGSQL.5432")), "listening");
    vi.stubEnv("DB", isOnUnixSocket ? `host=${folder} port=5432` : `127.0.0.1:${await listen(database, 0)}`);
  }

  const brief = "--node-count 1 --time-limit 1";
  const withResets = "--node-count 1 --outside DB --nemesis reset --nemesis-interval 2 --time-limit 5 --rate 60";

  test.each([
    ["invalid", "retries", "TCP", "await add().catch(add)"],
    ["valid", "does not retry", "TCP", "await add()"],
    ["invalid", "retries", "a Unix socket", "await add().catch(add)"],
  ])("is %s if it %s after a lost reply over %s", async (verdict, _what, transport, handle) => {
    await startDatabase(0, transport !== "TCP");
    expect(await testServer(model, server(handle), withResets, withReset)).toMatchObject({ verdict, time: "real" });
  });

  test("a fault that has touched no traffic does not count", async () => {
    await startDatabase();
    const inMemory = "String((globalThis[url] = (globalThis[url] ?? 0) + 1))";
    const { verdict, reasons } = await testServer(model, server(inMemory), withResets, withReset);
    expect([verdict, reasons]).toEqual(["unknown", expect.stringContaining("touched no traffic")]);
  });

  test("is reset before each run", async () => {
    await startDatabase();
    const result = await testServer(model, server(), `${brief} --outside DB --runs 2`, withReset);
    expect(result).toMatchObject({ verdict: "valid", time: "real", runs: 2 });
  });

  test.each([
    ["a wrong answer", "await add()"],
    ["a crash", "(await add()) > 4 && process.exit(1)"],
  ])("%s is invalid", async (_what, handle) => {
    await startDatabase(10);
    expect((await testServer(model, server(handle), `${brief} --outside DB`, withReset)).verdict).toBe("invalid");
  });

  test("is refused without a reset, since earlier data could decide the verdict", async () => {
    await startDatabase();
    const { status, err } = await testServer(model, server(), `${brief} --outside DB`);
    expect([status, err]).toEqual([64, expect.stringContaining("--outside needs --before-each")]);
  });

  test("a database that is down leaves no verdict", async () => {
    const closed = createServer();
    vi.stubEnv("DB", `127.0.0.1:${await listen(closed, 0)}`);
    await once(closed.close(), "close");
    const { status, err } = await testServer(model, server(), `${brief} --outside DB`, withReset);
    expect([status, err]).toEqual([2, expect.stringContaining("no server accepts connections")]);
  });

  test("an empty reset command is refused", async () => {
    const { status, err } = await testServer(model, server(), brief, ["--before-each", ""]);
    expect([status, err]).toEqual([64, expect.stringContaining("must be a shell command")]);
  });
});

describe("a partition between nodes in real time", () => {
  const model = `${keysModel}
    export const recoveryMs = 5_000;`;

  /** `send` is an expression that passes `key` on to `peer`. */
  const server = (send: string) => `
    import dgram from "node:dgram";
    import http from "node:http";
    const { PORT, ADRIFT_PEERS: peer, ADRIFT_ADDRESS: own } = process.env;
    const keys = new Set();
    const udp = ${send.includes("udp")} && dgram.createSocket("udp4", (key) => keys.add(String(key))).bind(PORT);
    const post = (to, key) => new Promise((resolve, reject) =>
      http.request("http://" + to + key, { method: "POST", agent: false, signal: AbortSignal.timeout(500) }, resolve)
        .on("error", reject).end());
    const insist = (to, key) => post(to, key).catch(() => insist(to, key));
    let advertised;
    http.createServer(async ({ method, url: key }, response) => {
      if (method !== "GET") keys.add(key);
      response.writeHead(keys.has(key) ? 200 : 404, key === "/hello" ? { own } : {}).end();
      if (method === "PUT") ${send};
    }).listen(PORT);`;

  const options = "--real --node-count 2 --nemesis partition --nemesis-interval 2 --time-limit 5 --rate 10";

  test.each([
    ["invalid", "connects once for each write", "post(peer, key).catch(() => {})"],
    ["valid", "tries again", "insist(peer, key)"],
    ["invalid", "sends one datagram", 'udp.send(key, Number(peer.split(":")[1]), "127.0.0.1")'],
  ])("shows that a server is %s if it %s", async (verdict, _what, send) => {
    const result = await testServer(model, server(send), options);
    expect(result.verdict, result.reasons).toBe(verdict);
  });

  test.runIf(process.platform === "linux")(
    "does not count if a node uses the address that its peer sends",
    async () => {
      const send = 'insist((advertised ??= (await insist(peer, "/hello")).headers.own), key)';
      const { verdict, reasons } = await testServer(model, server(send), options);
      expect([verdict, reasons]).toEqual(["unknown", expect.stringContaining("directly")]);
    },
  );
});
