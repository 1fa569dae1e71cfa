import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ask } from "../../device/broker/http.fixture.ts";
import type { LoopbackServer } from "../../device/broker/loopback-server.ts";
import { terminalRunFile } from "../course/terminal/terminal-run.ts";
import { lockedPage } from "./access/locked-page.ts";
import { pageAddress } from "./access/token.ts";
import { servePage } from "./server.ts";
import type { Site } from "./site.ts";

describe("the page's server", () => {
  const site: Site = new Map([
    ["index.html", { type: "text/html; charset=utf-8", content: "<p>" }],
    ["worker.js", { type: "text/javascript; charset=utf-8", content: "run()" }],
    ["labs-judge.js", { type: "text/javascript; charset=utf-8", content: "judge()" }],
    [terminalRunFile, { type: "application/json", content: "{}" }],
  ]);
  let server: LoopbackServer;
  let base: string;
  beforeAll(async () => {
    server = await servePage(site, 0);
    base = new URL(pageAddress(server.port)).pathname;
  });
  afterAll(() => server.close());

  it("serves the files with their types", async () => {
    expect(await ask(server.port, base)).toMatchObject({
      status: 200,
      headers: { "content-type": "text/html; charset=utf-8" },
      text: "<p>",
    });
    expect((await ask(server.port, `${base}worker.js`)).headers["content-type"]).toBe("text/javascript; charset=utf-8");
  });

  it("allows neither inline scripts nor other sites, and no caches", async () => {
    const { headers } = await ask(server.port, base);
    const policy = String(headers["content-security-policy"]);
    expect(policy).toContain("default-src 'none'; script-src 'self'; worker-src 'self'");
    expect(policy).not.toMatch(/unsafe|\*|https?:/);
    expect(headers).toMatchObject({ "x-content-type-options": "nosniff", "cache-control": "no-store" });
  });

  it("lets only the worker of the labs turn text into code, and lets it load nothing", async () => {
    const { headers } = await ask(server.port, `${base}labs-judge.js`);
    expect(headers["content-security-policy"]).toBe(
      "default-src 'none'; script-src 'unsafe-eval' blob:; worker-src 'none'",
    );
  });

  it.each(["nothing", "../package.json", "%2e%2e/package.json", "..%5cpackage.json", "/worker.js", "*"])(
    "given the path %s, then the status is 404",
    async (path) => {
      const { status, text } = await ask(server.port, base + path);
      expect([status, text]).toEqual([404, "There is no such file. The page is at /.\n"]);
    },
  );

  it.each(["/", "/index.html", `/${terminalRunFile}`, "/film/a/1/0", "/token-old/", "/token-old", "*"])(
    "given %s without the token, then the answer only says where to find it",
    async (path) => {
      expect(await ask(server.port, path)).toMatchObject({ status: 401, text: lockedPage });
    },
  );

  it("given a tab from before a restart, then it gets its scripts, but cannot act", async () => {
    expect(await ask(server.port, "/token-old/worker.js")).toMatchObject({ status: 200, text: "run()" });
    expect((await ask(server.port, "/token-old/acts", {}, "POST", "{}")).status).toBe(401);
  });

  it("given the address without its last slash, then it adds that, since the page's links are relative", async () => {
    expect((await ask(server.port, base.slice(0, -1))).headers.location).toBe(base);
  });

  it("given a page of another site, then it is rejected", async () => {
    expect((await ask(server.port, base, { origin: "https://evil.example.org" })).status).toBe(403);
    expect((await ask(server.port, base, { host: "evil.example.org" })).status).toBe(403);
  });
});
