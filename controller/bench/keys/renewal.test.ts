import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readKeys } from "../../../device/mqtt/read-keys.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { fillKeyFolder, subjectsIn } from "./key-folder.ts";
import { renewKeys } from "./renewal.ts";
import { recordAdoptedLogin, recordedHostKeys, sshKeyOf } from "./ssh-logins.ts";

const settings = { authorityName: "authority of lab", days: 30, now: new Date() };
const subjects = [
  { name: "anna", servesAt: null },
  { name: "one", servesAt: ["one.local", "192.0.2.1"] },
];

test("a renewal gives every name a new key for the same addresses, and keeps all other files and the old keys", async () => {
  const folder = temporaryFolder();
  const keys = join(folder, "keys");
  await fillKeyFolder(keys, { ...settings, subjects });
  const before = { anna: readKeys(keys, "anna"), ssh: sshKeyOf(folder, "controller") };
  recordAdoptedLogin(folder, "one", ["ssh-ed25519 AAAA"], 22);
  writeFileSync(join(keys, "switch.password"), "secret");

  const former = (await renewKeys(folder, settings)) ?? "";

  const anna = readKeys(keys, "anna");
  expect(anna.authority).not.toBe(before.anna.authority);
  expect(anna.privateKey).not.toBe(before.anna.privateKey);
  expect(sshKeyOf(folder, "controller")).not.toEqual(before.ssh);
  expect(subjectsIn(keys)).toEqual(subjects);
  expect(recordedHostKeys(folder, "one")).toEqual(["ssh-ed25519 AAAA"]);
  expect(readFileSync(join(keys, "switch.password"), "utf8")).toBe("secret");
  expect(readKeys(former, "anna")).toEqual(before.anna);
});

test("a folder without keys stays as it is", async () => {
  const folder = temporaryFolder();
  expect(await renewKeys(folder, settings)).toBeNull();
  expect(existsSync(join(folder, ".adrift"))).toBe(false);
});
