import { expect, test } from "vitest";
import { findHub } from "./hub.ts";

const nodes = ["n0", "n1", "n2"];

/** Each route is a sender and a receiver, such as "n0 n1". */
function hubOf(...routes: string[]) {
  const flights = routes
    .map((route) => route.split(" "))
    .map(([by, dest]) => ({ kind: "message", by, message: { dest }, lost: null }));
  return findHub(flights, nodes);
}

test("a primary is the hub, in whichever direction its messages go", () => {
  expect(hubOf("n1 n0", "n1 n2", "n2 n1", "n0 n1")).toBe("n1");
});

test("equal nodes have none, however many requests clients send to one", () => {
  expect(hubOf("n0 n1", "n1 n2", "n2 n0", "c1 n0", "c2 n0", "n0 c1")).toBeNull();
  expect(hubOf()).toBeNull();
});

test("a new leader replaces the old one", () => {
  const star = (hub: string, length: number) =>
    Array.from({ length }, () => nodes.filter((node) => node !== hub).map((node) => `${hub} ${node}`)).flat();
  expect(hubOf(...star("n0", 1_000), ...star("n2", 200))).toBe("n2");
});
