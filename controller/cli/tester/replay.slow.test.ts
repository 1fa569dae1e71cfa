/** A stored run is repeated as it was run. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

test("a replay that differs names the run's version of Node, if that is another one", async () => {
  writeFileSync(join(folder, "echo.mjs"), "export default () => ({ echo: ({ echo }) => ({ echo }) });");
  await adrift("test -w echo --time-limit 1 echo.mjs".split(" "));
  writeFileSync(join(folder, "echo.mjs"), "export default () => ({ echo: () => ({ echo: 0 }) });");
  const replay = async () => (await adrift(["replay", "latest"])).out;
  expect(await replay()).toMatch(/Was the program changed since\?\n$/);
  const record = join(folder, "runs/latest/run.json");
  writeFileSync(record, readFileSync(record, "utf8").replace(process.version, "v20.0.0"));
  expect(await replay()).toContain(
    `Node v20.0.0 recorded this run. A Node.js program may run differently on ${process.version}.`,
  );
});

const echo = (answer: string) => `export default () => ({ echo: ({ echo }) => ({ echo: ${answer} }) });`;

/** Stores a run, as if another release had recorded it. */
async function storeAs(format: number, release: string): Promise<void> {
  writeFileSync(join(folder, "echo.mjs"), echo("0"));
  await adrift("test -w echo --time-limit 1 echo.mjs".split(" "));
  const path = join(folder, "runs/latest/run.json");
  const record = JSON.parse(readFileSync(path, "utf8"));
  writeFileSync(path, JSON.stringify({ ...record, format, versions: { ...record.versions, adrift: release } }));
}

test("a failure of 0.7.0 is repeated, also with the repaired program, and a difference names that release", async () => {
  await storeAs(10, "0.7.0");
  expect(await adrift(["replay", "latest"])).toMatchObject({ status: 0 });
  writeFileSync(join(folder, "echo.mjs"), echo("echo"));
  const { out } = await adrift(["replay", "latest"]);
  expect(out).toMatch(/DIFFERENT.*the stored verdict stands.*with Adrift 0\.7\.0.*adrift replay .*adrift open/s);
  expect(out).not.toContain("Was the program changed");
});

test.each([[""], [" --node n0 -- node other.js"]])("a run of 0.6.0 is left to that release%s", async (options) => {
  await storeAs(9, "0.6.0");
  const { status, out, err } = await adrift(`replay latest${options}`.split(" "));
  expect([status, out]).toEqual([64, ""]);
  expect(err).toContain(
    `with Adrift 0.6.0.\n  npx --no-install adrift replay ${join(folder, "runs/latest")}${options}\n`,
  );
});

const server = `#!/usr/bin/env node
import http from "node:http";
export default http.createServer((_request, response) => response.end()).listen(process.env.PORT);
`;

const model = `export default { initial: null, step: (state) => ({ state, output: { status: 200 } }) };
export const generate = () => ({ method: "PUT", path: "/" });
export const finalReads = () => [{ method: "GET", path: "/" }];
`;

const forBoards = `program: node server.mjs
model: model.mjs
network: true
nodes: 1
duration: 2s
faults:
  - { fault: crash, target: n0, at: 500ms, for: 500ms }
`;

test.each([
  ["whose file has a default export", "test --model model.mjs --node-count 1 --time-limit 1 ./server.mjs"],
  ["whose experiment asks for the network of boards", "run for-boards.yaml --seed 1"],
])("the run of an HTTP server %s replays", async (_, line) => {
  writeFileSync(join(folder, "server.mjs"), server, { mode: 0o755 });
  writeFileSync(join(folder, "model.mjs"), model);
  writeFileSync(join(folder, "for-boards.yaml"), forBoards);
  expect(await adrift(line.split(" "))).toMatchObject({ status: 0 });
  expect((await adrift(["replay", "latest"])).out).toContain("THE SAME");
});
