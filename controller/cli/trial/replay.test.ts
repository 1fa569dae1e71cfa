/** A run that was stored before format 6 is repeated with the faults of that time. */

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

test.each([
  ["a cable between every two nodes", [], "0e80bf0302ba7a41"],
  ["two switches", ["--bench", "two-switches"], "8290fb7ec8ee55a5"],
])("given %s, then the label of a run decides which faults its replay draws", async (_, bench, formerFingerprint) => {
  writeFileSync(join(folder, "copies.mjs"), program);
  await adrift([
    ..."test --nemesis partition,one-way,noise,crash,pause,lie --nemesis-interval 0.1 copies.mjs".split(" "),
    ...bench,
  ]);
  const replay = async () => JSON.parse((await adrift(["replay", "latest", "--json"])).out);
  expect(await replay()).toMatchObject({ same: true });
  const record = join(folder, "runs/latest/run.json");
  writeFileSync(record, readFileSync(record, "utf8").replace('"format": 6', '"format": 1'));
  expect((await replay()).fingerprints.now).toBe(formerFingerprint);
});
