import { hash } from "node:crypto";
import { once } from "node:events";
import { readdirSync, writeFileSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { useNodeMirror } from "./mirror.fixture.ts";
import { downloadNode, nodeReleaseUrl } from "./node-download.ts";

const mirror = useNodeMirror();
const sums = "SHASUMS256.txt";
const name = "node-v26.1.0-linux-arm64.tar.gz";
const kept = join(mirror.cache, "adrift", "node");
const quiet = { log: () => undefined };
const download = () => downloadNode("linux-arm64", nodeReleaseUrl(), quiet);

test("the archive of the board's platform is downloaded", async () => {
  mirror.put(name, "node");
  // The output of sha256sum, as described in "Verifying binaries" in the README of nodejs/node.
  mirror.put(sums, `${"0".repeat(64)}  node-v26.1.0-darwin-arm64.tar.gz\n${hash("sha256", "node")}  ${name}\n`);
  expect(await download()).toEqual({ version: "v26.1.0", packing: "gz", content: Buffer.from("node") });
});

test("an archive is downloaded again only when its copy is damaged, or a newer one replaces it", async () => {
  const first = await download();
  expect(await download()).toEqual(first);
  writeFileSync(join(kept, name), "torn");
  expect(await download()).toEqual(first);
  expect(mirror.requests()).toEqual([sums, name, sums, sums, name]);
  mirror.offer("node-v26.2.0-linux-arm64");
  expect(await download()).toMatchObject({ version: "v26.2.0" });
  expect(readdirSync(kept)).toEqual(["node-v26.2.0-linux-arm64.tar.gz"]);
});

test("given a cache that cannot be written, then the download succeeds with a warning", async () => {
  writeFileSync(mirror.cache, "");
  const lines: string[] = [];
  await downloadNode("linux-arm64", nodeReleaseUrl(), { log: (line) => lines.push(line) });
  expect(lines.at(-1)).toContain("cannot be kept");
});

test("given an earlier download and no server, then the error names that file", async () => {
  await download();
  mirror.put(sums, null);
  await expect(download()).rejects.toThrow(`add --node ${join(kept, name)}.`);
});

test.each([
  ["a damaged archive", () => mirror.put(name, "nod"), /wrong checksum.*--node FILE/],
  ["a missing archive", () => mirror.put(name, null), /404.*--node FILE/],
  ["a hotel's login page", () => mirror.put(sums, "<html>"), /lists no archive.*--node FILE/],
  ["an older Node", () => mirror.offer("node-v24.1.0-linux-arm64"), /only Node v24.*--node FILE/],
])("given %s, then the error advises --node, and nothing is kept", async (_, harm, message) => {
  harm();
  await expect(download()).rejects.toThrow(message);
  await expect(download()).rejects.toThrow(message);
});

test.each([
  ["sends no header", () => undefined],
  ["stops in the middle of a file", (response: ServerResponse) => response.write("0")],
])("given a server that %s, then the download ends with that reason", async (_, answer) => {
  const server = createServer((_request, response) => answer(response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  await expect(downloadNode("linux-arm64", url, { ...quiet, silenceMs: 100 })).rejects.toThrow(
    /no data for 0.1 s.*--node/,
  );
});
