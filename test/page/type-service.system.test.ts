import { expect, test } from "vitest";
import { createTypeService } from "../../controller/page/editor/types/service.ts";
import { readTabLabs } from "../../controller/page/lab-files.ts";
import { readTypeSources } from "../../scripts/type-service.mjs";

const service = createTypeService(readTypeSources());
const start = 'import type { Node } from "adrift-raft/node"; declare const node: Node;\n';
const hintsFor = (source: string) => service.hints(source).map(({ message }) => message);

test("the members of a node are offered and described, with the docstrings of their source", () => {
  const source = `${start}node.`;
  const names = service.suggest(source, source.length).map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(["after", "id", "save", "send"]));
  const send = {
    signature: "(method) send(to: string, body: Body): void",
    documentation: expect.stringContaining("The message may be lost."),
  };
  expect(service.describeSuggestion(source, source.length, "send")).toEqual(send);
  expect(service.describe(`${source}send`, source.length)).toMatchObject(send);
});

test.each([
  ["new Map().length", "Property 'length' does not exist on type 'Map<any, any>'."],
  ["node.save(new Set([1]))", "Argument of type 'Set<number>' is not assignable to parameter of type 'Json'."],
  ["node.after(() => {})", "Expected 2 arguments, but got 1."],
  ["process.exit()", "Cannot find name 'process'."],
  ["node.send(a, b;", "')' expected."],
])("%s gets one hint", (code, hint) => expect(hintsFor(start + code)).toEqual([hint]));

test("neither an empty file nor plain JavaScript gets a hint", () => {
  const code = `
    function add(one, { other }) { return one + other; }
    const state = { votedFor: null, log: [] };
    state.votedFor = "n1";
    state.log.push(1);
    const next = {};
    next[node.id] = next.n1 = 1;
    for (const voter of new Set()) node.send(voter, { type: "thanks" });
    let { term } = node.saved ?? { term: 0 };
    if (node.saved) term = node.saved.term;
    const restored = { term: 0, ...node.saved };
    let count = 0;
    count = node.saved ?? 0;
    const seen = new Set(node.saved ?? []);
    const sum = Object.values(next).reduce((one, other) => one + other, 0);
    const sorted = Object.values(next).sort((one, other) => one - other);
    for (const [id, index] of Object.entries(next)) if (index > count) count = index;
    class Tally { constructor() { this.votes = 0; } }
    try { console.log(structuredClone(state), crypto.randomUUID()); } catch (error) { console.table(error.message); }`;
  expect(hintsFor("")).toEqual([]);
  expect(hintsFor(start + code)).toEqual([]);
});

test("a test of a flag narrows a union, and a field of its other member still gets a hint", () => {
  const code = `
    type Failed = { ok: false; error: string };
    declare const result: { ok: true; value: number } | Failed;
    const fail = (failed: Failed) => failed.error;
    export const one = () => (!result.ok ? result.error : result.value);
    export const other = () => (result.ok ? result.value : fail(result));`;
  expect(hintsFor(code)).toEqual([]);
  expect(hintsFor(`${code}\nif (result.ok) result.error;`)).toEqual([
    expect.stringContaining("'error' does not exist"),
  ]);
});

test("no starting file or model answer gets a hint", () => {
  for (const lab of readTabLabs().filter(({ needsTerminal }) => !needsTerminal)) {
    const sources = new Set([lab.start, lab.answer, ...lab.stages.map(({ answer }) => answer)]);
    expect.soft([...sources].flatMap(hintsFor), lab.name).toEqual([]);
  }
});
