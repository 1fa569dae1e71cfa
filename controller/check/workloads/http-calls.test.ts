import { expect, test } from "vitest";
import { httpRoutesOf } from "./http-calls.ts";

test("the narrowest route of a request lacks its query, and the segments with digits except a version", () => {
  expect(httpRoutesOf({ method: "POST", path: "/v2/carts/17/items?at=1" })[0]).toBe("POST /v2/carts/…/items");
});

test.each([
  ["/api/items/ab", "/api/items/cd", "/api/health"],
  ["/carts/ann/items", "/carts/bob/items", "/carts/ann/checkout"],
])("%s and %s share a route that %s lacks, although their ids have no digit", (...paths) => {
  const [one, other, unrelated] = paths.map((path) => httpRoutesOf({ method: "GET", path }));
  expect(one.filter((route) => other.includes(route) && !unrelated.includes(route))).not.toEqual([]);
});
