import { expect, test } from "vitest";
import { parseBench } from "../../../../hardware/bench.ts";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { builtInBench } from "../../../base/built-in.ts";
import { recordSshLogin } from "../../keys/ssh-logins.ts";
import { decideBootstrap } from "./card-record.ts";

test("given two commands that write cards at the same time, then neither card can get a vote again by accident", () => {
  const folder = temporaryFolder();
  const bench = parseBench(builtInBench("three-boards")?.text ?? "", "bench.yaml");
  const decide = (board: string) => decideBootstrap(folder, bench, [board], null);
  const [first, second] = [decide("pi-1"), decide("pi-2")];
  first.note("pi-1", new Date(0));
  second.note("pi-2", new Date(0));
  expect(second.missing()).toEqual(["pi-3"]);
  for (const board of ["pi-1", "pi-2"]) expect(() => decide(board)).toThrow(`A card of ${board} was written before`);
});

test("given the keys of earlier cards, but no record, then no card gets a vote without --found", () => {
  const folder = temporaryFolder();
  const bench = parseBench("boards: 3", "bench.yaml");
  recordSshLogin(folder, "pi-1", "pi");
  expect(() => decideBootstrap(folder, bench, ["pi-2"], null)).toThrow("--join");
  decideBootstrap(folder, bench, ["pi-2"], "join").note("pi-2", new Date(0));
  const next = decideBootstrap(folder, bench, ["pi-3"], null);
  expect([next.bootstraps("pi-3"), next.missing()]).toEqual([false, []]);
  expect(decideBootstrap(folder, bench, ["pi-3"], "found").bootstraps("pi-3")).toBe(true);
});
