import { expect, test } from "vitest";
import { playedBuiltIn, readerOf } from "../services.fixture.ts";
import { cacheView } from "./view.ts";

const quiet = (text: string) => text.replace("PerSecond: 250", "PerSecond: 50");

test("given best effort and a leader that is cut off, then its answers lack copies, and are lost from the takeover on", () => {
  const { at } = readerOf(cacheView, playedBuiltIn("cache-best-effort", 9, quiet));
  expect(at(3.9)).not.toMatch(/open|lost/);
  expect(at(3.9).match(/count: \d+/g)).toHaveLength(5);
  expect(at(4.6)).toContain("cache leader | open");
  expect(at(4.6)).not.toContain("lost");
  for (const words of ["former leader | lost", "cache leader | final", /\d+ lost in all/]) expect(at(7)).toMatch(words);
});

test("given majority and the same cut, then a client waits, and nothing is lost", () => {
  const { at } = readerOf(cacheView, playedBuiltIn("cache-majority", 9, quiet));
  expect(at(7)).toMatch(/waits [23]\.\d\d s/);
  expect(at(7)).not.toMatch(/open|lost/);
});
