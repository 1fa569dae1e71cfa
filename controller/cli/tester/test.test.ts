import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";
import { checkStrayOptions } from "./stray-options.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

async function refusal(line: string): Promise<string> {
  const { status, err } = await adrift(line.split(" "));
  expect(status).toBe(64);
  return err;
}

test.each([
  ["--username root", "--username is not supported: nodes are processes"],
  ["--password root", "--password is not supported"],
  ["--ssh-private-key id", "--ssh-private-key is not supported"],
  ["--strict-host-key-checking", "--strict-host-key-checking is not supported"],
  ["--leave-db-running", "replay latest --node n0"],
  ["--logging-json", "events.jsonl"],
  ["--test-count 2 --runs 3", "cannot be used with option '--runs"],
  ["--nodes a,../b", '"../b" cannot be the name of a node'],
  ["--nodes a,,b", '"" cannot be the name of a node'],
  ["--nodes a -n A", 'Two nodes have the name "a"'],
  ["--nodes a-b,c,a,b-c", 'Two cables would have the name "a-b-c"'],
  ["-n c1", '"c1" is the name of a client'],
  ["-n lin-kv", '"lin-kv" is the name of a client, a service'],
  ["--nodes-file missing.txt", "missing.txt"],
  ["--nodes-file empty.txt", "empty.txt names no node"],
])("%s is refused with its reason", async (options, reason) => {
  writeFileSync(join(folder, "empty.txt"), "\n");
  expect(await refusal(`test ${options} -- node echo.js`)).toContain(reason);
});

test.each([
  ["test --nemesis clock-drift idle.mjs", '"clock-drift" needs a simulated bench, or --network.'],
  ["test --nemesis disk-full idle.mjs", '"disk-full" needs --network.'],
  ["run full.yaml", '"disk-full" needs a simulated bench, or "network: true".'],
])("%s is refused on boards, with the places where its fault works", async (line, advice) => {
  writeFileSync(join(folder, "idle.mjs"), "export default () => ({});");
  const faults = "faults: [{ fault: disk-full, target: n0, at: 1s, for: 1s }]";
  writeFileSync(join(folder, "full.yaml"), `program: idle.mjs\nduration: 8s\nworkload: { kind: g-set }\n${faults}`);
  expect(await refusal(`${line} --bench local`)).toContain(advice);
});

test("serve opens the latest run, and only to this machine", async () => {
  expect(await refusal("serve -b localhost -p 8081")).toContain("There is no run in");
  expect(await refusal("serve --host 0.0.0.0")).toContain("--export");
});

const flags = ["-w", "--nemesis", "--time-limit"];

test.each([
  ["–-nemesis", "U+2013", "--nemesis"],
  ["—nemesis=partition", "U+2014", "--nemesis"],
  ["--time‑limit", "U+2011", "--time-limit"],
  ["−w", "U+2212", "-w"],
  ["—", "U+2014", "--"],
])("%s among a node's arguments is refused", (word, code, meant) => {
  expect(() => checkStrayOptions([word], flags)).toThrow(`${code}, as web pages print it, so it would be passed`);
  expect(() => checkStrayOptions([word], flags)).toThrow(`Type it as ${meant}.`);
});

test("an option after -- gets a warning, and the node's own arguments get none", () => {
  expect(checkStrayOptions(["ruby", "-w", "a–b.rb", "-", "--", "--verbose", "--nemesis", "partition"], flags)).toEqual([
    expect.stringContaining("--nemesis comes after --"),
  ]);
});
