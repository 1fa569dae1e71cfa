import { expect, test } from "vitest";
import { createRandom, type Random } from "../../../device/random.ts";
import { judge } from "../check.ts";
import { describe, lastAnswerOf } from "../explain.ts";
import { drawn } from "../histories.fixture.ts";
import type { HistoryEvent } from "../history/history.ts";
import { historyOf } from "../history/operations.ts";
import { isLinearizable } from "../linearizability/brute-force.fixture.ts";
import { small, smallOptions } from "../linearizability/small.fixture.ts";
import { randomHistory } from "../random-history.fixture.ts";
import { wrongAnswerOf } from "./wrong-answer.ts";

/** One answer is negated, or gets the result of another. */
function planted(events: readonly HistoryEvent[], random: Random): readonly HistoryEvent[] {
  const answers = events.filter(({ type, result }) => type === "ok" && result !== undefined);
  if (answers.length === 0) return events;
  const answer = random.pick(answers);
  const other = random.pick(answers.filter(({ op }) => op === answer.op));
  const result = typeof answer.result === "boolean" ? !answer.result : other.result;
  return events.with(events.indexOf(answer), { ...answer, result });
}

/** Whether brute force finds an order for the first events, without the operations that ever fail. */
function hasOrder(events: readonly HistoryEvent[], count: number): boolean {
  const failed = historyOf(events).operations.flatMap((each) => (each.outcome === "fail" ? each.invokeLine : []));
  return [...historyOf(events.slice(0, count)).byKey.values()].every((operations) =>
    isLinearizable(operations.filter(({ invokeLine }) => !failed.includes(invokeLine))),
  );
}

test("a stale read is blamed, and not the right answer that contradicts it", () => {
  const { operations } = judge(historyOf(drawn("a: |write 1| |write 2| |read 1| |read 2|")));
  expect(operations.map(describe)).toEqual(["write x 1", "write x 2", "read x → 1"]);
});

test.each([1, 3])("with %i planted answers, the marked one ends the shortest beginning that has no order", (count) => {
  let invalid = 0;
  for (let seed = 1; seed <= 600; seed += 1) {
    const random = createRandom(seed);
    const keys = random.between(1, 4);
    let events: readonly HistoryEvent[] = randomHistory(random, {
      ...smallOptions(random),
      keys,
      operations: 4 + 4 * keys,
    });
    for (let left = count; left > 0; left -= 1) events = planted(events, random);
    if (hasOrder(events, events.length)) continue;
    invalid += 1;
    const history = historyOf(events);
    const verdict = judge(history);
    const line = 1 + events.findIndex((_, at) => !hasOrder(events, at + 1));
    expect(wrongAnswerOf(history, verdict)?.wrong.completeLine, `seed ${seed}`).toBe(line);
    expect(isLinearizable(verdict.operations), `seed ${seed}`).toBe(false);
  }
  expect(invalid).toBeGreaterThan(120);
});

test("in long histories, all answers before the marked one have an order, and the proof is short", () => {
  const options = {
    ...small,
    clients: 10,
    keys: 3,
    operations: 2_000,
    values: 5,
    failPercent: 0,
    indefinitePercent: 1,
  };
  let invalid = 0;
  for (let seed = 1; seed <= 20; seed += 1) {
    const random = createRandom(seed);
    const right = randomHistory(random, { ...options, mix: { read: 2, write: 1, cas: 2 } });
    const events = planted(planted(right, random), random);
    const { operations } = judge(historyOf(events));
    const line = lastAnswerOf(operations)?.completeLine;
    if (line == null) continue;
    invalid += 1;
    const verdicts = [line - 1, line].map((count) => judge(historyOf(events.slice(0, count))).verdict);
    expect(verdicts, `seed ${seed}`).toEqual(["valid", "invalid"]);
    expect(operations.length).toBeLessThan(20);
  }
  expect(invalid).toBeGreaterThan(5);
});
