import { expect, test } from "vitest";
import { usualSettings } from "../run/run.fixture.ts";
import { meshBench } from "./node-bench.ts";
import { drawSeries } from "./swarm.ts";

const second = 1_000_000;

function series(changes = {}, { fixed = [], warmUpUs = 0, firstSeed = 1 } = {}) {
  const settings = { ...usualSettings, bench: meshBench(3), hasAllFaults: true, ...changes };
  return drawSeries({ settings, fixed, warmUpUs, hub: "n1" }, firstSeed);
}

const drawsOf = (...given) => series(...given).map(({ draw }) => draw);
const restarts = (kind) => kind === "crash" || kind === "power-cut";
/** No disk is full in the simulator, which each run records. */
const kindsOf = ({ faults }) => faults.filter((kind) => kind !== "disk-full");

test.each([1, 2, 50, 4_321])("from seed %i, a series has every kind, but each run only a few", (firstSeed) => {
  const kinds = drawsOf({}, { firstSeed }).map(kindsOf);
  expect(new Set(kinds.flat())).toEqual(
    new Set(["partition", "one-way", "noise", "crash", "pause", "power-cut", "clock-jump"]),
  );
  expect(Math.max(...kinds.map(({ length }) => length))).toBeLessThanOrEqual(3);
  expect(kinds).toContainEqual([]);
  expect(kinds.filter((some) => !some.some(restarts)).length).toBeGreaterThan(kinds.length / 2 - 1);
});

test("most runs are short, some outlast a lease, and their rates and clients differ", () => {
  const draws = drawsOf();
  const long = draws.filter(({ swarm }) => swarm.outlasts);
  expect(draws.filter(({ durationUs }) => durationUs > 10 * second)).toHaveLength(3);
  expect(long.map(({ faultIntervalUs }) => faultIntervalUs)).toEqual([20 * second, 20 * second]);
  expect(new Set(draws.map(({ requestsPerSecond }) => requestsPerSecond)).size).toBeGreaterThan(6);
  expect(new Set(draws.map(({ clientCount }) => clientCount)).size).toBeGreaterThan(2);
});

test("some runs restart only the hub, and one only another node", () => {
  const victims = drawsOf().flatMap(({ swarm }) => swarm.victim ?? []);
  expect(victims.filter((node) => node === "n1")).toHaveLength(4);
  expect(victims).toHaveLength(5);
});

test("a seed gives the same run in whichever series it is", () => {
  expect(series({}, { firstSeed: 9 }).slice(0, 3)).toEqual(series().slice(8, 11));
});

test("only the kinds that were named are drawn, also one without a profile", () => {
  const draws = drawsOf({ hasAllFaults: false, faults: ["pause", "clock-drift"] });
  expect(new Set(draws.flatMap(kindsOf))).toEqual(new Set(["pause", "clock-drift"]));
  expect(drawsOf({ hasAllFaults: false }).flatMap(kindsOf)).toEqual([]);
});

test("options that were given hold in every run", () => {
  const given = { requestsPerSecond: 7, clientCount: 2, faultIntervalUs: 5 * second };
  const fixed = ["requestsPerSecond", "clientCount", "faultIntervalUs"];
  for (const draw of drawsOf({ ...given, hasAllFaults: false, faults: ["crash"] }, { fixed })) {
    expect(draw).toMatchObject({ ...given, hasAllFaults: false, swarm: { rushes: false, outlasts: false } });
    expect(draw.durationUs).toBeGreaterThanOrEqual(20 * second);
  }
});

test("a high rate shortens the runs, and nodes that warm up slowly lengthen them", () => {
  const longestAt = (requestsPerSecond) =>
    Math.max(...drawsOf({ requestsPerSecond }, { fixed: ["requestsPerSecond"] }).map(({ durationUs }) => durationUs));
  expect([longestAt(100), longestAt(1_000)]).toEqual([90 * second, 12 * second]);
  const slow = drawsOf({}, { warmUpUs: 6 * second });
  expect(Math.min(...slow.map(({ durationUs }) => durationUs))).toBeGreaterThan(6 * second);
});
