import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

const fixture = fileURLToPath(new URL("../../tester/stages/raft.fixture.ts", import.meta.url));
const forgetful = `import { raftOf } from ${JSON.stringify(fixture)};
export default (node) => raftOf({})(Object.create(node, { saved: { value: null } }));
`;

test("a stage fails with exit status 1, and with a command that repeats the run [runs/tester/stage.ts]", async () => {
  writeFileSync(join(folder, "raft.js"), forgetful);
  const first = await adrift(["test", "--json", "--stage", "restart", "raft.js"]);
  const { verdict, violation, repeat, fingerprint } = JSON.parse(first.out);
  expect([first.status, verdict, violation.property]).toEqual([1, "invalid", "the term survives a crash"]);
  const again = await adrift(["test", "--json", ...repeat.slice(repeat.indexOf("--stage")).split(" ")]);
  expect(JSON.parse(again.out)).toMatchObject({ violation, fingerprint });
});

test("a stage is stored in format 11, and repeats", async () => {
  writeFileSync(join(folder, "raft.js"), forgetful);
  const words = ["test", "--json", "--stage", "split", "--schedule", "reorder,write:A,heal,replay:B,audit:B"];
  const { run } = JSON.parse((await adrift([...words, "raft.js"])).out);
  expect(JSON.parse(readFileSync(join(run, "run.json"), "utf8")).format).toBe(11);
  expect(JSON.parse((await adrift(["replay", "--json", run])).out).same).toBe(true);
});

test.each([
  ["--stage elekt", 'Did you mean "elect"?'],
  ["--stage split -w echo", "A stage has the workload lin-kv"],
  ["--stage split --nemesis crash", "cannot be used with option '--nemesis"],
  ["--schedule cut:A", "--schedule needs --stage"],
  ["--stage split --schedule cut", '"cut" is not a step'],
])("%s is refused with its reason", async (options, reason) => {
  const { status, err } = await adrift(["test", ...options.split(" "), "--", "node", "raft.js"]);
  expect([status, err]).toEqual([64, expect.stringContaining(reason)]);
});
