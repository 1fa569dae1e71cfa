import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { temporaryFolder } from "../../test/folders.fixture.ts";
import { chooseBench } from "./named-files.ts";
import { UserError } from "./shell.ts";

describe("what --bench names", () => {
  test.each([
    [undefined, { kind: "simulated", bench: null }],
    ["two-switches", { kind: "simulated", bench: "two-switches" }],
    ["./benches/mine.yaml", { kind: "simulated", bench: "./benches/mine.yaml" }],
    ["local", { kind: "local", bench: null }],
    ["netns", { kind: "netns", bench: null }],
    ["netns:two-switches", { kind: "netns", bench: "two-switches" }],
    ["qemu:./mine.yaml", { kind: "qemu", bench: "./mine.yaml" }],
    ["local:./mine.yaml", { kind: "local", bench: "./mine.yaml" }],
    ["rack:bench.yaml", { kind: "rack", bench: "bench.yaml" }],
    ["C:\\benches\\mine.yaml", { kind: "simulated", bench: "C:\\benches\\mine.yaml" }],
  ])("given %s, then the kind and the bench are read", (given, choice) => {
    expect(chooseBench(given, temporaryFolder())).toEqual(choice);
  });

  test("given an unknown kind, then the error lists the kinds", () => {
    expect(() => chooseBench("netms:two-switches", temporaryFolder())).toThrow(UserError);
    expect(() => chooseBench("netms:two-switches", temporaryFolder())).toThrow(
      /local:BENCH, netns:BENCH, qemu:BENCH, rack:BENCH/,
    );
  });

  test("given a bench.yaml in the folder, then a rack uses it, and the other kinds keep their default", () => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, "bench.yaml"), "boards: 3\n");
    const benches = ["rack", "local", undefined].map((given) => chooseBench(given, folder).bench);
    expect(benches).toEqual(["bench.yaml", null, null]);
  });

  test("given a rack without its file, then the error asks for it", () => {
    expect(() => chooseBench("rack", temporaryFolder())).toThrow(/Which rack\?/);
  });
});
