/** `adrift test --model`, from the model file to the stored run. */

import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, inject, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

const model = `export default { initial: 0, step: (sum, { amount = 0 }) => ({ state: sum + amount, output: sum + amount }) };\n`;
const generating = (expression: string) =>
  `export const generate = (random, { index, client, calls }) => (${expression});\n`;
const generate = generating('{ amount: random.between(1, 9), type: "add" }');
const finalReads = 'export const finalReads = () => [{ type: "sum" }];\n';
const durable = `export default (node) => ({
  add: ({ amount }) => (node.save(node.saved + amount), { value: node.saved }),
  sum: () => ({ value: node.saved }),
});`;
const forgetful = "let sum = 0;\nexport default () => ({ add: ({ amount }) => ({ value: (sum += amount) }) });";

const run = (line: string) => adrift(line.split(" "));

function runTest(modelText: string, program = durable, options = "--json") {
  writeFileSync(join(folder, "model.mjs"), modelText);
  writeFileSync(join(folder, "node.mjs"), program);
  return run(`test --model model.mjs --node-count 1 --concurrency 2 --time-limit 4 ${options} node.mjs`);
}

describe("given a correct service under all faults", () => {
  test("then it is valid, and repeats", async () => {
    const { out } = await runTest(model + generate + finalReads, durable, "--nemesis all --json");
    expect(JSON.parse(out)).toMatchObject({
      verdict: "valid",
      difference: null,
      runs: 2,
      evidence: { finalReads: { ok: 4 } },
    });
    expect(out).not.toContain("extra fields");
  });

  test("then neither replay nor check runs the model file that the run names", async () => {
    const mark = join(folder, "executed");
    writeFileSync(join(folder, "model.mjs"), `require("node:fs").writeFileSync(${JSON.stringify(mark)}, "");`);
    expect((await run("replay latest")).status).toBe(0);
    expect((await run("check runs/latest/history.jsonl")).err).toContain("Name its file with --model");
    expect(existsSync(mark)).toBe(false);
  });

  test("then a replay names a damaged file of requests", async () => {
    writeFileSync(join(folder, "runs/latest/requests.json"), '{ "requests": [7] }');
    expect((await run("replay latest")).err).toContain("requests.json is invalid");
  });
});

test("a service that forgets is invalid, also as an experiment and as a history, and replays without its model", async () => {
  const { status, out } = await runTest(model + generate, forgetful, "--nemesis crash");
  expect(status).toBe(1);
  expect(out).toMatch(/✗ +call \d+.* expected/);
  expect(readFileSync(join(folder, "runs/latest/report.html"), "utf8")).toMatch(/✗ +call \d+/);
  expect((await run("run runs/latest/faults.yaml")).status).toBe(1);
  expect((await run("check runs/latest/history.jsonl --model model.mjs")).status).toBe(1);
  rmSync(join(folder, "model.mjs"));
  expect((await run("replay latest")).status).toBe(0);
});

test.each([
  ["valid", 5_000],
  ["invalid", 500_000],
])("the final reads are %s if replicas lag by %i ms", async (verdict, lagMs) => {
  const counter = `export default { initial: 0, step: (state, { amount }) => amount ? { state: state + amount } : { state, output: state } };`;
  const lagging = `let value = 0;
export default ({ ids, send, after }) => ({
    add: ({ amount }) => (ids.forEach((to) => after(${lagMs}, () => send(to, { type: "copy", amount }))), {}),
    copy: ({ amount }) => void (value += amount),
    sum: () => ({ value }),
  });`;
  const { out } = await runTest(counter + generate + finalReads, lagging, "--node-count 2 --json");
  expect(JSON.parse(out).verdict).toBe(verdict);
});

test("a model that describes other answers gives no verdict, in the test or on its history", async () => {
  const noVerdict = { status: 2, out: expect.stringContaining("The model does not fit") };
  expect(await runTest(model.replace("output: sum + amount", "output: [sum]") + generate)).toMatchObject(noVerdict);
  expect(await run("check runs/latest/history.jsonl --model model.mjs")).toMatchObject(noVerdict);
});

test("a type of request that the program lacks is invalid", async () => {
  const { status, out } = await runTest(model + generating('{ type: "ad" }'));
  expect(status).toBe(1);
  expect(out).toContain("has no handler");
});

test.each([
  ["no default export", generate],
  ["cannot be loaded", `${model}export function generate( {`],
  ["export function generate", model],
  ["without async", `${model}export async function generate() {}`],
  ["A model is an object", `export default {};${generate}`],
  ["step returned undefined", `export default { initial: 0, step() {} };${generate}`],
  ["generate returned undefined", model + generating("undefined")],
  ["A request is an object with a type", model + generating('{ f: "add" }')],
  ["the protocol reserves", model + generating('{ type: "init" }')],
  ['NaN in "amount"', model + generating('{ type: "add", amount: [random * 5] }')],
  ["for the same arguments", model + generating('{ type: "add", id: crypto.randomUUID() }')],
  ["for the same arguments", `${model}let n = 0;${generating('{ type: "add", amount: n++ >> 4 }')}`],
  ["must not call process.exit", model + generating("process.exit(1)")],
  ["generate, with 6 ended calls, threw", model + generating('{ type: "add", amount: calls[5]?.no.field ?? 1 }')],
  ['Did you mean "finalReads"', `${model}${generate}export const finalRead = () => [];`],
  ['"invariant", which Adrift would ignore', `${model}${generate}export const invariant = () => false;`],
  ["Make that a field of the default export", `${model}${generate}export const partition = () => 1;`],
  ["Make that an export of its own", model.replace("initial", "finalReads: () => [], initial") + generate],
  ['Did you mean "initial"', model.replace("initial", "inital") + generate],
  ['Did you mean "mayWait"', `${model}${generate}export const maywait = () => true;`],
  ["export function mayWait", `${model}${generate}export const mayWait = ["add"];`],
  ["It must return true or false", `${model}${generate}export const mayWait = () => "add";`],
  ['Did you mean "mustAnswer"', `${model}${generate}export const mustAnswers = true;`],
  ["mustRecover must be true or false", `${model}${generate}export const mustRecover = () => false;`],
  ["recoveryMs must be a whole number", `${model}${generate}export const recoveryMs = 30;`],
  ["must return an array", `${model}${generate}export const finalReads = () => {};`],
  ["timeoutMs must be", `${model}${generate}export const timeoutMs = "1s";`],
])("a faulty model file gets no verdict, but the error: %s", async (message, text) => {
  expect(await runTest(text)).toMatchObject({ status: 64, err: expect.stringContaining(message) });
});

test.runIf(inject("isThorough")).each(["for (;;);", "for (const all = []; ; ) all.push(Buffer.alloc(1e6, 1));"])(
  "the program is not blamed for a generator with %s",
  async (loop) => {
    const endless = `export function generate(_, { calls }) { if (calls[5]) ${loop} return { type: "add", amount: 1 }; }`;
    const { status, out, err } = await runTest(model + endless);
    expect([2, 64]).toContain(status);
    expect(out + err).toContain("generate");
  },
  60_000,
);

test.each(["...model", "default: model"])("a model file in CommonJS may have { %s, generate }", async (fields) => {
  const source = `${model.replace("export default", "const model =")}${generate.replace("export", "")}module.exports = { ${fields}, generate`;
  const runWith = (more: string) => {
    writeFileSync(join(folder, "model.cjs"), `${source}${more} };`);
    writeFileSync(join(folder, "node.mjs"), durable);
    return run("test --model model.cjs --node-count 1 --time-limit 1 node.mjs");
  };
  expect(await runWith("")).toMatchObject({ status: 0 });
  expect(await runWith(", finalRead: () => []")).toMatchObject({
    status: 64,
    err: expect.stringContaining('"finalReads"?'),
  });
});

test("what a model file logs goes to standard error", async () => {
  const { out, err } = await runTest(model + generating('console.log("drawing", index)'));
  expect(out).toBe("");
  expect(err).toContain("drawing 0");
});

test("a model excludes a built-in workload", async () => {
  expect((await run("test --model model.mjs -w echo node.mjs")).err).toContain("cannot be used with");
});
