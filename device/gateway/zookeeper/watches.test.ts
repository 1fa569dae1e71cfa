import { expect, test } from "vitest";
import { openAcl } from "../../machine/tree/index.ts";
import { Watches } from "./watches.ts";

test("given a client that watches ever new paths, when its watches have fired or were removed, then nothing of them is kept", () => {
  const watches = new Watches<string>();
  const events: string[] = [];
  watches.add("persistent", "/a", "alice");
  for (const type of ["data", "child"] as const) watches.add(type, "/a/1", "alice");
  watches.add("data", "/a/2", "alice");
  expect(watches.spread).toEqual({ watchers: 1, paths: 3 });
  const change = { kind: "deleted", path: "/a/1", acl: openAcl, parentAcl: openAcl } as const;
  watches.fire(change, (_, { type, path }) => events.push(`${type} ${path}`));
  expect(events).toEqual(["2 /a/1", "4 /a"]);
  watches.delete("data", "/a/2", "alice");
  expect(watches.spread).toEqual({ watchers: 1, paths: 1 });
  watches.forget("alice");
  expect([watches.spread, watches.size]).toEqual([{ watchers: 0, paths: 0 }, 0]);
});
