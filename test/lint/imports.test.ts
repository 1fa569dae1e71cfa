import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { decisiveFolders } from "../../controller/runs/campaign/shards.ts";
import { contains, folderOf, importProblem, layers, modules } from "../../scripts/lint/modules.ts";
import { temporaryFolder } from "../folders.fixture.ts";
import { checkHouseRules, writeCheckout } from "./checkout.fixture.ts";
import { sourceImports } from "./source-imports.fixture.ts";

test.each([
  ["device/raft/raft.ts", "device/raft/deeper/log.ts"],
  ["device/storage/log.ts", "device/json.ts"],
  ["device/storage/log.ts", "device/raft/types.ts"],
  ["device/raft/raft.test.ts", "device/board/board.ts"],
  ["sim/harness.ts", "sim/cluster/world.ts"],
  ["controller/experiment/session.ts", "controller/experiment/services/services.ts"],
  ["controller/check/check.ts", "controller/base/words.ts"],
  ["controller/check/check.test.ts", "controller/base/shell.fixture.ts"],
  ["controller/check/any.fixture.ts", "controller/cli/main.ts"],
  ["sim/any.test.ts", "test/parts.fixture.ts"],
])("%s may import %s", (file, target) => {
  expect(importProblem(file, target)).toBeNull();
});

test.each([
  ["device/storage/log.ts", "device/raft/log.ts", "device/storage may import only"],
  ["device/json.ts", "device/raft/types.ts", "device/* may import only"],
  ["device/board/board.test.ts", "sim/harness.ts", "device/board may import only"],
  ["hardware/bench.ts", "device/json.ts", "hardware may import only"],
  ["sim/any.test.ts", "device/board/board.ts", "sim may import only"],
  [
    "controller/experiment/services/services.ts",
    "controller/experiment/session.ts",
    "The layer controller/experiment/services may not",
  ],
  ["controller/bench/run.ts", "controller/bench/setup/any.ts", "The layer controller/bench may not"],
  ["controller/tester/world/traffic.ts", "controller/tester/run/run.ts", "The layer controller/tester/world may not"],
  ["controller/tester/run/run.ts", "controller/tester/test.ts", "The layer controller/tester/run may not"],
  ["controller/benchmark/speed.ts", "controller/experiment/model.ts", "controller/benchmark may import only"],
  ["controller/base/words.ts", "controller/check/check.ts", "controller/base may import only"],
  ["controller/cli/main.ts", "controller/base/shell.fixture.ts", "may not import tests"],
  ["sim/harness.ts", "test/groups.ts", "may not import tests"],
  ["device/raft-two/raft.ts", "device/json.ts", "Add it to scripts/lint/modules.ts"],
])("%s may not import %s", (file, target, reason) => {
  expect(importProblem(file, target)).toContain(reason);
});

test("every entry of the rules is used", () => {
  const unused = (rules, isUse) =>
    Object.entries(rules).flatMap(([folder, needs]) => {
      const own = sourceImports.filter(({ file }) => contains(folder, file) && folderOf(rules, file) === folder);
      const targets = [...new Set(own.map(({ target }) => target))];
      return needs.filter((need) => !targets.some((target) => isUse(need, target))).map((need) => `${folder}: ${need}`);
    });
  expect(unused(modules, contains)).toEqual([]);
  expect(unused(layers, (need, target) => folderOf(layers, target) === need)).toEqual([]);
});

test.each(Object.entries({ modules, layers }))("the %s have no cycle", (_, rules) => {
  for (const folder of Object.keys(rules)) {
    const needsOf = (each) => (rules[each] ?? []).map((need) => folderOf(rules, need));
    const reached = new Set(needsOf(folder));
    for (const each of reached) for (const need of needsOf(each)) reached.add(need);
    expect([...reached]).not.toContain(folder);
  }
});

test("the command fails with the line of each forbidden import, in any form", () => {
  const forbidden = [
    'import "../sim/a.ts";',
    'import type { A } from "../sim/a.ts";',
    'export * from "../sim/a.ts";',
    'export { a } from "../sim/a.ts";',
    'await import("../sim/a.ts");',
    'type B = import("../sim/a.ts").B;',
  ];
  const allowed = ['import "./b.ts";', 'import "zod";', '// import "../sim/a.ts";'];
  const { status, stderr } = lint({ "hardware/any.ts": [...forbidden, ...allowed].join("\n"), "hardware/b.ts": "" });
  expect(stderr.match(/^.* imports \S+/gm)).toEqual(
    forbidden.map((_, place) => `hardware/any.ts:${place + 1}: imports sim/a.ts.`),
  );
  expect(status).toBe(1);
});

test("the rules also cover CommonJS, with the types that it imports in comments", () => {
  const text = '/** @import { A } from "../../sim/a.ts" */\nrequire("../../sim/a.ts");\nrequire("./gone.cjs");';
  const { stderr } = lint({ "device/program/any.cjs": text });
  expect(stderr.match(/^.* imports \S+/gm)?.sort()).toEqual([
    "device/program/any.cjs:1: imports sim/a.ts.",
    "device/program/any.cjs:2: imports sim/a.ts.",
    "device/program/any.cjs:3: imports device/program/gone.cjs.",
  ]);
});

test("the command fails if a test imports a file or a name that does not exist", () => {
  const { status, stderr } = lint({
    "sim/a.ts": "export type A = 1; export const [b] = [1]; const hidden = 1; export { hidden as c };",
    "test/any.test.ts": 'import { type A, b, c as d, hidden } from "../sim/a.ts";\nimport "./gone.ts";',
  });
  expect(stderr.match(/^test.*/gm)).toEqual([
    "test/any.test.ts:1: imports sim/a.ts. It does not export hidden.",
    "test/any.test.ts:2: imports test/gone.ts. That file does not exist.",
  ]);
  expect(status).toBe(1);
});

test("the shards of a campaign compare the code of all modules that a campaign may import", () => {
  const folders = readdirSync("controller").map((name) => `controller/${name}`);
  const imported = folders.filter(
    (folder) => importProblem("controller/experiment/fuzz/hunt.ts", `${folder}/any.ts`) === null,
  );
  expect(imported).toContain("controller/check");
  expect(decisiveFolders).toEqual(expect.arrayContaining(imported));
});

/** Runs the command in a checkout with these files. */
function lint(files: Record<string, string>) {
  const folder = temporaryFolder();
  writeCheckout(folder, Object.entries(files));
  return checkHouseRules(folder);
}
