import { expect, test } from "vitest";
import type { Body } from "../../../../device/node/message.ts";
import { CleanupProcess } from "../../../base/child/cleanup-process.ts";
import { type HttpRequest, httpTypeOf } from "../../../check/workloads/http-calls.ts";
import type { NodeFailure } from "../../programs/failures.ts";
import { isListening, localAddresses } from "../../programs/local-ports.ts";
import { ProcessHost } from "../../programs/process/host.ts";
import { Supervisor } from "../../programs/process/supervisor.ts";
import { withAdapter } from "./adapter.ts";
import { limitAnswer, responseBytesMax } from "./client-limits.ts";
import { malformedAnswer, refusedAnswer, resetAnswer } from "./exchange.ts";

const source = `
const held = [];
const routes = {
  "/echo": (request, response) => request.pipe(response.setHeader("content-type", "application/json")),
  "/login": (_, response) => response.writeHead(204, { "Set-Cookie": ["a=1, 2", "b=3"], ETag: ["1", "2"] }).end(),
  "/port": (_, response) => response.end(process.env.PORT),
  "/reset": (request) => request.socket.destroy(),
  "/half": (request) => request.socket.end("HTTP/1.1 200 OK\\r\\ncontent-length: 9\\r\\n\\r\\nhalf"),
  "/redis": (request) => request.socket.end("-ERR unknown command\\r\\n"),
  "/large": (_, response) => response.end(Buffer.alloc(${responseBytesMax + 1})),
  "/cookies": (_, response) => response.setHeader("set-cookie", "a".repeat(300_000)).end(),
  "/pair": (_, response) => held.push(response) === 2 && held.forEach((each) => each.end()),
  "/close": (_, response) => (server.close(), setInterval(() => {}, 1000), response.end()),
  "/throw": () => { throw new RangeError("broken"); },
  "/signal": () => process.kill(process.pid, "SIGTERM"),
};
const server = require("node:http").createServer((request, response) => {
  console.log("a line that is no message");
  routes[request.url](request, response);
});
server.listen(process.env.PORT, "localhost");
`;

/** A server behind its adapter. `ask` resolves with the answer, without `in_reply_to`. */
type Server = {
  ask(path: string, request?: Partial<HttpRequest>): Promise<Body>;
  kill(): void;
  readonly failure: Promise<NodeFailure>;
};

async function withServer(work: (server: Server) => Promise<void>): Promise<void> {
  const cleanup = new CleanupProcess();
  const command = { file: process.execPath, args: ["-e", source], folder: ".", environment: process.env };
  const waiting: ((answer: Body) => void)[] = [];
  const onLine = (line: string): void => {
    const { in_reply_to: id, ...answer } = JSON.parse(line).body;
    waiting[id]?.(answer);
  };
  await withAdapter(command, await localAddresses(["n0"]), cleanup, async (adapter) => {
    let onFailure = (_: NodeFailure): void => undefined;
    const failure = new Promise<NodeFailure>((resolve) => {
      onFailure = resolve;
    });
    const node = new Supervisor("n0", adapter, { follow: () => undefined }, cleanup, { onLine, onFailure });
    const send = (body: Body): Promise<Body> =>
      new Promise((resolve) => {
        node.send(JSON.stringify({ src: "c1", dest: "n0", body: { ...body, msg_id: waiting.length } }));
        waiting.push(resolve);
      });
    const ask: Server["ask"] = (path, { method = "GET", body } = {}) =>
      send({ type: httpTypeOf({ method, path }), method, path, body });
    try {
      expect(await send({ type: "init" })).toEqual({ type: "init_ok" });
      await work({ ask, kill: () => node.kill(), failure });
    } finally {
      node.kill();
    }
  }).finally(() => cleanup.release());
}

test("a response becomes an answer, and a broken one an error with an unknown outcome", () =>
  withServer(async ({ ask }) => {
    const request = { method: "PUT", body: { value: "ä" } };
    const headers = { "content-type": "application/json" };
    expect(await ask("/echo", request)).toEqual({ type: "http", path: "/echo", status: 200, headers, ...request });
    expect((await ask("/login"))["headers"]).toEqual({ "set-cookie": ["a=1, 2", "b=3"], etag: "1, 2" });
    expect([await ask("/reset"), await ask("/half")]).toEqual([resetAnswer, resetAnswer]);
    expect(await ask("/redis")).toEqual(malformedAnswer);
    expect([await ask("/large"), await ask("/cookies")]).toEqual([limitAnswer("body"), limitAnswer("head")]);
  }));

test("a request does not wait for the one before it", () =>
  withServer(async ({ ask }) => {
    expect(await Promise.all([ask("/pair"), ask("/pair")])).toMatchObject([{ status: 200 }, { status: 200 }]);
  }));

test("a closed port refuses", () =>
  withServer(async ({ ask }) => {
    await ask("/close");
    expect(await ask("/port")).toEqual(refusedAnswer);
  }));

test.each([
  ["/throw", "with the exit status 1", "RangeError: broken"],
  ["/signal", "by the signal SIGTERM", "a line that is no message"],
])("given a server that ends at %s, then its node ends %s, with the last output", (path, how, line) =>
  withServer(async ({ ask, failure }) => {
    void ask(path);
    const { message, lastErrors } = await failure;
    expect([message, lastErrors]).toEqual([expect.stringContaining(how), expect.arrayContaining([line])]);
  }),
);

test("the server ends with its node", () =>
  withServer(async ({ ask, kill }) => {
    const port = Number((await ask("/port"))["body"]);
    expect(await isListening(port)).toBe(true);
    kill();
    await expect.poll(() => isListening(port)).toBe(false);
  }));

test("given a server that never listens, then its failure names PORT, and not the adapter's protocol", async () => {
  const cleanup = new CleanupProcess();
  const args = ["-e", "setInterval(() => {}, 1000)"];
  const command = { file: process.execPath, args, folder: ".", environment: process.env };
  const startAllowance = { computing: 60, working: 60, waiting: 1 };
  const tools = { log: { follow: () => undefined }, cleanup, nextMessageId: () => 1, startAllowance };
  const start = { id: "n0", ids: ["n0"], seed: 1, saved: null, atMs: 0 };
  const ignore = () => undefined;
  const failure = await withAdapter(command, await localAddresses(["n0"]), cleanup, (adapter) => {
    return new Promise<Error>((onFailure) => {
      const listener = { onFailure, onReady: ignore, onMessage: ignore, onAnswer: ignore };
      new ProcessHost(start, adapter, false, tools, listener).turn({ atMs: 0, clockMs: 0, message: null }, ignore);
    });
  }).finally(() => cleanup.release());
  expect(failure.message).toBe(
    "n0 did not listen within 1 s. Let the server take its port from the environment variable PORT. A fixed port works only in virtual time.",
  );
});
