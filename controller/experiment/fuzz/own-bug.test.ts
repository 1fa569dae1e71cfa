import { afterEach, expect, test, vi } from "vitest";
import { rules } from "../../../device/raft/rules.ts";
import { runSeed } from "./seed-run.ts";

afterEach(() => void vi.restoreAllMocks());

/** The first bug suggested by the guide: `majorityOf` returns one less. */
test("given a rule broken in rules.ts itself, then the seeds named by the guide catch it", () => {
  const { majorityOf } = rules;
  vi.spyOn(rules, "majorityOf").mockImplementation((count) => majorityOf(count) - 1);
  const failures = [1, 2, 3, 4, 5].map((seed) => runSeed(seed).failure);
  expect(failures.filter((failure) => failure !== null)).not.toEqual([]);
});
