import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { MachineStalls } from "../experiment/analysis/machine-stalls.ts";
import { expectInTime, type JudgedRun, type MissedDeadline, validRun } from "./stalls.fixture.ts";

const { sentence } = new MachineStalls({ stalls: [{ fromUs: 0, toUs: 2e6, lostUs: 2e6 }], beganAtUs: 0 });
const valid: JudgedRun = { verdict: "valid", caveats: [], expectations: [], findings: [], history: { ok: 100 } };
const stalled: JudgedRun = { ...valid, caveats: [sentence] };
const undecided = (detail: string): JudgedRun => ({
  ...stalled,
  verdict: "unknown",
  expectations: [{ expects: "leader within 2s of fault", outcome: "undecided", detail }],
});
const excused = undecided("Not decided: this machine stalled or was overloaded.");
const validAfter = (first: JudgedRun) => vi.fn(async () => valid).mockResolvedValueOnce(first);

beforeEach(() => void vi.spyOn(process.stdout, "write").mockReturnValue(true));
afterEach(() => void vi.restoreAllMocks());

test("given a run with a deadline that a stall excuses, then it is repeated, and that is printed", async () => {
  expect(await validRun(validAfter(excused))).toBe(valid);
  expect(process.stdout.write).toHaveBeenCalledExactlyOnceWith(expect.stringMatching(/^REPEATED: .* for 2.00 s\.$/m));
});

test.each([
  ["is invalid despite a stall", { ...excused, verdict: "invalid" }],
  ["is unknown for another reason than its stall", undecided("Not decided: a fault did not happen.")],
  ["has few answers despite a stall", { ...stalled, history: { ok: 3 } }],
])("given a run that %s, then the test fails at once", async (_, first) => {
  await expect(validRun(validAfter(first))).rejects.toThrow();
});

test("given a run without its lesson, or stalls in every run, then the test fails", async () => {
  await expect(validRun(validAfter(valid), () => false)).rejects.toThrow("did not occur. No recorded stall");
  await expect(validRun(async () => excused)).rejects.toThrow("All 5 attempts stalled");
});

test("given an attempt that misses a deadline, then only a stall beyond its slack repeats it", async () => {
  const stallOnce = (slackMs: number) =>
    vi
      .fn(async (): Promise<MissedDeadline | null> => null)
      .mockImplementationOnce(() => {
        const laterMs = performance.now() + 600_000;
        vi.spyOn(performance, "now").mockReturnValue(laterMs);
        return Promise.resolve({ what: "The leader changed.", slackMs });
      });
  await expectInTime(stallOnce(500_000));
  await expect(expectInTime(stallOnce(700_000))).rejects.toThrow("The leader changed. No recorded stall");
});
