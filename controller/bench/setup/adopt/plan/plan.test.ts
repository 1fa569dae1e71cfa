import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { parseBench } from "../../../../../hardware/bench.ts";
import { createTestShell } from "../../../../base/shell.fixture.ts";
import { type AuthorityId, authorityIn } from "../../../keys/authority-id.ts";
import { type Intent, recordPath } from "../../cards/card-record.ts";
import type { Machine } from "../machines/machine.ts";
import { observeBootstrap, observeFolder } from "../observe.ts";
import { blankMachine } from "./model-boards.fixture.ts";
import { newBenchText } from "./new-bench.ts";
import { planAdoption } from "./plan.ts";

const names = ["one", "two", "three"];
const shell = createTestShell();
let authority: AuthorityId | null = null;
const text = newBenchText(machines());
const bench = parseBench(text, "bench.yaml");

beforeAll(async () => {
  writeFileSync(join(shell.folder, "bench.yaml"), text);
  await shell.adrift(["init"]);
  authority = authorityIn(join(shell.folder, "keys"));
});
afterEach(() => rmSync(recordPath(shell.folder), { force: true }));
afterAll(() => shell.remove());

/** Three machines, of which the first has these changes. */
function machines(changes: Partial<Machine> = {}): readonly Machine[] {
  return names.map((name, at) => ({ ...blankMachine(name), authority, ...(at === 0 && changes) }));
}

function observe(changes: Partial<Machine>, intent: Intent) {
  const observed = observeFolder(join(shell.folder, "bench.yaml"), "bench.yaml", machines(changes));
  return { observed, ...observeBootstrap(shell.folder, observed, intent) };
}

function initialMembers(changes: Partial<Machine> = {}, intent: Intent = null): readonly string[] {
  const { observed, bootstrap } = observe(changes, intent);
  const { steps } = planAdoption(observed, bootstrap, intent === "found" ? { found: true } : { replace: true });
  return steps.flatMap((step) => (step.kind === "install" && step.role === "bootstraps" ? [step.board] : []));
}

function record(boards: readonly string[]): void {
  const { decision } = observe({}, null);
  for (const board of boards) decision.note(board, new Date(0));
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
  [{ data: "used", authority: null }, "keys are not in this folder"],
  [{ data: "used", owner: { cluster: "other", board: "one", member: "one" } }, "another cluster (other)"],
  [{ dataPath: "/mnt/ssd" }, "keeps the data in /mnt/ssd"],
  [{ pendingCard: "/boot/adrift" }, "first boot"],
  [{ usedPorts: [8883] }, "Port 8883"],
  [{ freeMegabytes: 100 }, "100 MB"],
  [{ host: "four.local", hostName: "four" }, "not among the bench's boards"],
  [{ host: "192.0.2.1", hostName: "two" }, "not among the bench's boards"],
])("a machine with %j is refused", (changes, message) => {
  expect(() => initialMembers(changes)).toThrow(message);
});

test("a machine with the data of another board is that board, and a second one with that data is refused", () => {
  const disk = { data: "used", owner: { cluster: bench.cluster, board: "two", member: "two" } } as const;
  const { observed, bootstrap } = observe(disk, null);
  const install = planAdoption(observed, bootstrap, {}).steps.find(({ kind }) => kind === "install");
  expect(install).toMatchObject({ machine: { hostName: "one" }, board: "two", role: "continues" });
  const copies = { ...observed, machines: observed.machines.map((machine) => ({ ...machine, ...disk })) };
  expect(() => planAdoption(copies, bootstrap, {})).toThrow("has the data of two too");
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
