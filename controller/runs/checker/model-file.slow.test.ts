import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const shell = createTestShell();
afterAll(() => shell.remove());

function file(name: string, text: string): string {
  writeFileSync(join(shell.folder, name), text);
  return name;
}

const register = file(
  "My Register.ts",
  `import type { Model } from "adrift-raft/check";
export default { initial: null, step: (state, { f, value }, seen) => f === "write" ? { state: value, output: seen } : { state, output: state } } satisfies Model;`,
);
const tied = file(
  "tied.edn",
  `{:process 0 :type :invoke :f :write :value [1 2] :time 1}
{:process 0 :type :ok :f :write :value [1 2] :time 2}
{:process 1 :type :invoke :f :read :time 2}
{:process 1 :type :ok :f :read :time 3}`,
);
const calls = file(
  "calls.json",
  '[{"input":{"f":"read"},"output":1,"start":1,"end":3},{"input":{"f":"write","value":1},"start":2}]',
);

it("given a model's file, then it judges Jepsen's histories, ours, and lists of calls", async () => {
  const own = file(
    "own.jsonl",
    `{"process":"c1","type":"invoke","op":"read","key":"x","atUs":1}
{"process":"c1","type":"ok","op":"read","key":"x","result":5,"atUs":2}`,
  );
  const { status, out } = await shell.adrift(["check", "--model", register, "--json", tied, own, calls]);
  expect(status).toBe(1);
  expect(JSON.parse(out)).toMatchObject([
    {
      verdict: "invalid",
      diagram: expect.stringMatching(/✗ +line 3, process 1 +read → null +expected \[1,2\]/),
      notes: [
        expect.stringContaining(
          "With --equal-times concurrent, such events count as concurrent, and the verdict is valid",
        ),
      ],
    },
    { verdict: "invalid", reason: expect.stringContaining("line 1: read x → 5") },
    { verdict: "valid", model: register, order: [2, 1] },
  ]);
});

it("given the model fifo-queue, then it judges Jepsen's independent queues and lists of calls", async () => {
  const queues = file(
    "queues.edn",
    `{:process 0 :type :invoke :f :enqueue :value [:a 1]}
{:process 0 :type :ok :f :enqueue :value [:a 1]}
{:process 1 :type :invoke :f :dequeue :value [:b nil]}
{:process 1 :type :ok :f :dequeue :value [:b nil]}
{:process 1 :type :invoke :f :dequeue :value [:a nil]}
{:process 1 :type :ok :f :dequeue :value [:a nil]}`,
  );
  const jobs = file(
    "jobs.json",
    '[{"input":{"f":"dequeue"},"output":1,"start":1,"end":3},{"input":{"f":"enqueue","value":1},"start":2}]',
  );
  const { out } = await shell.adrift(["check", "--model", "fifo-queue", "--json", queues, jobs, calls]);
  expect(JSON.parse(out)).toMatchObject([
    { verdict: "invalid", reason: expect.stringContaining('Part "a": The dequeue of line 5 found the queue empty') },
    { verdict: "valid", model: "fifo-queue", order: [2, 1] },
    { error: expect.stringContaining('"f" must be "enqueue" or "dequeue"') },
  ]);
});

it.each([
  [
    ["--model", file("throws.cjs", "module.exports = { initial: 0,\nstep: (state) => state.a.b };")],
    /^throws.cjs:2: The model's step threw/,
  ],
  [["--model", file("named.mjs", "export const model = {};")], /^named.mjs has no default export/],
  [
    ["--model", file("exits.mjs", "export default { initial: 0, step: () => process.exit(0) };")],
    /^exits.mjs ended the check with status 0/,
  ],
  [
    ["--model", file("more.mjs", "export default { initial: 0, step: () => [] }; export const partiton = () => 1;")],
    /^more.mjs: It exports "partiton", which Adrift would ignore. Did you mean "partition"/,
  ],
  [["--model", "absent.ts"], /^--model: there is no file .*absent.ts/],
  [["--model", register, "--initial-value", "0"], /Leave out --initial-value/],
  [[], /^calls.json is a list of calls, which needs a model of your own/],
])("given %j, then there is an error and no verdict", async (options, message) => {
  const result = await shell.adrift(["check", calls, ...options]);
  expect(result).toMatchObject({ status: 64, out: "", err: expect.stringMatching(message) });
});
