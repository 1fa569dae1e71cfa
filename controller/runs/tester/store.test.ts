import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { registerHistory } from "../../tester/plan/workloads/registers.ts";
import { RunJournal } from "../run-folder.ts";
import { testJournal } from "./store.ts";

const folder = useTemporaryFolder();
afterEach(() => vi.useRealTimers());

function call(client: string, request: Call["request"], answer: Call["answer"], fromUs: number, toUs: number): Call {
  return {
    client,
    node: "n0",
    request,
    answer,
    outcome: "ok",
    invokedAtUs: fromUs,
    completedAtUs: toUs,
    isFinal: false,
  };
}

const write = call("c1", { type: "write", key: 0, value: "ä" }, { type: "write_ok" }, 10, 40);
const read = call("c2", { type: "read", key: 0 }, { type: "read_ok", value: "ä" }, 20, 30);
const open = (each: Call): Call => ({ ...each, answer: null, outcome: "info", completedAtUs: null });

test.each([
  ["lin-kv", (calls: readonly Call[]) => registerHistory(calls).events],
  ["another workload", (calls: readonly Call[]) => calls],
])("given a read of an open write, then the journal of %s has each call once, at any time", (workload, linesOf) => {
  vi.useFakeTimers();
  const journal = testJournal(new RunJournal(folder), workload, {});
  for (const [untilUs, expected] of [
    [20, [open(write)]],
    [30, [open(read), open(write)]],
    [31, [read, open(write)]],
    [31, [read, open(write)]],
    [Number.POSITIVE_INFINITY, [read, write]],
  ] as const) {
    journal({ calls: [read, write], events: [], faults: [] }, untilUs);
    vi.advanceTimersByTime(250);
    const lines = readFileSync(join(folder, "history.jsonl"), "utf8").trimEnd().split("\n");
    expect(lines.map((line) => JSON.parse(line))).toEqual(linesOf(expected));
  }
  expect(vi.getTimerCount()).toBe(0);
});
