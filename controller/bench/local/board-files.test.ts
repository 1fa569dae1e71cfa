import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { empty, flipBit } from "./board-files.ts";

let folder: string;
beforeEach(() => {
  folder = temporaryFolder();
});

describe("a flipped bit", () => {
  test("is a single one at a random place", () => {
    writeFileSync(join(folder, "a"), Buffer.from([0, 0]));
    writeFileSync(join(folder, "b"), Buffer.from([0xff, 0xff]));
    const draws = [3, 7];
    expect(flipBit(folder, () => draws.shift() ?? 0)).toEqual({ file: "b", offset: 1 });
    expect([...readFileSync(join(folder, "a")), ...readFileSync(join(folder, "b"))]).toEqual([0, 0, 0xff, 0x7f]);
  });

  test("given no stored data, then there is none", () => {
    writeFileSync(join(folder, "empty"), "");
    mkdirSync(join(folder, "folder"));
    expect(flipBit(folder)).toBeNull();
  });
});

test("a new disk is empty", () => {
  writeFileSync(join(folder, "log"), "entries");
  mkdirSync(join(folder, "snapshots"));
  empty(folder);
  expect(readdirSync(folder)).toEqual([]);
});
