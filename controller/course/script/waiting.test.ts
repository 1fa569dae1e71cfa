import { expect, test } from "vitest";
import { grade } from "../grade.ts";
import { allChecks } from "../labs/checks.ts";

function gradeRegister(read: string) {
  const source = `export default (node, { newest, store }) => ({
    write: (value, then) => newest(({ number }) => store({ number: number + 1, writer: node.id, value }, then)),
    ${read}
  });`;
  const map = JSON.stringify({ sources: ["register.ts"], mappings: `AAAA${";AACA".repeat(5)}` });
  return grade(allChecks, { code: source.replace("export default", "exports.default ="), map }, ["majority"], null);
}

test.each([
  "async read(then) { const copy = await new Promise(newest); store(copy, () => then(copy.value)); }",
  "read(then) { new Promise(newest).then((copy) => then(copy.value)); }",
  "read(then) { const pick = async (copy) => copy.value; newest((copy) => then(pick(copy))); }",
  "async read(then) { await newest((copy) => then(copy.value)); throw new Error('never runs'); }",
])("given %s, then it is refused at its line with the other way, and breaks no promise", (read) => {
  expect(gradeRegister(read)).toEqual({
    problem: expect.stringContaining("write `ask((answer) => use(answer))`"),
    place: "register.ts:3",
  });
});

test.each([
  "read(then) { newest(async (copy) => then(copy.value)); }",
  "read(then) { /* await it */ ({ await: 'await it', awaited: `new Promise` }).await; newest((copy) => then(copy.value)); } // don't await it",
])("given %s, which never waits, then it passes", (read) => {
  expect(gradeRegister(read)).toMatchObject({ failure: null });
});

test("given a thread that awaits its steps, then the other way is yield", () => {
  const code = 'exports.default = async ({ load }) => { await load("counter"); };';
  expect(grade(allChecks, { code, map: '{"sources":[],"mappings":""}' }, ["all-orders"], null)).toMatchObject({
    problem: expect.stringContaining("`const old = yield load(name)`"),
  });
});
