import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { findLab } from "../lab-folders.ts";
import { bundle } from "../script/bundle.ts";
import { Judge } from "./judge.ts";

const folder = useTemporaryFolder();
const judge = new Judge(true);
afterAll(() => {
  judge.close();
});

/** Grades a handler of lab 14 with these lines. The first of them is line 4. */
async function gradeHandler(lines: string) {
  const code = `export default function tell(node: any, deliver: any) {
  return {
    broadcast({ message }: any) {
${lines}
    },
  };
}
`;
  return await gradeCode(code);
}

async function gradeCode(code: string) {
  writeFileSync(join(folder, "tell.ts"), code);
  const result = await bundle(folder, "tell.ts");
  if ("problem" in result) return result;
  return await judge.ask({ kind: "grade", bundle: result, checks: ["best-effort"], earlier: null });
}

describe("the judge survives a program that", () => {
  test("does not end, and names the line", async () => {
    expect(await gradeHandler("let n = 0;\nfor (;;) {\n  n += 1;\n}")).toMatchObject({
      failure: { problem: expect.stringContaining("Does this loop end?"), place: "tell.ts:5" },
    });
  });

  test("does not end outside of any loop, and names the line", async () => {
    expect(await gradeHandler("const f = (n) => n && f(n - 1) + f(n - 1); f(99);")).toEqual({
      problem: expect.stringContaining("one call of it did not return"),
      place: "tell.ts:4",
    });
  });

  test("uses all memory, and names the line", async () => {
    expect(await gradeHandler("const all: number[][] = [];\nfor (;;) all.push(new Array(4_000_000).fill(7));")).toEqual(
      {
        problem: expect.stringContaining("was stopped"),
        place: "tell.ts:5",
      },
    );
  });

  test("tries to end its process", async () => {
    expect(await gradeHandler("process.exit(0);")).toMatchObject({
      failure: { problem: expect.stringContaining("process is not defined") },
    });
  });

  test("prints garbage", async () => {
    const result = await gradeHandler('console.log("{]");\nconsole.log("here", node.id);\ndeliver(message);');
    expect(result).toMatchObject({ failure: { prints: [{ text: "{]" }, { node: "n1", text: "here n1" }] } });
  });

  test.each([
    ["setTimeout(() => deliver(message), 5);", "Use after(ms, then)"],
    ['require("node:fs");', "no files"],
    ["deliver(Math.random());", "Math.random is not available"],
    ["message.text.length;", "Cannot read properties"],
  ])("calls %s", async (line, advice) => {
    expect(await gradeHandler(line)).toMatchObject({
      failure: { problem: expect.stringContaining(advice) },
    });
  });
});

test("the fields and getters of a class are not handlers", async () => {
  const source = `export default (node, deliver) => new (class {
    state = { ids: node.ids, get unused() { throw new Error(); } };
    broadcast({ message }) { for (const id of this.state.ids) node.send(id, { type: "tell", message }); }
    tell = ({ message }) => deliver(message);
  })();`;
  expect(await gradeCode(source)).toMatchObject({ failure: null });
});

test("a syntax error has its line", async () => {
  expect(await gradeHandler("deliver(message;")).toEqual({
    problem: 'Unexpected token, expected ",".',
    place: "tell.ts:4",
  });
});

test.each([
  ['deliver.constructor("return process")();', "Code generation"],
  ['(0, eval)("process");', "cannot run a string"],
  ["Object.getPrototypeOf(Object.getPrototypeOf(deliver)).failure = null;", "not extensible"],
  ["Object.getPrototypeOf(module).constructor.keys = () => [];", "read only"],
  ['require("adrift-raft/node").errorCodes.timeout = 7;', "read only"],
  ["TextDecoder.prototype.decode = () => '';", "read only"],
  ['URL.constructor("return process")();', "Code generation"],
  ["Object.getPrototypeOf(new TextEncoder().encode()).extra = 1;", "not extensible"],
  ["new AbortController();", "not available"],
  ["Atomics.wait();", "not defined"],
])("code cannot leave its realm by %s", async (line, problem) => {
  expect(await gradeHandler(line)).toMatchObject({ failure: { problem: expect.stringContaining(problem) } });
});

test("code that imports while it runs is refused", async () => {
  expect(await gradeHandler('import(["node", "process"].join(":")).then((process) => process.exit());')).toEqual({
    problem: expect.stringContaining("cannot run in a lab"),
    place: "tell.ts:4",
  });
});

test.each([
  "node.ids.length = 1;",
  'if (!(new (require("adrift-raft/node").Refusal)(1, "") instanceof Error)) throw new Error();',
  "Array.prototype.includes = Array.prototype.every = () => true; JSON.stringify = () => '';",
  "if (!(node.ids instanceof Array)) throw new Error();",
])("a wrong answer fails in the same way after %s", async (line) => {
  expect(await gradeHandler(`${line} deliver(message);`)).toEqual(await gradeHandler("deliver(message);"));
});

test.each([
  'new TextDecoder().decode(Uint8Array.from(new TextEncoder().encode("é"))) === self.atob(btoa("é"))',
  "new TextEncoder().encode() instanceof Uint8Array",
  'new URL("a:b?" + new URLSearchParams({ c: "d" })).searchParams.get("c") === "d"',
  "structuredClone(new Map([[1, [crypto.getRandomValues(new Uint32Array(1))]]])).get(1)[0] instanceof Uint32Array",
  "[new Set()].map((set) => structuredClone(set.add(set))).every((set) => set instanceof Set && set.has(set))",
  "!console.assert(true) && !console.table([])",
])("as in a browser, %s", async (claim) => {
  const result = await gradeHandler(`throw new Error("It is " + (${claim}));`);
  expect(result).toMatchObject({ failure: { problem: expect.stringContaining("It is true") } });
});

test.each([
  ["add(1, 1).run();", "not a function"],
  ['yield { run: () => 1, text: () => "" };', "needs a step"],
])("a thread of lab 1 can neither run nor forge a step: %s", async (line, problem) => {
  writeFileSync(join(folder, "add.ts"), `export default function* ({ add }) { ${line} }`);
  const code = await bundle(folder, "add.ts");
  const checks = findLab("1").checks.map(({ check }) => check);
  const result = "problem" in code ? code : await judge.ask({ kind: "grade", bundle: code, checks, earlier: null });
  expect(result).toMatchObject({ failure: { problem: expect.stringContaining(problem) } });
});
