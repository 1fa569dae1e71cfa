import { expect, test } from "vitest";
import { SeenLog } from "./seen-log.ts";

/** An observer that has seen the first entry of term 1, and no later one. */
function observe() {
  const seen: string[] = [];
  const log = new SeenLog({
    applied(_, index) {
      seen.push(`applied ${index}`);
      return true;
    },
    lost: (index) => seen.push(`lost ${index}`),
  });
  let nowUs = 0;
  const receive = (fields) => log.add({ from: "a", to: "b", ...fields }, nowUs);
  const append = (prevTerm, entry) =>
    receive({ type: "append", term: entry.term, prevIndex: entry.index - 1, prevTerm, entries: [entry], commit: 0 });
  function idle({ term, commit }) {
    for (const endUs = nowUs + 5_000_000; nowUs < endUs; nowUs += 50_000) receive({ type: "heartbeat", term, commit });
  }
  append(0, { kind: "empty", index: 1, term: 1 });
  idle({ term: 1, commit: 1 });
  return { seen, append, idle };
}

test("given an idle cluster whose election was missed, then its later commands are applied", () => {
  const { seen, append, idle } = observe();
  idle({ term: 2, commit: 2 });
  append(2, { kind: "command", index: 3, term: 2, data: "" });
  idle({ term: 2, commit: 3 });
  expect(seen).toEqual(["applied 3"]);
});

test("given a missed command, then the log is lost although no further entry follows", () => {
  const { seen, idle } = observe();
  idle({ term: 1, commit: 2 });
  expect(seen).toEqual(["lost 2"]);
});

test("given a missed command before an election, then the log is lost once the new leader commits", () => {
  const { seen, append, idle } = observe();
  idle({ term: 2, commit: 2 });
  append(1, { kind: "empty", index: 3, term: 2 });
  idle({ term: 2, commit: 3 });
  expect(seen).toEqual(["lost 2"]);
});
