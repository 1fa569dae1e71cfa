import { expect, test } from "vitest";
import { loopGuard } from "../diagnosis/limits.ts";
import { createPlaceFinder } from "./places.ts";
import { translate } from "./translate.ts";

/** Runs a translated file, whose loops may turn `turnsMax` times. */
function run(source: string, turnsMax = 100): unknown {
  const bundle = translate("tell.ts", source);
  if ("problem" in bundle) return bundle;
  let turns = 0;
  const guard = (): void => {
    turns += 1;
    if (turns > turnsMax) throw new Error("endless");
  };
  const exports: { default?: unknown } = {};
  new Function("exports", loopGuard.name, bundle.code)(exports, guard);
  return exports.default;
}

test("types disappear, and every kind of loop still works", () => {
  const source = `
    import type { Node } from "adrift-raft/node";
    let sum: number = 0;
    outer: for (const row of [[1, 2], [3, 4]] as const) for (const each of row) { if (each === 3) continue outer; sum += each; }
    for (let i = 0; i < 3; i++) if (i > 0) sum += 10; else sum += 100;
    for (const name in { a: 1 }) sum += name.length * 1_000;
    while (sum < 2_000) sum += 1_000;
    do sum += 10_000; while (sum < 20_000);
    export default sum satisfies number;`;
  expect(run(source)).toBe(22_123);
});

test.each(["for (;;);", "while (true) {}", "do {} while (true);", "for (;;) for (const a of []) a;"])(
  "%s calls the guard",
  (loop) => expect(() => run(loop)).toThrow("endless"),
);

test.each([
  ["return twice(2)", 4, 1],
  ["return(twice)(2)", 4, 1],
  ["return\ntwice(2)", undefined, 0],
  ["return twice(0) ? twice(1) : twice(0) || twice(3)", 6, 2],
  ["return twice(1), (null ?? twice(2))", 4, 1],
  ["return [1].map((each) => twice(each))", [2], 2],
  ["return twice(1) + twice(2)", 6, 0],
])("%j keeps its value without tail calls", (body, value, tailCalls) => {
  const source = `const twice = (n: number) => 2 * n; export default (() => { ${body} })();`;
  const bundle = translate("tell.ts", source);
  expect(run(source)).toEqual(value);
  expect("code" in bundle && bundle.code.split("][0]").length - 1).toBe(tailCalls);
});

test("one statement can export several variables", () => {
  const source = `
    export const a = 1, b = new Map<number, number>([[a, 2]]),
      [c, d] = [3, 4];
    export let e: number, f = 6;
    e = 5;
    export default [a, b.get(a), c, d, e, f];`;
  expect(run(source)).toEqual([1, 2, 3, 4, 5, 6]);
});

test("import.meta is empty, and a string that names it stays", () => {
  expect(run('export default [import.meta.main, "import.meta"];')).toEqual([undefined, "import.meta"]);
});

test("break and continue work without semicolons", () => {
  const source = `
    let sum = 0
    rows: for (const row of [1, 2, 3, 4]) {
      if (row === 1) continue
      else if (row === 4) break rows
      while (true) break
      sum += row
    }
    export default sum`;
  expect(run(source)).toBe(5);
});

test("each line has its place, and so has a mistake", () => {
  const bundle = translate("tell.ts", "type A = {\n  b: 1;\n};\nexport default 1;\n");
  expect("map" in bundle && createPlaceFinder(bundle.map)(4, 3)).toBe("tell.ts:4");
  expect(translate("tell.ts", "deliver();\ndeliver(message;")).toEqual({
    problem: 'Unexpected token, expected ",".',
    place: "tell.ts:2",
  });
});
