import { expect, test } from "vitest";
import { simpleConfiguration } from "../../device/raft/index.ts";
import { ResignationChecks } from "./resignation-checks.ts";

/** When the check first blames the leader `a`, which gets no message. An election timeout is 100 µs. */
function blamedAtUs(votersAt: (clockUs: number) => readonly string[]): number | null {
  const checks = new ResignationChecks({ heartbeatUs: 10, electionTimeoutMaxUs: 100 });
  for (let clockUs = 0; clockUs < 2_000; clockUs += 10) {
    const raft = { id: "a", role: "leader", term: 1, configuration: simpleConfiguration(votersAt(clockUs)) };
    if (checks.roundSent(raft, clockUs) !== null) return clockUs;
  }
  return null;
}

test("given a silent member, then changes of other members do not excuse its leader", () => {
  expect(blamedAtUs(() => ["a", "b"])).toBe(300);
  expect(blamedAtUs((clockUs) => (clockUs % 50 === 0 ? ["a", "b"] : ["a", "b", "c"]))).toBe(300);
});

test("given a member that is removed and added again, then its silence counts from its return", () => {
  expect(blamedAtUs((clockUs) => (clockUs > 100 && clockUs <= 1_000 ? ["a"] : ["a", "b"]))).toBe(1_300);
});
