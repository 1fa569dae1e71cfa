/** What commands do in the folder of a rack that is switched off. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { freePort } from "../../device/mqtt/free-port.fixture.ts";
import { createTestShell, type TestShell } from "../base/shell.fixture.ts";

let shell: TestShell;
beforeEach(async () => {
  shell = createTestShell();
  vi.stubEnv("XDG_STATE_HOME", shell.folder);
  const brokers = [{ name: "broker", address: `127.0.0.1:${await freePort()}` }];
  writeFileSync(
    join(shell.folder, "bench.yaml"),
    JSON.stringify({ name: "desk", boards: 3, brokers, cutter: "broker" }),
  );
});
afterEach(() => {
  vi.unstubAllEnvs();
  shell.remove();
});

async function adrift(line: string): Promise<string> {
  const { status, out, err } = await shell.adrift(line.split(" "));
  return `${status} ${out}${err}`;
}

test("the commands for faults try to reach the rack", async () => {
  const lines = ["cut pi-1", "cut leader --bench rack", "partition pi-1|pi-2,pi-3", "heal", "heal pi-1"];
  for (const said of await Promise.all(lines.map(adrift))) expect(said).toMatch(/^1 The rack desk does not answer/);
});

test.each(["status", "get x --bench rack", "members --bench rack:bench.yaml", "backup file"])(
  "adrift %s tries to reach the rack",
  async (line) => {
    expect(await adrift(`${line} --timeout 100ms`)).toMatch(/^1 (Copying.*\n)?No broker of desk/);
  },
);

test.each(["recover", "restore --abandon"])("adrift %s takes the boards from the rack's file", async (line) => {
  expect(await adrift(line)).toMatch(/^64 The boards of bench\.yaml have no addresses\./);
});

test("a lab finds the rack, although its program runs in another folder", async () => {
  expect(await adrift("lab 19 --bench rack")).toContain("The rack desk has no keys");
});

test("given a local bench that has crashed here, then no write, cut or restore goes to the rack by default", async () => {
  const up = { format: 1, pid: 2 ** 22 + 1, bench: "b", cluster: "b", brokers: [{ name: "b", url: "mqtt://b" }] };
  mkdirSync(join(shell.folder, ".adrift"));
  writeFileSync(join(shell.folder, ".adrift", "up.json"), JSON.stringify({ ...up, keys: null, control: "nowhere" }));
  for (const line of ["put x 1", "cut pi-1", "partition pi-1"])
    expect(await adrift(line)).toMatch(/^64 No cluster runs .* has crashed\. For the rack, add --bench rack\./);
  expect(await adrift("recover")).toMatch(/^64 Name the boards/);
});
