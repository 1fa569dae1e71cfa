import { expect, test } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { readyBench } from "../../base/ready.ts";
import { decideFounding } from "./card-record.ts";

test("given two commands that write cards at the same time, then neither card can get a vote again by accident", () => {
  const folder = temporaryFolder();
  const bench = parseBench(readyBench("three-boards")?.text ?? "", "bench.yaml");
  const decide = (board: string) => decideFounding(folder, bench, [board], null);
  const [first, second] = [decide("pi-1"), decide("pi-2")];
  first.note("pi-1", new Date(0));
  second.note("pi-2", new Date(0));
  expect(second.missing()).toEqual(["pi-3"]);
  for (const board of ["pi-1", "pi-2"]) expect(() => decide(board)).toThrow(`A card of ${board} was written before`);
});
