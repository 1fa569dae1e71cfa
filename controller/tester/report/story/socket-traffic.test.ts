import { expect, test } from "vitest";
import { isOfSocket } from "../../world/sockets/payload.ts";
import { trafficDuring } from "./socket-traffic.ts";

const flight = (atUs, by = "n1", dest = "n2", lost = null) => ({ atUs, by, message: { dest }, lost });
const exchange = { node: "n1", fromUs: 100, toUs: 200 };

test("a call is explained by what its node sent and got meanwhile, or just afterwards, each once", () => {
  const near = [flight(100), flight(150, "n3", "n1"), flight(1_200)];
  const all = [flight(99), flight(120, "n2", "n3"), ...near, flight(100_000)];
  expect(trafficDuring([exchange, exchange], all)).toEqual(near);
});

test("of too many messages, the lost ones and those of the last call stay", () => {
  const exchanges = Array.from({ length: 10 }, (_, at) => ({ node: "n1", fromUs: at * 1e6, toUs: at * 1e6 + 99 }));
  const busy = exchanges.flatMap(({ fromUs }) => Array.from({ length: 20 }, (_, at) => flight(fromUs + at)));
  const lost = flight(50, "n1", "n2", "cut");
  const shown = trafficDuring(exchanges, [...busy, lost]);
  expect(shown).toHaveLength(24);
  expect(shown).toEqual(expect.arrayContaining([lost, flight(9e6)]));
});

test("a failed connect is of a socket, although it has no bytes", () => {
  expect([{ checksum: "" }, {}].map(isOfSocket)).toEqual([true, false]);
});
