import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { downloadNode } from "./node-download.ts";

const name = "node-v26.1.0-linux-arm64.tar.gz";
/** The output of sha256sum, as described in "Verifying binaries" in the README of nodejs/node. */
const sums = `${"0".repeat(64)}  node-v26.1.0-darwin-arm64.tar.gz
${createHash("sha256").update("node").digest("hex")}  ${name}
`;

const quiet = { log: () => undefined };

async function serve(files: Readonly<Record<string, string>>): Promise<string> {
  const server = createServer(({ url = "" }, response) => {
    const text = files[url.slice(1)];
    response.writeHead(text === undefined ? 404 : 200).end(text);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

test("the archive of the board's platform is downloaded", async () => {
  const { content } = await downloadNode("linux-arm64", await serve({ "SHASUMS256.txt": sums, [name]: "node" }), quiet);
  expect(String(content)).toBe("node");
});

test.each([
  ["a damaged archive", { "SHASUMS256.txt": sums, [name]: "nod" }, /wrong checksum.*--node/],
  ["a missing archive", { "SHASUMS256.txt": sums }, /404.*--node/],
  ["a hotel's login page", { "SHASUMS256.txt": "<html>" }, /lists no archive.*--node/],
])("given %s, then the error advises --node", async (_, files, message) => {
  await expect(downloadNode("linux-arm64", await serve(files), quiet)).rejects.toThrow(message);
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
