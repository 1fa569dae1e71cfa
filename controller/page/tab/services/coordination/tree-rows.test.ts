import { expect, test } from "vitest";
import { treeRows } from "./tree-rows.ts";

function rowsOf(nodes: Readonly<Record<string, string>>): readonly string[] {
  const shown = Object.entries(nodes).map(([path, data]) => [path, { data, owner: null }] as const);
  return treeRows(new Map(shown)).map(({ depth, name }) => " ".repeat(depth) + name);
}

test("given contenders for a lock, then they are sorted by their numbers, below their common parent", () => {
  expect(
    rowsOf({
      "/locks": "",
      "/locks/till": "",
      "/locks/till/1310720-9c3f12ab__lock__0000000012": "c1",
      "/locks/till/9961472-03b70a4e__lock__0000000003": "c2",
    }),
  ).toEqual(["/locks/till", " …0003", " …0012"]);
});

test("given a child of the reserved node, which no event creates, then both are shown", () => {
  expect(rowsOf({ "/zookeeper/item-0000000001": "" })).toEqual(["/zookeeper", " item-…0001"]);
});

test("given items of a queue, then their kind is shown with the number", () => {
  expect(rowsOf({ "/queue": "", "/queue/item-0000012345": "" })).toEqual(["/queue", " item-…12345"]);
});

test("given other nodes, then each follows its parent, and a node with data has a row of its own", () => {
  expect(rowsOf({ "/shop": "open", "/shop/price": "10", "/shop/price/old": "9", "/a": "", "/shop/b": "" })).toEqual([
    "/a",
    "/shop",
    " b",
    " price",
    "  old",
  ]);
});
