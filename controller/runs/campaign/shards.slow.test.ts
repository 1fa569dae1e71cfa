import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";
import { Tally } from "../../experiment/fuzz/totals.ts";
import { codeHash, partOf, shardField } from "./shards.ts";

const shell = createTestShell();
afterAll(() => shell.remove());

const whole = { from: 7, seedsMax: 10, measuresStrength: false };
const results = {
  totals: { ...new Tally().totals(), seeds: 5 },
  failed: [],
  interrupted: false,
  wallSeconds: 1,
  cores: 1,
};
const code = codeHash();
const seed = 13;
const crash = { seed, failure: { by: "crash", detail: "out of memory", atUs: null }, crashed: true };
const second = { index: 2, count: 2 };
const shards = {
  first: shardField({ index: 1, count: 2 }, code, whole, results),
  second: shardField(second, code, whole, results),
  failed: shardField(second, code, whole, { ...results, failed: [crash] }),
  undecided: shardField(second, code, whole, { ...results, totals: { ...results.totals, undecided: [12] } }),
  stopped: shardField(second, code, whole, { ...results, interrupted: true }),
  older: shardField(second, "0123", whole, results),
  shifted: shardField(second, code, { ...whole, from: 8 }, results),
  third: shardField({ index: 2, count: 3 }, code, whole, results),
  edited: { ...shardField(second, code, whole, { ...results, failed: [crash] }), results },
  plain: undefined,
};
for (const [name, shard] of Object.entries(shards)) writeFileSync(join(shell.folder, name), JSON.stringify({ shard }));
writeFileSync(join(shell.folder, "empty"), "");
writeFileSync(join(shell.folder, "powershell"), `\uFEFF${readFileSync(join(shell.folder, "second"))}\r\n`, "utf16le");

test("the shards have each seed once, and none is empty", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 50 }), fc.nat(1e9), (count, more) => {
      let next = whole.from;
      for (let index = 1; index <= count; index += 1) {
        const { from, seedsMax } = partOf({ ...whole, seedsMax: count + more }, { index, count });
        expect([from, seedsMax > 0]).toEqual([next, true]);
        next += seedsMax;
      }
      expect(next).toBe(whole.from + count + more);
    }),
  );
});

test.each([
  ["--merge second first", 0, "CLEAN  10 seeds, from 7 to 16"],
  ["--merge first powershell", 0, "CLEAN"],
  ["--merge first failed", 1, "Seed 13"],
  ["--merge first undecided", 2, "UNDECIDED"],
  ["--merge first", 64, "these: 2/2"],
  ["--merge first first", 64, "both shard 1"],
  ["--merge first stopped", 64, "stopped before its end"],
  ["--merge first older", 64, "other code"],
  ["--merge first shifted", 64, "different campaigns"],
  ["--merge first third", 64, "different campaigns"],
  ["--merge first edited", 64, "not the complete output"],
  ["--merge first plain", 64, "not the complete output"],
  ["--merge first empty", 64, "not the complete output"],
  ["--merge first absent", 64, "absent"],
  ["--shard 0/4", 64, "from 1 to N"],
  ["--shard 1/4 --seeds 3", 64, "at least 4 seeds"],
  ["--shard 1/4 --minutes 3", 64, "cannot be used with"],
])("fuzz %s exits with %d", async (options, expected, words) => {
  const { status, out, err } = await shell.adrift(["fuzz", ...options.split(" ")]);
  expect([status, out + err]).toEqual([expected, expect.stringContaining(words)]);
});
