/** `--junit` of the three commands that have it. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../base/shell.fixture.ts";
import { junitXml } from "../experiment/report/junit.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

const read = (value) => `{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}
{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value ${value}}\n`;
const files = {
  "right.edn": read(1),
  "wrong.edn": read(2),
  "right.mjs": "export default () => ({ echo: ({ echo }) => ({ echo }) });",
  "wrong.mjs": 'export default () => ({ echo: () => ({ echo: "</failure>" }) });',
  "raft.yaml": "duration: 2s\nexpect: [linearizable]",
  "own.yaml": "duration: 2s\nprogram: wrong.mjs\nworkload: { kind: echo }",
};
for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);

test.each([
  ["check right.edn", 0, 0, 0],
  ["check right.edn wrong.edn missing.edn", 64, 1, 1],
  ["test -w echo right.mjs", 0, 0, 0],
  ["test -w echo --nemesis partiton right.mjs", 64, 0, 1],
  ["test -w echo missing.mjs", 64, 0, 1],
  ["test -w echo wrong.mjs", 1, 1, 0],
  ["test -w echo --node-count 1 --nemesis partition right.mjs", 2, 0, 1],
  ["run raft.yaml", 0, 0, 0],
  ["run own.yaml", 1, 1, 0],
])("%s exits with %i, and reports %i failures and %i errors", async (line, status, failures, errors) => {
  expect(await adrift([...line.split(" "), "--junit", "reports/junit.xml"])).toMatchObject({ status });
  const xml = readFileSync(join(folder, "reports/junit.xml"), "utf8");
  expect(xml).toMatch(new RegExp(`<testsuites name="adrift" tests="[1-9]" failures="${failures}" errors="${errors}">`));
  expect(xml.split("</failure>")).toHaveLength(failures + 1);
});

test.each([
  ["right.edn", "which is not an earlier report"],
  ["right.edn/report.xml", "cannot write"],
])("given --junit %s, then the command refuses, and the history stays", async (file, reason) => {
  expect(await adrift(["check", "--junit", file, "wrong.edn"])).toMatchObject({
    status: 64,
    err: expect.stringContaining(reason),
  });
  expect(readFileSync(join(folder, "right.edn"), "utf8")).toBe(files["right.edn"]);
});

test("given XML that is no report, then --junit leaves it as it is", async () => {
  writeFileSync(join(folder, "pom.xml"), "<project/>");
  expect(await adrift(["check", "--junit", "pom.xml", "wrong.edn"])).toMatchObject({ status: 64 });
  expect(readFileSync(join(folder, "pom.xml"), "utf8")).toBe("<project/>");
});

test("each run is a suite, and no two tests of different commands or runs have the same name", async () => {
  let xml = "";
  for (const rest of ["right.mjs", "wrong.mjs", "--runs 3 right.mjs"]) {
    await adrift(`test -w echo --time-limit 1 --junit=names.xml ${rest}`.split(" "));
    xml += readFileSync(join(folder, "names.xml"), "utf8");
  }
  expect(xml.match(/<testsuite /g)).toHaveLength(5);
  const names = xml.match(/<testcase [^>]*>/g);
  expect([...new Set(names)]).toEqual(names);
});

test("characters that XML forbids are replaced", () => {
  const xml = junitXml([{ name: 'a"b', verdict: "valid", cases: [], seconds: 0, output: "\u001b\ud800😀&" }]);
  expect(xml).toContain('name="a&quot;b"');
  expect(xml).toContain("<system-out>\ufffd\ufffd😀&amp;</system-out>");
});
