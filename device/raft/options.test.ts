import { expect, test } from "vitest";
import { defaultRaftOptions, type RaftOptions } from "./options.ts";
import { onlyA } from "./scripted/absent-boards.fixture.ts";

/** Starts a core with one option changed, which may be of any type. */
function startWith(name: string, value: unknown): void {
  const options: Partial<RaftOptions> = { [name]: value };
  onlyA(["a"], { options });
}

const amounts = Object.entries(defaultRaftOptions)
  .filter(([name, value]) => typeof value === "number" && name !== "clockDriftMaxPpm")
  .map(([name]) => name);

test.each(amounts)("%s must be a whole number, and the error names it", (name) => {
  for (const value of [-1, 100_000.5, Number.NaN, Number.POSITIVE_INFINITY]) {
    expect(() => startWith(name, value)).toThrow(`${name} is ${value}`);
  }
});

test.each([
  { name: "replication", valid: "pull", invalid: "poll" },
  { name: "appendEntriesMax", valid: 1, invalid: 0 },
  { name: "batchIntervalUs", valid: 0, invalid: -1 },
  { name: "electionTimeoutMaxUs", valid: 300_001, invalid: 300_000 },
  { name: "electionTimeoutMinUs", valid: 100_000, invalid: 99_999 },
  { name: "clockDriftMaxPpm", valid: 0, invalid: -1 },
  { name: "clockDriftMaxPpm", valid: 999_999, invalid: 1_000_000 },
])("$name may be $valid, but not $invalid", ({ name, valid, invalid }) => {
  expect(() => startWith(name, valid)).not.toThrow();
  expect(() => startWith(name, invalid)).toThrow(
    expect.objectContaining({ name: "RangeError", cause: expect.stringContaining(name) }),
  );
});
