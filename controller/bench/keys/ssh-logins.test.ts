import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { platform } from "../../../device/board/platform.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { findSshLogin, recordSshLogin, sshKeyOf } from "./ssh-logins.ts";

let folder = "";
beforeEach(() => {
  folder = temporaryFolder();
});

test("a board keeps its host key from card to card, and only its owner can read it", () => {
  const key = sshKeyOf(folder, "pi-1");
  expect(key.publicKey).toMatch(/^ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI[\w+/]{43}$/);
  expect(sshKeyOf(folder, "pi-1")).toEqual(key);
  expect(sshKeyOf(folder, "pi-2").publicKey).not.toBe(key.publicKey);
  if (platform.hasFileModes) expect(statSync(join(folder, "keys/ssh/pi-1.key")).mode & 0o077).toBe(0);
});

test("a board has a login only once its card is recorded, with the user of the latest card", () => {
  const { publicKey } = sshKeyOf(folder, "pi-1");
  expect(findSshLogin(folder, "pi-1")).toBeNull();
  for (const user of ["pi", "root"]) recordSshLogin(folder, "pi-1", user);
  const login = findSshLogin(folder, "pi-1");
  expect(login).toMatchObject({ user: "root", alias: "pi-1", identityFile: join(folder, "keys/ssh/controller.key") });
  expect(readFileSync(login?.knownHostsFile ?? "", "utf8")).toBe(`pi-1 ${publicKey} root\n`);
});

test("a damaged key is reported, and not replaced", () => {
  sshKeyOf(folder, "pi-1");
  writeFileSync(join(folder, "keys/ssh/pi-1.key"), "torn");
  expect(() => sshKeyOf(folder, "pi-1")).toThrow(/pi-1\.key is not an Ed25519 key/);
});
