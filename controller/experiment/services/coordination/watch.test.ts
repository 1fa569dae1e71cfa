import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Tree } from "../../../../device/machine/tree/index.ts";
import { Watched } from "../watched.fixture.ts";
import { type CoordinationEvent, stateAfter } from "./state.ts";
import { watchTree } from "./watch.ts";

const create = (path: string, data = "") => ({ op: "create", path, data });
const remove = (path: string) => ({ op: "delete", path, version: -1 });

test("given lost queries, changes between queries and leaders without a history, then the events arrive at the boards' tree", async () => {
  const paths = ["/a", "/a/b", "/a/b/c", "/d"];
  const act = fc.tuple(
    fc.constantFrom("create", "create", "setData", "delete", "restore", "lose"),
    fc.constantFrom(...paths),
  );
  await fc.assert(
    fc.property(fc.array(act, { minLength: 40 }), async (acts) => {
      const watched = new Watched<CoordinationEvent>();
      const left = [...acts];
      watched.step(create("/a", "before the start"));
      watched.network = ({ query }) => {
        const [op, path = ""] = left.shift() ?? [];
        if (op === "lose") return null;
        if (op === "restore") {
          const restored = new Tree();
          for (const item of watched.machines["tree"]?.snapshot() ?? []) restored.restore(item);
          watched.machines["tree"] = restored;
        } else if (op !== undefined) watched.step({ op, path, data: `${left.length}`, version: -1 });
        return query;
      };
      watched.start(watchTree);
      while (left.length > 0) await watched.pass();
      await watched.pass();
      const [shown, tree] = [stateAfter(watched.events), watched.machines["tree"] as Tree];
      for (const path of paths) expect(shown.nodes.get(path)?.data).toBe(tree.nodes.get(path)?.data);
    }),
  );
});

test.each(["closed", "expired"])(
  "given a session that is %s, then the events show that before its node's deletion",
  async (type) => {
    const watched = new Watched<CoordinationEvent>();
    watched.start(watchTree);
    const session = watched.openSession();
    watched.step({ ...create("/a", "x".repeat(100)), session, kind: "ephemeral" });
    expect((await watched.pass()).at(-1)).toMatchObject({ path: "/a", node: { data: "x".repeat(60), owner: "c1" } });
    const { tree } = watched.machines;
    if (type === "closed") watched.step({ op: "close", session });
    else tree?.upkeep?.apply({ expire: [session], remove: [] }, watched.nextEntry());
    expect(await watched.pass()).toMatchObject([
      { session, change: { type } },
      { index: 3, path: "/a", node: null },
    ]);
    // Other clients' watches show only nodes.
    expect(JSON.stringify(tree?.query({ op: "changes", path: "/", after: 0 }))).not.toContain(type);
  },
);

test("given a node that needs a password, then the other nodes are shown", async () => {
  const watched = new Watched<CoordinationEvent>();
  watched.step({ ...create("/a"), acl: [[31, "digest", "alice:x"]] });
  watched.step({ ...create("/b"), data: { base64: "//8=" }, session: watched.openSession(), kind: "ephemeral" });
  watched.start(watchTree);
  expect(await watched.pass()).toMatchObject([{ path: "/b", node: { data: "(2 bytes)", owner: expect.any(String) } }]);
});

test("given too many nodes, then the tree is lost until it has shrunk", async () => {
  const watched = new Watched<CoordinationEvent>();
  const paths = Array.from({ length: 10_001 }, (_, at) => `/${at}`);
  for (const path of paths) watched.step(create(path));
  watched.start(watchTree);
  expect(await watched.pass()).toMatchObject([{ kind: "treeLost" }]);
  for (const path of paths.slice(1)) watched.step(remove(path));
  expect(await watched.pass(31)).toMatchObject([{ path: "/0" }]);
  expect(stateAfter(watched.events).lost).toBeNull();
});

test("given more changes than may be recorded, then the record ends", async () => {
  const watched = new Watched<CoordinationEvent>();
  watched.start(watchTree, { lengthMax: 2_000 });
  for (let at = 0; at < 100; at += 1) {
    watched.step(create(`/${at}`));
    await watched.pass();
  }
  expect(watched.events.at(-1)?.kind).toBe("treeLost");
  expect(JSON.stringify(watched.events).length).toBeLessThan(3_000);
});
