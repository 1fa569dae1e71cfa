import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Json } from "../../json.ts";
import type { Step, TreeCommandResult } from "./command.ts";
import { emptyModel, type Model, stepModel } from "./model.fixture.ts";
import { zxidOf } from "./node.ts";
import { treeRules } from "./rules.ts";
import { Tree } from "./tree.ts";

/** A tree and helpers that apply entries to it. */
function bench(tree = new Tree(), firstIndex = 1) {
  let index = firstIndex - 1;
  /** The true time of each entry. The leader's wall clock shows `aheadMs` more. */
  const timesMs = new Map<number, number>();
  const leader = { aheadMs: 0 };
  const apply = (steps: readonly Step[], { client = "c", timeMs = 0 } = {}): TreeCommandResult => {
    index += 1;
    timesMs.set(index, timeMs);
    const result = tree.apply({ steps }, { index, timeMs: timeMs + leader.aheadMs, client });
    if (!result.ok) throw new Error(result.error);
    return result.value as TreeCommandResult;
  };
  return {
    tree,
    leader,
    apply,
    /** Executes one step and returns its result. */
    step: (step: Step, context = {}) => apply([step], context).results[0],
    open(client = "c"): number {
      const opened = apply([{ op: "open", timeoutMs: 4_000, password: "secret", identities: [] }], { client });
      return opened.zxid;
    },
    /** Lets the leader do what is due. `meanwhile` happens before its entry is applied. */
    maintain(nowMs: number, expired: readonly number[] = [], meanwhile = () => {}): Json {
      const timeMs = nowMs + leader.aheadMs;
      const ageMs = (of: number) => nowMs - timesMs.get(of);
      const command = tree.upkeep.commandFor(expired, timeMs, { ...leader, ageMs });
      meanwhile();
      index += 1;
      timesMs.set(index, nowMs);
      if (command !== null) tree.upkeep.apply(command, { index, timeMs, client: "" });
      return command;
    },
  };
}

function restored(tree: Tree): Tree {
  const copy = new Tree();
  for (const item of tree.snapshot()) copy.restore(JSON.parse(JSON.stringify(item)));
  return copy;
}

const create = (path: string, more = {}): Step => ({ op: "create", path, data: null, ...more });

describe("given any commands", () => {
  test("then the tree gives the same results as a simple model, also after a snapshot", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.array(steps(), { minLength: 1, maxLength: 4 }), { maxLength: 40 }),
        fc.nat(40),
        (commands, at) => {
          let { tree, apply } = bench();
          let model: Model = emptyModel;
          for (const [position, command] of commands.entries()) {
            if (position === at) ({ tree, apply } = bench(restored(tree), position + 1));
            const { sessions } = model;
            const given = command.map((step) => withSession(step, sessions));
            const expected = given.map((step, place) => {
              const [next, result] = stepModel(model, step, zxidOf(position + 1, place));
              model = next;
              return result;
            });
            expect(apply(given).results).toEqual(expected);
          }
          expect(stateOf(tree)).toEqual(stateOfModel(model));
          expect([...restored(tree).snapshot()]).toEqual([...tree.snapshot()]);
        },
      ),
      { numRuns: 150 },
    );
  });

  /** Session numbers are chosen among the open ones; others are unknown. */
  function withSession(step: Step, sessions: readonly number[]): Step {
    if (step.op === "open" || step.session === undefined) return step;
    return { ...step, session: sessions[step.session] ?? 1 };
  }

  function steps(): fc.Arbitrary<Step> {
    const path = fc.constantFrom("/a", "/b", "/a/a", "/a/b", "/a/b/c", "/b/n-");
    const version = fc.constantFrom(-1, -1, 0, 1);
    const data = fc.constantFrom("", "text", null, { base64: "/w==" });
    const operation = fc.oneof(
      { weight: 4, arbitrary: fc.record({ op: fc.constant("create" as const), path, data }) },
      {
        weight: 2,
        arbitrary: fc.record({
          op: fc.constant("create" as const),
          path,
          data,
          sequential: fc.constant(true as const),
        }),
      },
      { weight: 2, arbitrary: fc.record({ op: fc.constant("delete" as const), path, version }) },
      { weight: 2, arbitrary: fc.record({ op: fc.constant("setData" as const), path, data, version }) },
      { weight: 1, arbitrary: fc.record({ op: fc.constant("check" as const), path, version }) },
    );
    const session = fc.nat(2);
    return fc.oneof(
      { weight: 8, arbitrary: operation },
      {
        weight: 3,
        arbitrary: fc.record({
          op: fc.constant("create" as const),
          path,
          data,
          kind: fc.constant("ephemeral" as const),
          session,
        }),
      },
      {
        weight: 3,
        arbitrary: fc.record({ op: fc.constant("multi" as const), operations: fc.array(operation, { maxLength: 4 }) }),
      },
      { weight: 2, arbitrary: fc.constant({ op: "open", timeoutMs: 1, password: "", identities: [] } as const) },
      { weight: 1, arbitrary: fc.record({ op: fc.constant("close" as const), session }) },
    );
  }

  function stateOf(tree: Tree): Json {
    const all: [string, Json][] = [];
    const visit = (path: string): void => {
      const node = tree.nodes.get(path);
      if (node === undefined) throw new Error(`${path} is a child, but no node.`);
      const owner = node.lifetime.kind === "ephemeral" ? node.lifetime.session : 0;
      all.push([path, { data: node.data, version: node.version, owner, created: node.childrenCreated }]);
      for (const name of tree.nodes.childrenOf(path)) visit(path === "/" ? `/${name}` : `${path}/${name}`);
    };
    visit("/");
    expect(all).toHaveLength(tree.nodes.size);
    return { nodes: Object.fromEntries(all), sessions: [...tree.sessions.keys()] };
  }

  function stateOfModel({ nodes, sessions }: Model): Json {
    const entries = Object.entries(nodes).map(([path, { everChildren, ...node }]) => {
      return [path, { ...node, created: everChildren.length }];
    });
    return { nodes: Object.fromEntries(entries), sessions };
  }
});

describe("sessions", () => {
  test("given a session that another client has taken over, then the first one can no longer use it", () => {
    const { step, open } = bench();
    const session = open("one");
    const move = { op: "move", session, timeoutMs: 1, identities: [] } as const;
    expect(step({ ...move, password: "wrong" }, { client: "two" })).toEqual({ error: -112 });
    expect(step({ ...move, password: "secret" }, { client: "two" })).toEqual({ session });
    expect(step(create("/a", { session }), { client: "one" })).toEqual({ error: -118 });
    expect(step(create("/a", { session }), { client: "two" })).toEqual({ path: "/a" });
  });

  test("given a session that expires, then its ephemeral nodes are deleted by one change", () => {
    const { tree, step, open, maintain } = bench();
    const session = open();
    for (const path of ["/a", "/b"]) step(create(path, { session, kind: "ephemeral" }));
    expect(maintain(0, [session])).toEqual({ expire: [session], remove: [] });
    expect(tree.latest.steps).toMatchObject([
      {
        changes: [
          { kind: "deleted", path: "/a" },
          { kind: "deleted", path: "/b" },
        ],
        sessionChange: { kind: "ended", session },
      },
    ]);
    expect(tree.nodes.size).toBe(4);
    // The same entry again, as after a change of the leader, has no effect.
    tree.upkeep.apply({ expire: [session], remove: [] }, { index: 99, timeMs: 0, client: "" });
    expect(tree.latest.steps).toEqual([]);
  });

  test("given a parent with a lock-delay, when a session expires, then its node remains for that time, but not when it closes", () => {
    const { tree, step, open, maintain } = bench();
    step(create("/locks"));
    step({ op: "setLockDelay", path: "/locks", delayMs: 10_000 });
    const [expires, closes] = [open(), open()];
    step(create("/locks/a", { session: expires, kind: "ephemeral" }));
    step(create("/locks/b", { session: closes, kind: "ephemeral" }));
    step({ op: "close", session: closes });
    maintain(5_000, [expires]);
    expect([...tree.nodes.childrenOf("/locks")]).toEqual(["a"]);
    expect(step(create("/locks/a/x"), { timeMs: 5_000 })).toEqual({ error: -108 });
    expect(maintain(14_999)).toBeNull();
    expect(maintain(15_000)).toMatchObject({ expire: [], remove: ["/locks/a"] });
    expect(tree.nodes.childrenOf("/locks").size).toBe(0);
  });
});

describe("nodes that end by themselves", () => {
  test("given a container, then it is deleted after its last child, but not before it had one", () => {
    const { tree, step, maintain } = bench();
    step(create("/c", { kind: "container" }));
    expect(maintain(0)).toBeNull();
    step(create("/c/x"));
    expect(maintain(0)).toBeNull();
    step({ op: "delete", path: "/c/x", version: -1 });
    maintain(0);
    expect(tree.nodes.get("/c")).toBeUndefined();
  });

  test("given a node with a time to live, then it is deleted when it has not changed for so long", () => {
    const { tree, step, maintain } = bench();
    step(create("/t", { kind: "ttl", ttlMs: 1_000 }));
    step({ op: "setData", path: "/t", data: "x", version: -1 }, { timeMs: 500 });
    expect(maintain(1_500)).toBeNull();
    maintain(1_501);
    expect(tree.nodes.get("/t")).toBeUndefined();
  });

  test.each([-1e9, 1e9])("given a clock that jumps by %i ms, then a TTL and a lock-delay last their time", (byMs) => {
    const { tree, leader, step, open, maintain } = bench();
    leader.aheadMs = 2e9;
    step(create("/t", { kind: "ttl", ttlMs: 1_000 }));
    step({ op: "setLockDelay", path: "/", delayMs: 1_001 });
    const session = open();
    step(create("/lock", { session, kind: "ephemeral" }));
    maintain(0, [session]);
    leader.aheadMs += byMs;
    expect(maintain(1_000)).toBeNull();
    expect(tree.formatOf(maintain(1_001))).toBe(4);
    expect([tree.nodes.get("/t"), tree.nodes.get("/lock")]).toEqual([undefined, undefined]);
  });

  test("given a write that precedes the leader's entry, then the node stays, also if the clock jumps", () => {
    const { tree, leader, step, maintain } = bench();
    step(create("/t", { kind: "ttl", ttlMs: 1_000 }));
    leader.aheadMs = 1e9;
    maintain(2_000, [], () => {
      leader.aheadMs = 0;
      step({ op: "setData", path: "/t", data: "x", version: -1 }, { timeMs: 2_000 });
    });
    expect(tree.nodes.get("/t")).toMatchObject({ data: "x" });
  });

  test("given a stored entry of format 3, then a node ends by the entry's time, and not early", () => {
    const { tree, step } = bench();
    step(create("/t", { kind: "ttl", ttlMs: 1_000 }));
    const end = (index: number, timeMs: number) =>
      tree.upkeep.apply({ expire: [], remove: ["/t"] }, { index, timeMs, client: "" });
    end(2, 1_000);
    expect(tree.nodes.get("/t")).toBeDefined();
    end(3, 1_001);
    expect(tree.nodes.get("/t")).toBeUndefined();
  });
});

describe("rules", () => {
  test("given a tree that numbers by present children, then a name is used twice", () => {
    const rules = { ...treeRules, nextNumber: (_: unknown, present: number) => present };
    const { step } = bench(new Tree(rules));
    const next = () => step(create("/n-", { sequential: true }));
    const first = next();
    step({ op: "delete", path: first !== undefined && "path" in first ? (first.path ?? "") : "", version: -1 });
    expect(next()).toEqual(first);
  });

  test("given a tree that keeps half a multi, then an operation before the failed one takes effect", () => {
    const { tree, step } = bench(new Tree({ ...treeRules, undoesFailedMulti: () => false }));
    step({
      op: "multi",
      operations: [
        { op: "create", path: "/a", data: null },
        { op: "delete", path: "/b", version: -1 },
      ],
    });
    expect(tree.nodes.get("/a")).toBeDefined();
  });
});

test("given a node with large data, then its snapshot has items of at most 64 kB, and restores it", () => {
  const { tree, step } = bench();
  const data = "0123456789".repeat(20_000);
  step(create("/large", { data }));
  step(create("/binary", { data: { base64: "AAEC".repeat(50_000) } }));
  const items = [...tree.snapshot()];
  expect(Math.max(...items.map((item) => JSON.stringify(item).length))).toBeLessThan(65_536);
  expect(restored(tree).nodes.get("/large")?.data).toBe(data);
  expect(restored(tree).nodes.get("/binary")).toEqual(tree.nodes.get("/binary"));
});

test("given queries of our own clients, then they see nodes, holders and sessions", () => {
  const { tree, open, step } = bench();
  const session = open("c1");
  step(create("/lock", { session, kind: "ephemeral", data: "x" }), { client: "c1" });
  const czxid = tree.nodes.get("/lock")?.czxid ?? 0;
  const ask = (query: Json, client?: string) => tree.query(query, client);
  expect(ask({ op: "get", path: "/lock" })).toMatchObject({
    ok: true,
    value: { data: "x", session, czxid, children: 0 },
  });
  expect(ask({ op: "get", path: "/none" })).toEqual({ ok: true, value: null });
  expect(ask({ op: "list", path: "/" })).toEqual({ ok: true, value: ["lock", "zookeeper"] });
  expect(ask({ op: "isHolder", path: "/lock", czxid })).toEqual({ ok: true, value: true });
  expect(ask({ op: "isHolder", path: "/lock", czxid: czxid + 1 })).toEqual({ ok: true, value: false });
  expect(ask({ op: "active", sessions: [session, 7] }, "c1")).toEqual({ ok: true, value: [7] });
  expect(ask({ op: "active", sessions: [session] }, "c2")).toEqual({ ok: true, value: [session] });
  expect(ask({ op: "sing" })).toMatchObject({ ok: false });
});

test("given any JSON value, then it is refused as a command, or it is a valid one", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const tree = new Tree();
      expect(tree.apply(value as Json, { index: 1, timeMs: 0, client: "" }).ok).toBe(
        tree.check(value as Json) === null,
      );
    }),
  );
});
