/** The terminal, the JSON and the report of a test have the same facts. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";
import { grouped } from "../../base/words.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

const modelOf = (request: string) => `
  export default { initial: null, step: (state, _input, seen) => ({ state, output: seen }) };
  export const generate = (_random, { index }) => (${request});`;

/** Each program does `deed` for the request with the index 3. */
const programs = {
  server: (deed: string) => ({
    model: modelOf('{ method: "GET", path: "/items/" + index }'),
    command: "-- node --max-old-space-size=40 program.mjs",
    source: `import http from "node:http";
      http.createServer(async ({ url }, response) => {
        await new Promise(setImmediate);
        if (url === "/items/3") { ${deed} }
        response.writeHead(204).end();
      }).listen(process.env.PORT);`,
  }),
  process: (deed: string) => ({
    model: modelOf('{ type: "get", path: "/items/" + index }'),
    command: "-- node program.mjs",
    source: `import { createInterface } from "node:readline";
      for await (const line of createInterface({ input: process.stdin })) {
        const { src, dest, body } = JSON.parse(line);
        if (body.path === "/items/3") { ${deed} }
        console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + "_ok", in_reply_to: body.msg_id } }));
      }`,
  }),
  function: (deed: string) => ({
    model: modelOf('{ type: "get", path: "/items/" + index }'),
    command: "program.mjs",
    source: `export default () => ({ get({ path }) { if (path === "/items/3") { ${deed} } return {}; } });`,
  }),
};

async function testOf({ model, command, source }: ReturnType<typeof programs.server>, options: string) {
  writeFileSync(join(folder, "model.mjs"), model);
  writeFileSync(join(folder, "program.mjs"), source);
  const { out, err } = await adrift(`test --model model.mjs --node-count 1 ${options} ${command}`.split(" "));
  if (out === "") throw new Error(err);
  const read = (name: string) => readFileSync(join(folder, "runs/latest", name), "utf8");
  const inOneLine = (text: string) => text.replaceAll(/\s+/g, " ");
  const html = read("report.html").replaceAll(/<\/?no-break>/g, "");
  return {
    terminal: inOneLine(out),
    report: inOneLine(html.replaceAll(/<(script|style).*?<\/\1>|<[^>]*>/gs, " ")),
    document: JSON.parse(read("verdict.json")),
    history: read("history.jsonl"),
  };
}

describe("given a request that ends the program", () => {
  const inTurn = "--time-limit 5 --concurrency 1 --rate 10";

  test.each([
    ["server", "exits", inTurn, "process.exit(0)", /ended by itself/],
    ["server", "exits in real time", `${inTurn} --real`, "process.exit(0)", /ended by itself/],
    ["server", "loops", inTurn, "for (;;);", /does not finish its work: /],
    ["server", "fills its heap", inTurn, "for (const all = []; ; ) all.push(Array(1e5).fill(url));", /heap ran full/],
    ["function", "loops", inTurn, "for (;;);", /does not finish its work/],
    ["function", "throws", inTurn, 'throw new Error("no")', /threw an error/],
    ["process", "exits in real time", `${inTurn} --real`, "process.exit(3)", /exit status 3/],
  ] as const)("when a %s %s, then every output names that request", async (kind, _what, options, deed, problem) => {
    const { terminal, report, document, history } = await testOf(programs[kind](deed), options);
    for (const text of [terminal, report]) expect(text).toMatch(/n0 was working on “[^”]*\/items\/3[^”]*” from c\d+\./);
    expect(document.failure).toMatchObject({
      message: expect.stringMatching(problem),
      node: "n0",
      requests: [{ request: { path: "/items/3" }, outcome: "info" }],
    });
    expect(history).toContain("/items/3");
    expect(document.verdict).toBe("invalid");
  });

  test("when the server has answered it before, then it is named as the last message", async () => {
    const program = programs.server("setTimeout(() => process.exit(1), 1)");
    const { terminal, document } = await testOf(program, inTurn);
    expect(terminal).toMatch(/The last message that n0 received was “GET \/items\/3”/);
    expect(document.failure.requests).toEqual([]);
  });
});

test.each([
  ["a series", "--nemesis crash,pause"],
  ["--runs", "--nemesis crash,pause --runs 3 --time-limit 10 --nemesis-interval 2"],
])("given %s, then all three have the same figures, faults and caveats", async (_what, options) => {
  const { terminal, report, document } = await testOf(programs.function(""), options);
  const { runs, figures, evidence, caveats } = document;
  expect(runs).toBeGreaterThan(1);
  const faults = Object.entries(evidence.faults).map(([kind, times]) => `${times} ${kind}`);
  expect(faults).toHaveLength(2);
  for (const text of [terminal, report]) {
    expect(text).toContain(`${grouped(figures.requests)} requests to 1 node`);
    expect(text).toContain(`faults ${faults.join(", ")} `);
    expect(text).toContain(`not tried ${evidence.untried.join(", ")} `);
    for (const caveat of caveats) expect(text).toContain(caveat);
  }
  expect(report).toContain(`requests ${grouped(figures.requests)} ok ${grouped(figures.ok)} `);
});
