import { describe, expect, it } from "vitest";
import type { Json } from "../../json.ts";
import { ChangeHistory } from "./history.ts";
import { openAcl, zxidOf } from "./node.ts";
import { Tree } from "./tree.ts";

/** Applies each step as an entry of its own, beginning with the entry 1. */
function treeWith(...steps: readonly Json[]): Tree {
  const tree = new Tree();
  for (const [at, step] of steps.entries()) {
    tree.apply({ steps: [step] }, { index: at + 1, timeMs: 0, client: "c" });
  }
  return tree;
}

function changes(tree: Tree, path: string, after: number): Json {
  const answer = tree.query({ op: "changes", path, after });
  return answer.ok ? answer.value : answer.error;
}

const create = (path: string) => ({ op: "create", path, data: "" });

describe("the changes of a tree", () => {
  it("given nodes that need a password, then neither changes nor lists show their names", () => {
    const acl = [
      [31, "digest", "alice:x"],
      [4, "world", "anyone"],
    ];
    const tree = treeWith({ ...create("/a"), acl }, { ...create("/a/secret"), acl });
    expect(changes(tree, "/", 0)).toEqual({ zxid: zxidOf(2, 0), changes: [] });
    expect(tree.query({ op: "list", path: "/a" })).toMatchObject({ ok: false });
    expect(tree.query({ op: "list", path: "/a/secret" })).toEqual({ ok: true, value: [] });
  });

  it("given a client that has seen the second change, then it gets all later ones of its part of the tree", () => {
    const tree = treeWith(
      create("/a"),
      create("/ab"),
      create("/a/b"),
      { op: "setData", path: "/a/b", data: "x", version: -1 },
      { op: "setData", path: "/ab", data: "x", version: -1 },
      { op: "delete", path: "/a/b", version: -1 },
    );
    expect(changes(tree, "/a", zxidOf(2, 0))).toEqual({
      zxid: zxidOf(6, 0),
      changes: [
        { zxid: zxidOf(3, 0), kind: "created", path: "/a/b" },
        { zxid: zxidOf(4, 0), kind: "changed", path: "/a/b" },
        { zxid: zxidOf(6, 0), kind: "deleted", path: "/a/b" },
      ],
    });
    expect(changes(tree, "/", zxidOf(6, 0))).toEqual({ zxid: zxidOf(6, 0), changes: [] });
  });

  it("given a board that continues from a snapshot, then it answers only from there on", () => {
    const tree = treeWith(create("/a"), create("/b"));
    const restored = new Tree();
    for (const item of tree.snapshot()) restored.restore(item);
    expect(changes(restored, "/", zxidOf(1, 0))).toEqual({ oldest: zxidOf(2, 0) });
    expect(changes(restored, "/", zxidOf(2, 0))).toEqual({ zxid: zxidOf(2, 0), changes: [] });
  });

  it("given more changes than fit into an answer or into memory, then none is missing without notice", () => {
    const history = new ChangeHistory();
    const last = 70_000;
    for (let zxid = 1; zxid <= last; zxid += 1) {
      history.add(zxid, [
        { kind: "created", path: "/a", acl: openAcl, parentAcl: openAcl },
        { kind: "deleted", path: "/a", acl: openAcl, parentAcl: openAcl },
      ]);
    }
    const { oldest } = history.since(0, "/", last) as { oldest: number };
    let seen = oldest;
    while (seen < last) {
      const answer = history.since(seen, "/", last) as { zxid: number; changes: { zxid: number }[] };
      const expected = Array.from({ length: 2 * (answer.zxid - seen) }, (_, at) => seen + 1 + Math.floor(at / 2));
      expect(answer.changes.map(({ zxid }) => zxid)).toEqual(expected);
      seen = answer.zxid;
    }
    expect(last - oldest).toBeGreaterThan(10_000);
  });
});
