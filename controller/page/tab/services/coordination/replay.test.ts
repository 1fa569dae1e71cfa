import { expect, test } from "vitest";
import type { CoordinationEvent } from "../../../../experiment/services/coordination/state.ts";
import { Replay } from "./replay.ts";

/** Each entry creates a node at the second of its index. */
const events = [1, 2, 3, 4].map((index): CoordinationEvent => {
  return { atUs: index * 1_000_000, kind: "tree", index, path: `/${index}`, node: { data: "", owner: null } };
});

test("when time continues, jumps back, or a board lags behind, then the tree is that of the moment", () => {
  const replay = new Replay();
  const pathsAt = (atSeconds: number, index?: number) => [
    ...replay.to(events, atSeconds * 1_000_000, index).nodes.keys(),
  ];
  expect(pathsAt(2)).toEqual(["/1", "/2"]);
  expect(pathsAt(4)).toEqual(["/1", "/2", "/3", "/4"]);
  expect(pathsAt(1)).toEqual(["/1"]);
  expect(pathsAt(4, 3)).toEqual(["/1", "/2", "/3"]);
  expect(pathsAt(4, 2)).toEqual(["/1", "/2"]);
});

test("when time jumps into a long run, then each session is the same as if it had passed", () => {
  const opened = { type: "opened", client: "c1", board: "pi-1", timeoutUs: 3_000_000, silentUs: 0 } as const;
  const reports = Array.from({ length: 1_000 }, (_, at): CoordinationEvent => {
    const type = at % 2 === 0 ? "reported" : "confirmed";
    return { atUs: at * 300_000, kind: "session", session: 1, change: at === 0 ? opened : { type, silentUs: 1_000 } };
  });
  const passing = new Replay();
  for (let atUs = 0; atUs < 200_000_000; atUs += 1_000_000) passing.to(reports, atUs);
  const [passed, jumped] = [passing, new Replay()].map((replay) => replay.to(reports, 200_000_000).sessions.get(1));
  expect(jumped?.activeUs).toBeGreaterThan(199_000_000);
  expect(jumped).toEqual(passed);
});
