import { createServer, type RequestListener, type Server, type ServerResponse } from "node:http";
import * as fc from "fast-check";
import { afterEach, expect, test } from "vitest";
import { HttpWork } from "./http-work.ts";

const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});

/** Starts a server on loopback. */
async function serve(listener: RequestListener): Promise<{ url: string; host: string; paths: string[] }> {
  const paths: string[] = [];
  const server = createServer((request, response) => {
    paths.push(request.url ?? "");
    listener(request, response);
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  const host = `127.0.0.1:${typeof address === "object" ? address?.port : 0}`;
  return { url: `http://${host}`, host, paths };
}

const echo: RequestListener = (request, response) => response.end(request.url);

async function get(origin: string, path: string, work = new HttpWork()): Promise<string> {
  const result = await work.get({ id: 1, origin, path, bytesMax: 1_000 });
  if (result.kind === "ok") return Buffer.from(result.body).toString("latin1");
  return result.kind === "failed" ? `failed: ${result.reason}` : result.kind;
}

test("a key is a path below the origin, with its slashes", async () => {
  const { url } = await serve(echo);
  expect(await get(url, "users/17")).toBe("/users/17");
  expect(await get(`${url}/api`, "user:17 ?#%2e\r\n\xff")).toBe("/api/user%3A17%20%3F%23%252e%0D%0A%FF");
  expect(await get(`${url}/api/`, "a..b/.c")).toBe("/api/a..b/.c");
});

test("given keys that look like the address of another server, then only the origin gets requests", async () => {
  const [origin, other] = [await serve(echo), await serve(echo)];
  const keys = [`@${other.host}/`, `/${other.host}/`, `//${other.host}/`, `\\\\${other.host}`, `${other.url}/`];
  for (const key of keys) expect(decodeURIComponent(await get(origin.url, key))).toBe(`/${key}`);
  expect([origin.paths.length, other.paths]).toEqual([keys.length, []]);
});

test("whatever a key contains, it is refused or arrives whole below the origin's path", async () => {
  const { url } = await serve(echo);
  const unit = fc.constantFrom(".", "..", "/", "\\", "%", "%2e", "%2f", "@", "?", "#", ";", "\0", "\n", "\xe9", "a");
  const property = fc.property(fc.string({ unit, maxLength: 6 }), async (key) => {
    const answer = await get(`${url}/api`, key);
    if (answer.startsWith("failed")) return answer.includes('must not have "." or ".."');
    expect(answer.replace(/%(..)/g, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)))).toBe(`/api/${key}`);
    return new URL(answer, url).pathname === answer;
  });
  await fc.assert(property, { numRuns: 60 });
  for (const key of ["..", "../secret", "a/../../secret", "..\\secret", "..;/secret"]) {
    expect(await get(`${url}/api`, key)).toMatch(/^failed: a key for the origin must not/);
  }
});

test("a redirect is followed only within the origin", async () => {
  const other = await serve(echo);
  const locations = new Map([
    ["/api/moved", "here"],
    ["/api/away", `${other.url}/api/here`],
    ["/api/up", "/secret"],
    ["/api/hidden", "/api/..%2Fsecret"],
    ["/api/loop", "/api/loop"],
  ]);
  const { url } = await serve((request, response) => {
    const location = locations.get(request.url ?? "");
    if (location === undefined) echo(request, response);
    else response.writeHead(302, { location }).end();
  });
  expect(await get(`${url}/api`, "moved")).toBe("/api/here");
  for (const key of ["away", "up", "hidden"]) {
    expect(await get(`${url}/api`, key)).toBe("failed: the origin redirected to an address outside it");
  }
  expect(await get(`${url}/api`, "loop")).toBe("failed: the origin redirected more than 5 times");
  expect(other.paths).toEqual([]);
});

test("an absent resource is missing; an error, a cut answer and an endless one fail", async () => {
  const { url } = await serve(({ url: path }, response) => {
    if (path === "/endless") response.write("x".repeat(2_000));
    else if (path === "/cut") response.writeHead(200, { "content-length": 9 }).write("x", () => response.destroy());
    else response.writeHead(Number(path?.slice(1))).end();
  });
  expect(await get(url, "404")).toBe("missing");
  expect(await get(url, "500")).toBe("failed: the origin answered with status 500");
  expect(await get(url, "cut")).toBe("failed: the request to the origin failed (ECONNRESET)");
  expect(await get(url, "endless")).toBe("failed: the origin's answer has more than 1000 bytes");
});

test("an answer that does not end fails in time", async () => {
  const { url } = await serve((_, response) => response.write("x"));
  const work = new HttpWork({ withinMs: 30, runningMax: 1, waitingMax: 1 });
  const failure = "failed: the origin did not answer within 30 ms";
  expect(await Promise.all([get(url, "a", work), get(url, "b", work)])).toEqual([failure, failure]);
});

test("given more requests than may run, then some wait their turn, and the rest fail at once", async () => {
  const held: ServerResponse[] = [];
  const { url, paths } = await serve((_, response) => held.push(response));
  const work = new HttpWork({ withinMs: 60_000, runningMax: 1, waitingMax: 1 });
  const [first, second, third] = ["1", "2", "3"].map((key) => get(url, key, work));
  expect(await third).toBe("failed: too many requests wait for the origin");
  await expect.poll(() => paths).toEqual(["/1"]);
  held[0]?.end("one");
  await expect.poll(() => paths).toEqual(["/1", "/2"]);
  held[1]?.end("two");
  expect([await first, await second]).toEqual(["one", "two"]);
});
