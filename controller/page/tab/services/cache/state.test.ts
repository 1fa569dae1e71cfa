import { expect, test } from "vitest";
import type { CacheEvent } from "../../../../../sim/services/cache/events.ts";
import { waitSentences } from "../answers.ts";
import { filmedReady } from "../services.fixture.ts";
import { cacheAt, lossSentences } from "./state.ts";

function reader(name: string) {
  const film = filmedReady(name, 9, (text) => text.replace("PerSecond: 250", "PerSecond: 50"));
  return (second: number) => {
    const cache = cacheAt(film, (film.serviceEvents["cache"] ?? []) as CacheEvent[], second * 1_000_000);
    return {
      leader: cache.leader,
      losses: lossSentences(cache),
      waits: waitSentences(film, second * 1_000_000, "add"),
    };
  };
}

test("given best effort and a leader that is cut off, then its answers lack copies, and are lost from the takeover on", () => {
  const at = reader("cache-best-effort");
  expect(at(3.9).losses).toEqual([]);
  expect(at(4.6).losses).toEqual([
    expect.stringMatching(`^${at(3.9).leader} has answered \\d increments that it cannot`),
  ]);
  expect(at(7).leader).not.toBe(at(3.9).leader);
  expect(at(7).losses).toEqual([expect.stringMatching(/^Lost: \d+ answered increments/)]);
});

test("given majority and the same cut, then a client waits, and nothing is lost", () => {
  const at = reader("cache-majority");
  expect(at(7)).toMatchObject({
    losses: [],
    waits: [expect.stringMatching(/^c\d has waited [23]\.\d\d s for an answer/)],
  });
});
