import { expect, inject, test } from "vitest";
import type { Film } from "../../film/film.ts";
import { boardAt } from "../bench/board-state.ts";
import { filmedBuiltIn } from "./services.fixture.ts";

/** The labels of the board whose cable is cut first, as they follow each other. */
function labelsOfCutBoard(film: Film): readonly string[] {
  const board = film.placeOf(film.summary.outages[0]?.name ?? null);
  const { fromUs = 0 } = film.summary.outages[0] ?? {};
  const labels: string[] = [];
  for (let atUs = fromUs - 1; atUs < film.summary.endUs; atUs += 20_000) labels.push(boardAt(film, board, atUs).words);
  return labels.filter((label, at) => label !== labels[at - 1]);
}

const quiet = (text: string) => text.replace(/PerSecond: \d\d+/, "PerSecond: 10");
const raftWords = /asks|follows|believes|^leads$|waits for/;

test.each([
  ["log-acks-one", ["partition leader", "former leader", "out of sync", "in-sync replica"]],
  ["cache-best-effort", ["cache leader", "former leader", "cache replica"]],
  ["lock-holder-cut", [expect.stringMatching(/^c\d has the lock$/), "is cut off"]],
])("in %s, boards are labelled with the service's roles", (name, first) => {
  const film = filmedBuiltIn(name, 12, quiet);
  expect(labelsOfCutBoard(film).slice(0, first.length)).toEqual(first);
  const { boardRoles = [], outages } = film.summary;
  expect(boardRoles.filter(({ words }) => raftWords.test(words) || words.length > 16)).toEqual([]);
  const { name: cut = null, toUs = 0 } = outages[0] ?? {};
  expect(boardAt(film, film.placeOf(cut), (toUs ?? film.summary.endUs) - 1).inRaft).toBe("asks in vain");
});

test("given a run without a service, then boards are labelled with Raft's roles", () => {
  expect(labelsOfCutBoard(filmedBuiltIn("cut-leader", 7)).slice(0, 2)).toEqual(["leads", "believes it leads"]);
});

const losing = inject("isThorough") ? ["log-acks-one", "cache-best-effort"] : ["log-acks-one"];

test.each(losing)("in %s, the setting allows each loss, at every moment", (name) => {
  for (const seconds of [7, 12]) {
    const film = filmedBuiltIn(name, seconds, quiet);
    expect([film.lostAt(film.summary.endUs) > 0, film.summary.unexcusedUs]).toEqual([true, undefined]);
  }
});

test("given acks=all and boards that lose records, then no setting excuses that", () => {
  const film = filmedBuiltIn("log-acks-all", 8, quiet, "acknowledges-before-the-high-watermark");
  const lostUs = Object.values(film.summary.lost ?? {});
  expect(lostUs.length).toBeGreaterThan(0);
  expect(film.summary.unexcusedUs).toBeLessThanOrEqual(Math.min(...lostUs));
});
