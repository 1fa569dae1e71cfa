/** Long and hard histories, within counted limits. */

import { expect, test } from "vitest";
import { createRandom } from "../../../device/random.ts";
import { checkHistory } from "../check-events.ts";
import { hopeless } from "../hard-history.fixture.ts";
import { drawn } from "../histories.fixture.ts";
import { randomHistory } from "../random-history.fixture.ts";
import { small } from "./small.fixture.ts";

const register = { ...small, operations: 3_000, values: 5, mix: { read: 1, write: 1, cas: 1 } };
const limits = { configurationsMax: 100_000 };
/** Each read has a source, so only a search finds this. */
const twoSwaps =
  "a: |write 7|; b:          |cas 7 8 = true|; c:          |cas 7 8 = true|; d:                          |read 8|";

test.each([
  { clients: 5, indefinitePercent: 2 },
  { clients: 10, indefinitePercent: 10 },
  { clients: 30, indefinitePercent: 0 },
])("given a register of five values with %j, then it is valid, and invalid with a late contradiction", (options) => {
  const events = randomHistory(createRandom(1), { ...register, ...options });
  expect(checkHistory(events, { limits }).verdict).toBe("valid");
  const { key, atUs } = events.at(-1);
  const late = drawn(twoSwaps).map((event) => ({ ...event, key, atUs }));
  const { verdict, operations } = checkHistory([...events, ...late], { limits });
  expect([verdict, operations.map(({ process }) => process)]).toEqual(["invalid", ["a", "b", "c"]]);
});

test("given many lost adds, and then concurrent ones whose sums contain most of them, then a short search finds the order", () => {
  const lost = Array.from({ length: 36 }, (_, at) => `lost${at}: |add ${1 + (at % 9)}?`);
  // The first in order completes last.
  const chain = Array.from({ length: 12 }, (_, at) => `c${at}: |${`add 5 = ${105 + 5 * at}`.padEnd(40 - at)}|`);
  const { verdict } = checkHistory(drawn([...lost, ...chain].join(";")), { limits: { configurationsMax: 5_000 } });
  expect(verdict).toBe("valid");
});

test("given hard keys before a violation, then it is found after little work", () => {
  const { verdict, statistics } = checkHistory([...hopeless("p"), ...hopeless("q"), ...drawn(twoSwaps)]);
  expect(verdict).toBe("invalid");
  expect(statistics.configurationsExplored).toBeLessThan(3_000);
});

test("given hard keys, then the verdict names them, how far they are checked, and the option for more time", () => {
  const events = [...hopeless("p"), ...hopeless("q"), ...drawn("a: |write 1||read 1|")];
  const seen = new Set();
  const nowMs = ({ keysDone, keys }) => seen.add(`${keysDone} of ${keys}`).size;
  const { verdict, reason } = checkHistory(events, { limits: { configurationsMax: 4_000 }, nowMs });
  expect(verdict).toBe("unknown");
  expect(reason).toMatch(/^No verdict on 2 of 3 keys.* "p": the first 1 of 2 answers.* "q": .*--time-limit 600/);
  expect(seen).toContain("1 of 3");
});
