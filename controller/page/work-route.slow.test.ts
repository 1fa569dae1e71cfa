import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { IncomingMessage } from "node:http";
import { Socket } from "node:net";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ask } from "../../device/broker/http.fixture.ts";
import { isDirect } from "../../device/broker/loopback.ts";
import { temporaryFolder } from "../../test/folders.fixture.ts";
import { lockedText } from "./access/locked-page.ts";
import { pageAddress } from "./access/token.ts";
import { finished } from "./labs/store/step-work.ts";
import { servePage } from "./server.ts";

const id = "lab 14-tell-everybody";
const lab = "my-labs/14-tell-everybody";

async function serve() {
  const folder = temporaryFolder();
  const { port, close } = await servePage(
    new Map([["labs.html", { type: "text/html", content: "<title>" }]]),
    0,
    null,
    folder,
  );
  onTestFinished(close);
  const base = new URL(pageAddress(port)).pathname;
  const post = (action: string, content: object, headers = {}) =>
    ask(
      port,
      `${base}work/${action}`,
      { origin: `http://127.0.0.1:${port}`, ...headers },
      "POST",
      JSON.stringify({ id, ...content }),
    );
  const answerTo = async (action: string, content = {}) => JSON.parse((await post(action, content)).text);
  return { folder, port, base, post, answerTo, file: join(folder, lab, "tell.ts") };
}

test("reading creates nothing, and a step with any id can be finished", async () => {
  const { folder, answerTo } = await serve();
  expect((await answerTo("read")).steps[id]).toEqual({});
  expect(await answerTo("versions")).toEqual([]);
  expect(readdirSync(folder)).toEqual([]);
  await answerTo("write", { id: "read ../pull.md#é", ...finished });
  expect((await answerTo("read")).steps["read ../pull.md#é"]).toEqual(finished);
});

test("given an editor's change that the browser has not seen, then the file stays, and all other code is a version", async () => {
  const { file, answerTo } = await serve();
  await answerTo("write", { source: "first", prediction: "a" });
  writeFileSync(file, "editor");
  const late = { source: "second", prediction: "b", shared: { source: "first" }, ...finished };
  expect(await answerTo("write", late)).toMatchObject({
    source: "editor",
    prediction: "a",
    progress: { isPassed: false },
  });
  expect(await answerTo("versions")).toMatchObject([{ source: "first" }, { source: "second", reason: "conflict" }]);
});

test("given a lost response, then the tab's next change is written, but a late earlier one is not", async () => {
  const { file, post } = await serve();
  for (const serial of [1, 3, 2]) await post("write", { source: `code ${serial}`, author: "tab", serial });
  expect(readFileSync(file, "utf8")).toBe("code 3");
});

test("given a tab that types on top of another's change, then either may arrive first, and the newer code stays", async () => {
  const first = { source: "one", author: "tab 1", serial: 1, serials: { "tab 1": 1 } };
  const second = { source: "one two", author: "tab 2", serial: 2, serials: { "tab 1": 1, "tab 2": 2 } };
  for (const changes of [
    [first, second],
    [second, first],
  ]) {
    const { file, post, answerTo } = await serve();
    for (const change of changes) await post("write", change);
    expect(readFileSync(file, "utf8")).toBe("one two");
    expect((await answerTo("versions")).map(({ reason }) => reason)).not.toContain("conflict");
  }
});

test.each([
  { origin: "https://example.org" },
  { origin: "http://127.0.0.1:1" },
  { origin: "null" },
  { origin: [] },
  { origin: "http://example.org", host: "example.org" },
  { origin: "http://localhost:1", host: "localhost:1" },
  { "sec-fetch-site": "same-site" },
  { "x-forwarded-for": "192.0.2.1" },
  { via: "1.1 proxy" },
])("a request with %j neither reads nor writes", async (headers) => {
  const { folder, post } = await serve();
  for (const action of ["read", "write", "versions"])
    expect((await post(action, { source: "a" }, headers)).status).toBe(403);
  expect(readdirSync(folder)).toEqual([]);
});

test.each(["/", "/token-/", "/token-0123456789abcdef0123456789abcdef/"])(
  "another user, who sends the page's headers to %s, neither reads nor writes",
  async (base) => {
    const { port, post, file } = await serve();
    await post("write", { source: "mine" });
    const body = JSON.stringify({ id, source: "theirs", shared: { source: "mine" } });
    for (const action of ["read", "write", "versions"]) {
      const answer = await ask(port, `${base}work/${action}`, { origin: `http://127.0.0.1:${port}` }, "POST", body);
      expect(answer).toMatchObject({ status: 401, text: lockedText });
    }
    expect(readFileSync(file, "utf8")).toBe("mine");
  },
);

test("a page that comes through a proxy does not ask for my-labs", async () => {
  const { port, base } = await serve();
  expect((await ask(port, `${base}labs.html`)).text).toContain("my-labs");
  expect((await ask(port, `${base}labs.html`, { forwarded: "for=192.0.2.1" })).text).not.toContain("my-labs");
});

test("an unknown lab and oversized code are refused", async () => {
  const { folder, post } = await serve();
  expect((await post("write", { id: "lab ../other", source: "a" })).text).toContain("There is no lab");
  expect((await post("write", { source: "a".repeat(1_000_001) })).text).toContain("more than a million characters");
  expect(readdirSync(folder)).toEqual([]);
});

test.skipIf(process.platform === "win32").each([
  ["my-labs", "."],
  [lab, "."],
  [`${lab}/.versions`, "."],
  [`${lab}/tell.ts`, "tell.ts"],
  [`${lab}/answers.yaml`, "missing"],
  [`${lab}/README.md`, "tell.ts"],
  ["my-labs/tsconfig.json", "tell.ts"],
  ["my-labs/.finished-steps.txt", "tell.ts"],
])("given a link at %s, then its target is neither shown nor changed", async (link, target) => {
  const { folder, post } = await serve();
  const outside = temporaryFolder();
  writeFileSync(join(outside, "tell.ts"), "a diary");
  mkdirSync(dirname(join(folder, link)), { recursive: true });
  symlinkSync(join(outside, target), join(folder, link));
  await post("write", { source: "a", prediction: "a", shared: { source: "a diary" } });
  await post("write", { id: "story election", ...finished });
  for (const action of ["read", "versions"]) expect((await post(action, {})).text).not.toContain("a diary");
  expect([readdirSync(outside), readFileSync(join(outside, "tell.ts"), "utf8")]).toEqual([["tell.ts"], "a diary"]);
});

test.each([
  ["127.0.0.1", true],
  ["192.0.2.1", false],
])("with the page's own headers, the peer %s is direct: %s", (peer, expected) => {
  const socket = Object.defineProperties(new Socket(), { remoteAddress: { value: peer }, localPort: { value: 2014 } });
  expect(isDirect(Object.assign(new IncomingMessage(socket), { headers: { host: "127.0.0.1:2014" } }))).toBe(expected);
});
