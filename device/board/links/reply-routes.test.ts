import { expect, test } from "vitest";
import { ReplyRoutes } from "./reply-routes.ts";

test("given a client on two brokers, then each broker has its own route to it", () => {
  const routes = new ReplyRoutes();
  const first = routes.viaOf(0, "alice");
  expect(routes.viaOf(0, "alice")).toBe(first);
  expect(routes.viaOf(1, "alice")).not.toBe(first);
  expect(routes.get(first)).toEqual({ broker: 0, client: "alice" });
});

test("given more routes than the limit, then the least recently used is removed, and gets a new number when it is used again", () => {
  const routes = new ReplyRoutes();
  const [busy, first] = [routes.viaOf(0, "busy"), routes.viaOf(0, "c0")];
  for (let client = 1; client <= 12_000; client += 1) for (const name of ["busy", `c${client}`]) routes.viaOf(0, name);
  expect(routes.get(busy)?.client).toBe("busy");
  expect(routes.get(first)).toBeNull();
  const again = routes.viaOf(0, "c0");
  expect(again).not.toBe(first);
  expect(routes.get(again)).toEqual({ broker: 0, client: "c0" });
});
