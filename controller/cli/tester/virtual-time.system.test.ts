/** The verdicts of asynchronous Node.js programs, and of those that the preload may not reach. */

import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

/** Tests a program whose `source` defines `nextId`. */
async function testIds(source: string, options = "--concurrency 5 --rate 500 --time-limit 0.1") {
  const program = `
    const files = require("node:fs/promises");
    (async () => {
      let last = 0;
      ${source}
      require("node:readline").createInterface({ input: process.stdin }).on("line", async (line) => {
        const { src, dest, body: { type, msg_id } } = JSON.parse(line);
        const body = { type: type + "_ok", in_reply_to: msg_id, ...(type === "generate" && { id: await nextId() }) };
        console.log(JSON.stringify({ src: dest, dest: src, body }));
      });
    })();`;
  writeFileSync(join(folder, "ids.cjs"), program);
  const { out } = await adrift(`test -w unique-ids --node-count 1 --json ${options} -- node ids.cjs`.split(" "));
  return JSON.parse(out);
}

const repeats = { time: "virtual", difference: null };

test("a race across a file operation is found, and its run replays", async () => {
  const racy = `const nextId = async () => { const id = last + 1; await files.stat("."); return (last = id); };`;
  expect(await testIds(racy)).toMatchObject({ verdict: "invalid", ...repeats });
  expect((await adrift(["replay", "latest"])).out).toContain("THE SAME");
});

test("a crash replays until it is fixed", async () => {
  await testIds('const nextId = () => { throw new Error("no id"); };', "--concurrency 1 --time-limit 1");
  expect((await adrift(["replay", "latest"])).out).toContain("THE SAME");
  const file = join(folder, "ids.cjs");
  writeFileSync(file, readFileSync(file, "utf8").replace('throw new Error("no id")', "return ++last"));
  expect((await adrift(["replay", "latest"])).out).toContain("DIFFERENT");
});

test.each(["null", "new Promise(setImmediate)"])("a race across `await %s` is found", async (awaited) => {
  const racy = `const nextId = async () => { const id = last + 1; await ${awaited}; return (last = id); };`;
  expect(await testIds(racy)).toMatchObject({ verdict: "invalid", ...repeats });
});

test("an error that names the data directory repeats", async () => {
  const result = await testIds('const nextId = () => files.stat(process.env.ADRIFT_DATA + "/none");');
  expect(result).toMatchObject({ verdict: "invalid", ...repeats });
});

test("ids from a loop that waits for the clock are unique across crashes", async () => {
  const source = `
    const nextId = () => { for (last = Date.now() + 5; Date.now() < last; ); return last; };`;
  const result = await testIds(
    source,
    "--concurrency 50 --rate 50 --time-limit 1 --nemesis crash --nemesis-interval 0.3",
  );
  expect(result).toMatchObject({ verdict: "valid", ...repeats });
});

test.each([
  ["parseAst", "virtual", "took no virtual time"],
  ["parseAstAsync", "real", "uses a native add-on that works in other threads"],
])("a native add-on's %s runs in %s time, with a caveat", async (name, time, caveat) => {
  const addOn = JSON.stringify(createRequire(import.meta.url).resolve("rollup/parseAst"));
  const result = await testIds(
    `const parser = require(${addOn}); const nextId = async () => (await parser.${name}("1"), (last += 1));`,
  );
  expect(result).toMatchObject({ verdict: "valid", time });
  expect(result.caveats.join()).toContain(caveat);
});

test.each([
  ["invalid", "takes each chunk for a message", "handle(chunk)"],
  ["invalid", "takes each chunk for whole lines", 'String(chunk).trim().split("\\n").forEach(handle)'],
  ["invalid", "reads one line of each chunk", 'if ((rest += chunk).endsWith("\\n")) { handle(rest); rest = ""; }'],
  ["valid", "keeps the rest", 'const lines = (rest + chunk).split("\\n"); rest = lines.pop(); lines.forEach(handle)'],
])("a synchronous program is %s if it %s", async (verdict, _how, read) => {
  const program = `let rest = "";
    const handle = (line) => {
      const { src, dest, body } = JSON.parse(line);
      console.log(JSON.stringify({ src: dest, dest: src, body: { ...body, type: body.type + "_ok", in_reply_to: body.msg_id, turns: false } }));
    };
    process.stdin.on("data", (chunk) => { ${read}; });`;
  writeFileSync(join(folder, "echo.cjs"), program);
  const options = "--node-count 1 --concurrency 10 --rate 1000 --time-limit 0.2";
  const { out } = await adrift(`test -w echo --json ${options} -- node echo.cjs`.split(" "));
  expect(JSON.parse(out)).toMatchObject({ verdict, ...repeats });
});

/** Tests the function `program`, bundled with `serve` into the file that ends `command`. */
async function testServed(program: string, options: string, command = ["node", "served.cjs"]) {
  const resolveDir = fileURLToPath(new URL("../../../device/program", import.meta.url));
  const stdin = { contents: `import { serve } from "./serve.ts"; serve(${program});`, resolveDir };
  buildSync({ stdin, bundle: true, platform: "node", outfile: join(folder, ...command.slice(-1)) });
  const { out } = await adrift([...`test -w unique-ids --json ${options} --`.split(" "), ...command]);
  return JSON.parse(out);
}

test.each([
  ["invalid", "if (votes.has(term)) return; await null;"],
  ["valid", "await null; if (votes.has(term)) return;"],
])("a voter that gets two messages from nodes is %s with `%s`", async (verdict, check) => {
  const program = `(node) => {
    const votes = new Set();
    const ask = (term) => { node.send("n0", { type: "vote", term }); node.after(10, () => ask(term + 1)); };
    ask(1);
    return {
      generate: () => ({ id: node.random() }),
      async vote({ term }) { ${check} if (votes.has(term)) throw new Error("voted twice"); votes.add(term); },
    };
  }`;
  const result = await testServed(program, "--node-count 2 --rate 50 --time-limit 0.3");
  expect(result).toMatchObject({ verdict, ...repeats });
  expect(JSON.stringify(result).includes("voted twice")).toBe(verdict === "invalid");
});

test("messages that bounce between asynchronous handlers are a flood", async () => {
  const program = `(node) => {
    const ping = async () => node.send(await node.id, { type: "ping" });
    for (let chain = 0; chain < 3; chain += 1) ping();
    return { generate: () => ({ id: node.random() }), ping };
  }`;
  expect(JSON.stringify(await testServed(program, "--node-count 1 --time-limit 5"))).toContain("back and forth");
});

test.each([
  ["in node_modules", "virtual", ["node", "node_modules/ids/main.cjs"], ""],
  ["without NODE_OPTIONS", "real", ["env", "NODE_OPTIONS=", "node", "served.cjs"], "cannot be repeated"],
  ["without any environment", "virtual", ["env", "-i", process.execPath, "served.cjs"], "pass on ADRIFT_SEED"],
])("`serve` %s runs in %s time, and keeps its state across crashes", async (_where, time, command, caveat) => {
  const program = "(node) => ({ generate: () => (node.save(node.saved + 1), { id: node.saved }) })";
  const options = "--node-count 1 --concurrency 50 --rate 50 --time-limit 1 --nemesis crash --nemesis-interval 0.3";
  const result = await testServed(program, options, command);
  expect(result).toMatchObject({ verdict: "valid", time });
  expect(result.caveats.join()).toContain(caveat);
});
