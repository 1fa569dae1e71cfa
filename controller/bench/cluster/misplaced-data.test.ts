import { expect, test } from "vitest";
import { dataProblems } from "./misplaced-data.ts";

const row = (board: string, status = {}, presence = "online") => ({ board, presence, status });
const blamed = (...rows) => dataProblems(rows).map(({ board }) => board);

test("given one board of another cluster, then only that one is named, whichever side has noticed it", () => {
  expect(blamed(row("pi-1", { strangers: ["pi-2", "pi-3"] }), row("pi-2"), row("pi-3"))).toEqual(["pi-1"]);
  const strangers = ["pi-1"];
  expect(blamed(row("pi-1"), row("pi-2", { strangers }), row("pi-3", { strangers }))).toEqual(["pi-1"]);
});

test("given as many running boards of each cluster, then both sides are named", () => {
  const strangers = ["pi-1"];
  expect(blamed(row("pi-1"), row("pi-2", { strangers }), row("pi-3", { strangers }, "offline"))).toEqual([
    "pi-1",
    "pi-2",
  ]);
});

test("given a board that reports a copy of itself, then both places are named", () => {
  expect(dataProblems([row("pi-1", { copies: ["process 7", "process 9"] }), row("pi-2")])).toMatchObject([
    { board: "pi-1", what: expect.stringMatching(/process 7 takes part, and process 9 has stopped/) },
  ]);
});

test("given a survivor beside a new cluster, then the cure begins with a warning", () => {
  const survivor = row("pi-1", { strangers: ["pi-2", "pi-3"], lastIndex: 9 });
  const [problem] = dataProblems([survivor, row("pi-2", { lastIndex: 2 }), row("pi-3", { lastIndex: 2 })]);
  expect(problem.cure).toMatch(/^This board has the longer log, and may hold the only copy/);
});
