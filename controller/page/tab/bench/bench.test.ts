import { describe, expect, test } from "vitest";
import { distance, overlap } from "../../cluster-view/geometry.ts";
import { place } from "../../cluster-view/places.ts";
import { wayOf } from "../../cluster-view/ways.ts";
import { groupsOf } from "../../cluster-view/wiring.ts";
import { Film } from "../../film/film.ts";
import { readOffered } from "../../site.ts";
import { parseAddress, usualAddress } from "../address.ts";
import { findRun } from "../found-run.ts";
import { filmed } from "../rules/failing-runs.fixture.ts";
import { ballotAt } from "./ballots.ts";
import { benchFlights } from "./bench-flights.ts";
import { clientPanel } from "./client-panel.ts";
import { filmWiring, messageOf } from "./film-view.ts";
import { raftPanel } from "./raft-panel.ts";
import { timerAt } from "./timer.ts";

const embedded = { ...readOffered(), mutants: [], contained: [] };
const filmOf = (address: string) => filmed(findRun(parseAddress(address, usualAddress), embedded).run, 3_000_000).film;
const sizes = [
  { width: 1_280, height: 340 },
  { width: 390, height: 440 },
];

function placeFilm(film, atUs, size) {
  const boards = film.bench.boards.map(({ name }) =>
    raftPanel(film, name, atUs, ["roles", "terms", "votes", "log", "values"]),
  );
  const clients = ["you", "c1", "c2"].map((name) => clientPanel(film, name, atUs));
  return place(filmWiring(film, atUs, [...boards, ...clients], true), size);
}

test.each(embedded.benches)("all machines of $name are in the picture, and none covers another", (bench) => {
  for (const { machines: nodes, cables, width, height } of sizes.map((size) => placeFilm(new Film(bench), 0, size))) {
    expect(nodes.filter((one) => nodes.some((other) => other !== one && overlap(one, other)))).toEqual([]);
    expect(
      nodes.filter((each) => 2 * Math.abs(each.x) + each.width > width || 2 * Math.abs(each.y) + each.height > height),
    ).toEqual([]);
    expect(cables.flatMap(({ curve }) => curve).filter(({ x, y }) => !Number.isFinite(x + y))).toEqual([]);
  }
});

describe.each(["raft=paper", "replication=push", "replication=pull"])("given a cut leader with %s", (kind) => {
  test.each([1, 2, 3, 4])("then the shortest timer predicts the candidate, whose tally wins: seed %i", (seed) => {
    const film = filmOf(`boards-5/quiet?seed=${seed}&${kind}&do=0.05:timeOut:pi-1,2:cut:pi-1`);
    const others = [1, 2, 3, 4];
    const firstOf = (wanted: string) =>
      others
        .flatMap((board) => film.summary.boards[board].map((span) => ({ ...span, board })))
        .filter(({ state, fromUs }) => state === wanted && fromUs > 2_000_000)
        .sort((one, other) => one.fromUs - other.fromUs)[0];
    const [shortest] = others
      .map((board) => ({ board, fromUs: 2_100_000 + timerAt(film, board, 2_100_000).leftUs }))
      .sort((one, other) => one.fromUs - other.fromUs);
    expect(firstOf("candidate")).toMatchObject(shortest);

    const { board, fromUs } = firstOf("leader");
    const { tally } = ballotAt(film, board, fromUs);
    expect(ballotAt(film, board, fromUs - 1).tally).toHaveLength(2);
    expect(tally.map((voter) => ballotAt(film, voter, fromUs).votedFor)).toEqual([[board], [board], [board]]);
    expect(ballotAt(film, board, fromUs + 10_000).tally).toEqual(tally);
    expect(ballotAt(film, 0, fromUs).tally).toBeNull();
  });
});

test.each([
  ["one way", "1>3 1>4 2>3 2>4", 0],
  ["between only two boards", "1>3 3>1", 0],
  ["between two sides", "1>3 1>4 2>3 2>4 3>1 4>1 3>2 4>2", 2],
])("given messages that are withheld %s (%s), then the cluster view has %i groups", (_, ways, groups) => {
  const film = new Film(embedded.benches.find(({ name }) => name === "boards-4"));
  const names = ways.replace(/\d/g, "pi-$&").split(" ");
  film.summary = { ...film.summary, outages: names.map((name) => ({ kind: "messages", name, fromUs: 0, toUs: null })) };
  expect(groupsOf(placeFilm(film, 1, sizes[0]))).toHaveLength(groups);
});

test.each([
  ["boards-5", "pi-1"],
  ["boards-5", "pi-4"],
  ["boards-5", "broker"],
  ["two-switches", "trunk"],
])("on %s, exactly the lost messages end at the cut of %s", (bench, cable) => {
  const film = filmOf(`${bench}/quiet?do=0.05:timeOut:pi-1,2:cut:${cable}`);
  const places = placeFilm(film, 2_100_000, sizes[0]);
  const { curve, loose } = places.cables.find(({ name }) => name === cable);
  const flights = benchFlights(film, 2_100_000, 2_600_000, { isWanted: () => true, isSlow: () => true, stretchUs: 0 });
  const ends = flights.map((flight) => wayOf(places, messageOf(film.bench, flight, 1)).points.at(-1));
  const fates = ends.map((end) =>
    [curve[0], loose[0]].some((point) => distance(point, end) < 15) ? "lost" : "arrived",
  );
  expect(fates).toEqual(flights.map(({ fate }) => fate));
  expect(fates).toContain("lost");
});
