import { chmodSync, writeFileSync } from "node:fs";
import { beforeEach, describe, expect, test } from "vitest";
import { temporaryFolder } from "../../test/folders.fixture.ts";
import { createTestAuthority } from "./certificates.fixture.ts";
import type { Keys } from "./keys.ts";
import { KeysError, keyFiles, readKeys } from "./read-keys.ts";

let folder = "";
const authority = createTestAuthority();

beforeEach(() => {
  folder = temporaryFolder();
});

function put(name: string, keys: Keys): void {
  const files = keyFiles(folder, name);
  writeFileSync(files.authority, keys.authority);
  writeFileSync(files.certificate, keys.certificate);
  writeFileSync(files.privateKey, keys.privateKey, { mode: 0o600 });
}

function messageOfError(name = "pi-1"): string {
  try {
    readKeys(folder, name);
  } catch (error) {
    if (error instanceof KeysError) return error.message;
    throw error;
  }
  return "none";
}

describe("reading the keys of a name", () => {
  test("given the files of a name, then its keys are read", () => {
    const keys = authority.keysFor("pi-1");
    put("pi-1", keys);

    expect(readKeys(folder, "pi-1")).toEqual(keys);
  });

  test("given no files, then the error names the missing file and the command that creates it", () => {
    expect(messageOfError()).toMatch(/authority\.pem is missing.*adrift init/);
    put("pi-2", authority.keysFor("pi-2"));
    expect(messageOfError()).toMatch(/pi-1\.pem is missing/);
  });

  test("given a file that is not in PEM, then it is rejected", () => {
    put("pi-1", authority.keysFor("pi-1"));
    writeFileSync(keyFiles(folder, "pi-1").certificate, "hello");
    expect(messageOfError()).toMatch(/pi-1\.pem is not a certificate in PEM/);

    put("pi-1", authority.keysFor("pi-1"));
    writeFileSync(keyFiles(folder, "pi-1").privateKey, "hello");
    expect(messageOfError()).toMatch(/pi-1\.key\.pem is not a private key in PEM/);
  });

  test("given an expired certificate, then the error names the date", () => {
    put("pi-1", authority.keysFor("pi-1", -3));
    expect(messageOfError()).toMatch(/pi-1\.pem expired on \d{4}-\d\d-\d\d\. Copy a valid one/);
  });

  test("given the certificate of another name, then it is rejected", () => {
    put("pi-1", authority.keysFor("pi-2"));
    expect(messageOfError()).toMatch(/is the certificate of "pi-2", not of "pi-1"/);
  });

  test("given a certificate of another authority, then it is rejected", () => {
    put("pi-1", { ...createTestAuthority().keysFor("pi-1"), authority: authority.certificate });
    expect(messageOfError()).toMatch(/was not issued by/);
  });

  test("given a private key that belongs to another certificate, then it is rejected", () => {
    put("pi-1", { ...authority.keysFor("pi-1"), privateKey: authority.keysFor("pi-1").privateKey });
    expect(messageOfError()).toMatch(/belongs to another certificate/);
  });

  test.skipIf(process.platform === "win32")(
    "given a private key that other users can read, then it is rejected",
    () => {
      put("pi-1", authority.keysFor("pi-1"));
      chmodSync(keyFiles(folder, "pi-1").privateKey, 0o644);
      expect(messageOfError()).toMatch(/can be read by other users \(0644\).*chmod 600/);
    },
  );
});
