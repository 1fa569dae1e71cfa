import { expect, test } from "vitest";
import type { OpenedRun } from "./film/opened.ts";
import { readSite, readSiteLazily } from "./site.ts";

test("a lazily read site has the files of the whole site, and no others", async () => {
  const opened = { kind: "simulated" } as OpenedRun;
  const site = await readSiteLazily(opened);
  expect(await site.get("nothing")).toBeUndefined();
  for (const [name, { content }] of await readSite(opened)) {
    expect((await site.get(name))?.content.length, name).toBe(content.length);
  }
});
