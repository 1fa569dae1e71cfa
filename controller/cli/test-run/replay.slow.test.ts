/** A run that was stored in an earlier format is repeated with the faults of that time. */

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
  writeFileSync(record, readFileSync(record, "utf8").replace('"format": 9', `"format": ${label}`));
  expect((await replay()).fingerprints.now).toBe(formerFingerprint);
});
