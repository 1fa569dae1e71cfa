import { expect, test } from "vitest";
import { type ServiceEvent, services } from "./services.ts";
import { Watched } from "./watched.fixture.ts";

test.each(services)(
  "given an idle cluster, then $name sends only stale queries, and none after the stop",
  async ({ watch }) => {
    const watched = new Watched<ServiceEvent>();
    const poller = watched.start(watch);
    expect(await watched.pass()).toEqual([]);
    watched.queries.length = 0;
    await watched.pass();
    expect(new Set(watched.queries.splice(0).map(({ mode }) => mode))).toEqual(new Set(["stale"]));
    poller.stop();
    await watched.pass();
    expect(watched.queries).toEqual([]);
  },
);
