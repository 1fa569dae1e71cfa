import { expect, it } from "vitest";
import type { FlightRecord } from "../../../../device/transport/envelope.ts";
import { countDrops, judgeLink } from "./links.ts";

/** The records of a link that is down from and to these seconds after the start. */
function outages(boot: number, ...spans: readonly (readonly [number, number])[]): readonly FlightRecord[] {
  return spans.flat().map((seconds, number) => ({
    number,
    boot,
    wallUs: 0,
    monotonicUs: seconds * 1e6,
    happening: { kind: "carrier", interface: "eth0", up: number % 2 === 1, withinUs: 50_000 },
  }));
}

function judged(records: readonly FlightRecord[], nowSeconds: number) {
  return judgeLink("pi-1", countDrops(records, { boot: 7, monotonicUs: nowSeconds * 1e6, wallUs: 0 }));
}

it("given a link that drops for two or three seconds every few minutes, then it flaps", () => {
  expect(judged(outages(7, [120.8, 122.9], [256, 259.1], [283.6, 286.7]), 300)).toMatchObject([
    { condition: "warning", what: expect.stringContaining("3 times"), advice: expect.stringContaining("EEE") },
  ]);
});

it.each([
  ["cuts of five seconds and their negotiation", outages(7, [100, 108], [115, 123], [130, 138]), 300],
  ["one drop", outages(7, [100, 103]), 300],
  ["negotiations at the start", outages(7, [0, 3], [4, 7]), 300],
  ["drops before a restart", outages(6, [100, 103], [200, 203]), 300],
  ["drops more than an hour ago", outages(7, [100, 103], [200, 203]), 4_000],
])("given %s, then the link does not flap", (_title, records, nowSeconds) => {
  expect(judged(records, nowSeconds)).toEqual([]);
});
