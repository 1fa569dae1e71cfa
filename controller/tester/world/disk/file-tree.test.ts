import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { createRandom } from "../../../../device/random.ts";
import { FileTree } from "./file-tree.ts";
import type { Operation } from "./operation.ts";

/** Reads a line such as "write a/b 0 text". */
function operationOf(line: string): Operation {
  const [kind, first = "", second = "", text = ""] = line.split(" ");
  const pathOf = (name: string) => name.split("/").filter((part) => part !== ".");
  if (kind === "fdatasync") return { kind: "flush", path: pathOf(first), isDataOnly: true };
  if (kind === "rename" || kind === "link") return { kind, source: pathOf(first), path: pathOf(second) };
  return { kind, path: pathOf(first), length: Number(second), position: Number(second), bytes: Buffer.from(text) };
}

function treeAfter(lines: readonly string[]): FileTree {
  const tree = new FileTree();
  for (const line of lines) if (!tree.apply(operationOf(line))) throw new Error(`"${line}" is impossible.`);
  return tree;
}

/** All files as "name=content", with a dot for each zero. */
function contentOf(tree: FileTree): string {
  const files = [...tree.entries()].flatMap(([path, inode]) =>
    inode.kind === "file" ? `${path.join("/")}=${Buffer.from(inode.bytes).toString().replaceAll("\0", ".")}` : [],
  );
  return files.sort().join(" ");
}

/** Everything that power cuts leave after these operations. */
function outcomes(...lines: readonly string[]): readonly string[] {
  const seen = new Set<string>();
  for (let seed = 0; seed < 300; seed += 1) {
    const tree = treeAfter(lines);
    tree.cutPower(createRandom(seed));
    seen.add(contentOf(tree));
  }
  return [...seen].sort();
}

const old = ["create a", "write a 0 old", "flush a"];
const temporary = [...old, "create t", "write t 0 new"];

describe("a power cut", () => {
  test("keeps a flushed file with its name and its directories, as ext4 does", () => {
    expect(outcomes("mkdir d", "create d/a", "write d/a 0 new", "flush d/a")).toEqual(["d/a=new"]);
  });

  test("loses an append, keeps it, or leaves zeros in its place", () => {
    expect(outcomes(...old, "write a 3 new")).toEqual(["a=old", "a=old...", "a=oldnew"]);
  });

  test("tears a write only between sectors, and keeps them in any order", () => {
    const ends = outcomes("create a", "truncate a 514", "flush a", "write a 510 wxyz").map((text) => text.slice(-4));
    expect(ends.sort()).toEqual(["....", "..yz", "wx..", "wxyz"]);
  });

  test("keeps the writes to one sector in order", () => {
    expect(outcomes(...old, "write a 0 X", "write a 1 Y")).toEqual(["a=XYd", "a=Xld", "a=old"]);
  });

  test("can keep a rename without the file's content", () => {
    expect(outcomes(...temporary, "rename t a")).toEqual(expect.arrayContaining(["a=", "a=...", "a=new", "a=old"]));
  });

  test("can undo the rename of a flushed file, until its directory or the file is flushed again", () => {
    const renamed = [...temporary, "flush t", "rename t a"];
    expect(outcomes(...renamed)).toEqual(["a=new", "a=old t=new"]);
    expect(outcomes(...renamed, "flush .")).toEqual(["a=new"]);
    expect(outcomes(...renamed, "flush a")).toEqual(["a=new"]);
  });

  test("can undo a rename after an fdatasync that needs no new size or block, but keeps the content", () => {
    const renamed = [...temporary, "fdatasync t", "rename t a"];
    expect(outcomes(...renamed, "fdatasync a")).toEqual(["a=new", "a=old t=new"]);
    expect(outcomes(...renamed, "write a 0 N", "fdatasync a")).toEqual(["a=New", "a=old t=New"]);
    expect(outcomes(...renamed, "write a 3 er", "fdatasync a")).toEqual(["a=newer"]);
  });

  test("keeps no content for a flush of the directory", () => {
    expect(outcomes("create a", "write a 0 new", "flush .")).toEqual(["a=", "a=...", "a=new"]);
  });

  test("can keep a removal without an earlier rename of another name", () => {
    expect(outcomes(...temporary, "flush t", "rename t b", "remove a")).toContain("t=new");
  });

  test("never lets a new file take a name that the old one has not left", () => {
    for (const outcome of outcomes(...old, "rename a b", "create a")) expect(outcome).toContain("=old");
  });

  test("never removes a directory before its file has moved out", () => {
    const moved = ["mkdir d", "create d/a", "write d/a 0 old", "flush d/a", "rename d/a a", "remove d"];
    expect(outcomes(...moved)).toEqual(["a=old", "d/a=old"]);
  });

  test("lets the names of a hard link share their content", () => {
    expect(outcomes(...old, "link a b", "flush .", "write b 0 new")).toEqual(["a=new b=new", "a=old b=old"]);
  });

  test("reports the fate of each unflushed operation, and leaves nothing for a second cut", () => {
    const fateOf = { "a=old": "lost", "a=old...": "torn", "a=oldnew": "kept" };
    for (let seed = 0; seed < 20; seed += 1) {
      const tree = treeAfter([...old, "write a 3 new"]);
      expect([...tree.cutPower(createRandom(seed)).values()]).toEqual([fateOf[contentOf(tree)]]);
      expect(tree.isDirty).toBe(false);
    }
  });
});

const name = fc.constantFrom("a", "b", "d", "d/a", "d/b");
const anyLine = fc.oneof(
  fc.tuple(fc.constantFrom("create", "mkdir", "remove", "flush"), name),
  fc.tuple(fc.constant("rename"), name, name),
  fc.tuple(fc.constantFrom("write", "truncate"), name, fc.nat(1_100), fc.stringMatching(/^[a-z]{1,9}$/)),
);

test("after any operations, a power cut changes nothing once everything is flushed", async () => {
  const property = fc.property(fc.array(anyLine, { maxLength: 30, size: "max" }), fc.nat(), (lines, seed) => {
    const tree = new FileTree();
    for (const words of lines) {
      // No system moves a directory into itself.
      if (!(words[0] === "rename" && String(words[2]).startsWith(`${words[1]}/`)))
        tree.apply(operationOf(words.join(" ")));
    }
    for (const [path] of [...tree.entries()]) tree.apply({ kind: "flush", path });
    const before = contentOf(tree);
    tree.cutPower(createRandom(seed));
    expect(contentOf(tree)).toBe(before);
  });
  await fc.assert(property);
});
