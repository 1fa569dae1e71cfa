/** A stored run is repeated as it was run: in an earlier format, with the faults of that time. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

const program = `export default (node) => ({
  write: (body) => (node.ids.forEach((to) => node.send(to, { ...body, type: "copy" })), {}),
  copy: () => undefined,
  read: () => ({ type: "error", code: 11 }),
  cas: () => ({ type: "error", code: 11 }),
});
`;

const listed = "partition,one-way,noise,crash,pause,lie";
const third = "--time-limit 8 --rate 100 --seed 3";

test.each([
  [1, listed, "0e80bf0302ba7a41"],
  [1, `${listed} --bench two-switches`, "8290fb7ec8ee55a5"],
  [6, `${listed} ${third}`, "14dafab968461c93"],
  [6, `all ${third}`, "f833fce9616cc22a"],
])("the label %i decides which faults the replay of --nemesis %s draws", async (label, options, formerFingerprint) => {
  writeFileSync(join(folder, "copies.mjs"), program);
  await adrift(`test --nemesis ${options} --nemesis-interval 0.1 copies.mjs`.split(" "));
  const replay = async () => JSON.parse((await adrift(["replay", "latest", "--json"])).out);
  expect(await replay()).toMatchObject({ same: true });
  const record = join(folder, "runs/latest/run.json");
  writeFileSync(record, readFileSync(record, "utf8").replace('"format": 11', `"format": ${label}`));
  expect((await replay()).fingerprints.now).toBe(formerFingerprint);
});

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

test("a replay that differs does not blame the program if another release recorded the run", async () => {
  writeFileSync(join(folder, "echo.mjs"), "export default () => ({ echo: ({ echo }) => ({ echo }) });");
  await adrift("test -w echo --time-limit 1 echo.mjs".split(" "));
  const path = join(folder, "runs/latest/run.json");
  const record = JSON.parse(readFileSync(path, "utf8"));
  const versions = { ...record.versions, adrift: "0.5.9" };
  writeFileSync(path, JSON.stringify({ ...record, versions, fingerprint: "0123456789abcdef" }));
  const { out } = await adrift(["replay", "latest"]);
  expect(out).toMatch(/DIFFERENT.*Another release of Adrift recorded this run/s);
  expect(out).not.toContain("Was the program changed");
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
