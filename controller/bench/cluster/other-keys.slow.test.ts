import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import { createTestAuthority } from "../../../device/mqtt/certificates.fixture.ts";
import type { Keys } from "../../../device/mqtt/keys.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { boardsWithOtherKeys, machinesWithOtherKeys } from "./other-keys.ts";

const [ours, theirs] = [createTestAuthority(), createTestAuthority()];

/** The port of a server that requires a client's certificate, as a broker does. */
async function serve({ authority: ca, certificate: cert, privateKey: key }: Keys): Promise<number> {
  const server = createServer({ ca, cert, key, requestCert: true }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

function folderWith(authority: string | null): string {
  const folder = mkdtempSync(join(tmpdir(), "adrift-other-keys-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  if (authority === null) return folder;
  mkdirSync(join(folder, "keys"));
  writeFileSync(join(folder, "keys", "authority.pem"), authority);
  return folder;
}

function benchWith(broker: string) {
  const text = `name: rack\nswitches: [router]\ncutter: hand\nboards: [{ name: one }]\nbrokers: [{ ${broker} }]`;
  return parseBench(text, "bench.yaml");
}

test.for([
  ["a certificate of another authority", theirs.keysFor("one"), "127.0.0.1", ["one"]],
  ["an expired certificate of another authority", theirs.keysFor("one", -1), "127.0.0.1", ["one"]],
  ["another machine's certificate of another authority", theirs.keysFor("printer"), "127.0.0.1", []],
  ["its own certificate", ours.keysFor("one"), "127.0.0.1", []],
  ["its own certificate, which has expired", ours.keysFor("one", -1), "127.0.0.1", []],
  ["its own certificate, which is for another host name", ours.keysFor("one"), "localhost", []],
] as const)("whether a board has other keys if its address presents %s", async ([, keys, host, expected]) => {
  const bench = benchWith(`name: inbox, board: one, address: "${host}:${await serve(keys)}"`);
  expect(await boardsWithOtherKeys(bench, folderWith(ours.certificate))).toEqual(expected);
});

test("for a folder without keys, a board with any keys has other keys", async () => {
  const bench = benchWith(`name: inbox, board: one, address: "127.0.0.1:${await serve(ours.keysFor("one"))}"`);
  expect(await boardsWithOtherKeys(bench, folderWith(null))).toEqual(["one"]);
});

test("a standalone broker with other keys shows nothing about the keys of its boards", async () => {
  const bench = benchWith(`name: hub, address: "127.0.0.1:${await serve(theirs.keysFor("hub"))}"`);
  const folder = folderWith(ours.certificate);
  expect([await machinesWithOtherKeys(bench, folder), await boardsWithOtherKeys(bench, folder)]).toEqual([["hub"], []]);
});
