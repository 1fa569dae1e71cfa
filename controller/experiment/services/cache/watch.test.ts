import { expect, test } from "vitest";
import { candidatesIn } from "../../../../device/gateway/redis/leader/election.ts";
import type { Tree } from "../../../../device/machine/tree/index.ts";
import type { CacheEvent } from "../../../../sim/services/cache/events.ts";
import { Watched } from "../watched.fixture.ts";
import { watchCache } from "./watch.ts";

test("given a leader from before the start, and a failover while no query is answered, then both leaders are found", async () => {
  const watched = new Watched<CacheEvent>();
  const create = (board: string) => ({
    op: "create",
    path: `/zookeeper/cache-leader-${board}-`,
    data: "",
    sequential: true,
  });
  // A node without a session is no candidate.
  watched.step(create("pi-5"));
  const sessions = ["pi-3", "pi-2", "pi-1"].map((board) => {
    const session = watched.openSession();
    watched.step({ ...create(board), session, kind: "ephemeral" });
    return session;
  });
  watched.start(watchCache);
  expect(await watched.pass()).toMatchObject([{ leader: { board: "pi-3" } }]);
  const { network } = watched;
  watched.network = () => null;
  for (const session of sessions.splice(0, 1)) watched.step({ op: "close", session });
  expect(await watched.pass()).toEqual([]);
  watched.network = network;
  const [elected] = candidatesIn(watched.machines["tree"] as Tree);
  expect(await watched.pass()).toMatchObject([{ leader: { board: "pi-2", token: elected?.token } }]);
  for (const session of sessions) watched.step({ op: "close", session });
  expect(await watched.pass()).toMatchObject([{ leader: null }]);
});
