import { describe, expect, it } from "vitest";
import { verdictOn } from "./histories.fixture.ts";

/** Events without a process, each as `type f value`. */
function unnamed(events: string): string {
  return events
    .split("; ")
    .map((event) => event.replace(/(\w+) (\w+) (.*)/, "{:type :$1, :f :$2, :value $3}"))
    .join("\n");
}

describe("events without a process", () => {
  it.each([
    ["valid", "invoke write 1; ok write 1; invoke read nil; ok read 1"],
    ["invalid", "invoke write 1; ok write 1; invoke read nil; ok read nil"],
    ["valid", "invoke write 1; invoke read nil; ok write 1; ok read nil"],
    ["invalid", "invoke write 1; invoke write 2; fail write 1; ok write 2; invoke read nil; ok read 1"],
    ["valid", "invoke write 1; invoke write 2; fail write 2; ok write 1; invoke read nil; ok read 1"],
    ["valid", "invoke write [1 5]; invoke read [1 nil]; invoke read [2 nil]; ok read [2 nil]; ok read [1 5]"],
    ["valid", "invoke write 1; info start nil; info write :timed-out; invoke read nil; ok read 1"],
    ["invalid", "ok txn [[:append :x 1]]; ok txn [[:r :x [1 2]]]"],
  ])("are %s if each completion fits one operation: %s", async (verdict, events) => {
    const judged = await verdictOn(unnamed(events));
    expect(judged.verdict).toBe(verdict);
    expect(judged.notes.join()).toContain("The events name no process");
  });

  it.each([
    ["invoke read nil; invoke read nil; ok read 1", /line 3: .* operation of line 1 or that of line 2; give each/],
    ["invoke write 1; invoke write 1; ok write 1", /line 3: "process" is missing/],
    ["invoke write 1; invoke write 2; info write :timed-out", /line 3: "process" is missing/],
    ["ok write 1", /line 1: there is no open operation that "ok" could complete/],
  ])("are refused otherwise: %s", async (events, message) => {
    await expect(verdictOn(unnamed(events))).rejects.toThrow(message);
  });
});
