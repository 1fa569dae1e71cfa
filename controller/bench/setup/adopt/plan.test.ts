import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { parseBench } from "../../../../hardware/bench.ts";
import { createTestShell } from "../../../base/shell.fixture.ts";
import { type Intent, recordPath } from "../cards/card-record.ts";
import type { Machine } from "./machine.ts";
import { newBenchText } from "./new-bench.ts";
import { planAdoption } from "./plan.ts";

const names = ["one", "two", "three"];
const shell = createTestShell();
let authority = "";
const text = newBenchText(machines());
const bench = parseBench(text, "bench.yaml");

beforeAll(async () => {
  writeFileSync(join(shell.folder, "bench.yaml"), text);
  await shell.adrift(["init"]);
  authority = readFileSync(join(shell.folder, "keys", "authority.pem"), "utf8");
});
afterEach(() => rmSync(recordPath(shell.folder), { force: true }));
afterAll(() => shell.remove());

/** Three machines, of which the first has these changes. */
function machines(changes: Partial<Machine> = {}): readonly Machine[] {
  return names.map((name, at) => ({
    ...{ login: `pi@${name}.local`, host: `${name}.local`, port: 22, identity: name, hostName: name, addresses: [] },
    ...{ platform: "linux-arm64", node: null, hostKeys: ["ssh-ed25519 AAAA"], usedPorts: [22], hasWifi: false },
    ...{ freeMegabytes: 1_000, data: "none", owner: null, authority, dataPath: null, pendingCard: null },
    canInstallNode: false,
    ...(at === 0 && changes),
  }));
}

function initialMembers(changes: Partial<Machine> = {}, intent: Intent = null): readonly string[] {
  const { adoptions } = planAdoption(bench, shell.folder, machines(changes), intent);
  return adoptions.filter(({ founds }) => founds).map(({ board }) => board.name);
}

function record(boards: readonly string[]): void {
  const { founding } = planAdoption(bench, shell.folder, machines(), null);
  for (const board of boards) founding.note(board, new Date(0));
}

test("given an interruption before the first record, then all boards are still initial members", () => {
  expect(initialMembers({ data: "unused" })).toEqual(names);
});

test.each(["none", "unused", "used"] as const)("a recorded board whose data is %s gets no second first log", (data) => {
  record(["one"]);
  expect(initialMembers({ data })).toEqual(["two", "three"]);
});

test("given a lost record and a board that has run, then the others only join", () => {
  expect(initialMembers({ data: "used" })).toEqual([]);
});

test("a new cluster in a used folder needs --found, and boards without data", () => {
  record(names);
  expect(() => initialMembers()).toThrow("use --found");
  expect(() => initialMembers({ data: "used" }, "found")).toThrow("each without data");
  expect(initialMembers({}, "found")).toEqual(names);
});

test.each<[Partial<Machine>, string]>([
  [{ data: "used", authority: "" }, "keys are not in this folder"],
  [{ data: "used", owner: { cluster: "other", board: "one" } }, "another cluster (other)"],
  [{ data: "used", owner: { cluster: bench.cluster, board: "two" } }, "the data of two"],
  [{ dataPath: "/mnt/ssd" }, "keeps the data in /mnt/ssd"],
  [{ pendingCard: "/boot/adrift" }, "first boot"],
  [{ usedPorts: [8883] }, "Port 8883"],
  [{ freeMegabytes: 100 }, "100 MB"],
  [{ host: "four.local", hostName: "four" }, "not among the bench's boards"],
  [{ host: "192.0.2.1", hostName: "two" }, "is the board two too"],
])("a machine with %j is refused", (changes, message) => {
  expect(() => initialMembers(changes)).toThrow(message);
});

test.each<[Partial<Machine>, string, string | null]>([
  [{ host: "192.0.2.1" }, "one", null],
  [{ host: "null.local" }, "null", null],
  [{ host: "two.example" }, "pi-1", null],
  [{ host: "3d-printer.local" }, "pi-1", null],
  [{ host: "router.local" }, "pi-1", null],
  [{ host: "2001:db8::1", usedPorts: [8883, 8884] }, "one", "[2001:db8::1]:8885"],
])("in a new bench, a machine with %j is the board %s", (changes, name, broker) => {
  const { boards, brokers } = parseBench(newBenchText(machines(changes)), "bench.yaml");
  expect([boards[0]?.name, boards[0]?.address, brokers[0]?.address]).toEqual([name, changes.host, broker]);
});
