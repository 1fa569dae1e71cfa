import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { keyFiles } from "../../../device/mqtt/read-keys.ts";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { fillKeyFolder } from "./key-folder.ts";

const folder = join(useTemporaryFolder(), "keys");

describe.skipIf(lacks("openssl"))("OpenSSL", () => {
  it("given a new folder of keys, then it accepts each certificate for its purpose only", async () => {
    const subjects = [
      { name: "broker", servesAt: ["localhost", "192.168.1.20"] },
      { name: "pi-1", servesAt: null },
    ];
    await fillKeyFolder(folder, { authorityName: "authority of a test", subjects, days: 825, now: new Date() });
    expect(verify("broker", "sslserver", "-verify_ip", "192.168.1.20")).toBe(0);
    expect(verify("broker", "sslserver", "-verify_ip", "192.168.1.21")).not.toBe(0);
    expect(verify("broker", "sslclient")).toBe(0);
    expect(verify("pi-1", "sslclient")).toBe(0);
    expect(verify("pi-1", "sslserver")).not.toBe(0);
  });
});

function verify(name: string, purpose: string, ...more: readonly string[]): number | null {
  const { certificate } = keyFiles(folder, name);
  const authority = keyFiles(folder, "authority").certificate;
  const args = ["verify", "-x509_strict", "-purpose", purpose, ...more, "-CAfile", authority, certificate];
  return spawnSync("openssl", args).status;
}
