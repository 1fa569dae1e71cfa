/** Tests the checker on long histories of adds with one wrong number. */

import { describe, expect, inject, it } from "vitest";
import { checkHistory } from "../check-events.ts";
import type { HistoryEvent } from "../history/history.ts";
import { isLinearizable } from "./brute-force.fixture.ts";

/** The numbers of adds in the histories. */
const lengths = inject("isThorough") ? [10_000, 100_000] : [1_000];

describe("one wrong number in a long history of adds", () => {
  const orders = ["one after the other", "all at once"] as const;
  const faults = ["counted twice", "answered too much"] as const;
  const cases = lengths.flatMap((count) =>
    orders.flatMap((order) => faults.map((fault) => [count, order, fault] as const)),
  );
  it.each(cases)(
    "given %i adds of ten clients, %s, when one of them %s, then a few operations show it",
    (count, order, fault) => {
      const { verdict, operations, diagram, checks } = checkHistory(adds(count, order, fault === "counted twice"));
      expect(verdict).toBe("invalid");
      expect(operations.length).toBeLessThanOrEqual(10);
      expect(isLinearizable(operations)).toBe(false);
      expect(diagram.length).toBeLessThan(1_000);
      for (const check of checks) expect(check.operations.length).toBeLessThanOrEqual(10);
    },
  );
});

/** @param counts Whether the add with the wrong result counted twice; otherwise only its answer is wrong. */
function adds(count: number, order: "one after the other" | "all at once", counts: boolean): HistoryEvent[] {
  const events: HistoryEvent[] = [];
  const call = (client: number) => ({ process: `c${client}`, op: "add", key: "n", value: 1 }) as const;
  let sum = 0;
  const invoke = (client: number): void => {
    events.push({ ...call(client), type: "invoke", atUs: events.length });
  };
  const complete = (client: number, isWrong: boolean): void => {
    sum += isWrong && counts ? 2 : 1;
    const result = isWrong && !counts ? sum + 1 : sum;
    events.push({ ...call(client), type: "ok", result, atUs: events.length });
  };
  const clients = Array.from({ length: 10 }, (_, client) => client);
  for (let round = 0; round < count / 10; round += 1) {
    const isWrong = (client: number): boolean => client === 6 && round === count / 20;
    if (order === "all at once") clients.forEach(invoke);
    for (const client of clients) {
      if (order === "one after the other") invoke(client);
      complete(client, isWrong(client));
    }
  }
  return events;
}
