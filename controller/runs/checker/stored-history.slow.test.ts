/** `adrift check` and `adrift replay` on the files of stored runs. */

import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

/** Nodes that never send each other anything. */
const program = `export default () => {
  const data = {}, value = [];
  const step = ([f, k, v]) => (f === "r" ? [f, k, data[k] ?? null] : ((data[k] = v), [f, k, v]));
  return {
    txn: ({ txn }) => ({ txn: txn.map(step) }),
    add: ({ element }) => (value.push(element), {}),
    read: ({ key }) => ({ value: key === undefined ? value : data[key] ?? null }),
    write: ({ key, value }) => ((data[key] = value), {}),
    cas: ({ key, to }) => ((data[key] = to), {}),
  };
};`;
writeFileSync(join(folder, "apart.mjs"), program);

const history = "runs/latest/history.jsonl";
const json = async (line: string) => JSON.parse((await adrift([...line.split(" "), "--json"])).out);
const run = (options: string) => json(`test --time-limit 2 --rate 50 --node-count 2 ${options} apart.mjs`);

function change(file: string, fields: object): void {
  const path = join(folder, "runs/latest", file);
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, "utf8")), ...fields }));
}

test("transactions are judged by the run's model, by another on request, and by the default outside the run", async () => {
  const { promises } = await run("-w txn-rw-register --consistency-models read-committed");
  // As in format 2.
  change("run.json", { options: { consistencyModels: "read-committed" } });
  copyFileSync(join(folder, history), join(folder, "copy.jsonl"));
  expect(await json(`check ${history} copy.jsonl --workload txn-rw-register`)).toMatchObject([
    { verdict: "valid", reason: promises[0].reason, notes: [] },
    { verdict: "invalid", notes: [expect.stringContaining("txn-rw-register")] },
  ]);
  expect(await json(`check ${history} --consistency-models strict-serializable`)).toMatchObject({ verdict: "invalid" });
  expect(await json("check copy.jsonl --consistency-models read-committed")).toMatchObject({ verdict: "valid" });
});

test("a history outside its run has a verdict only if its workload is named", async () => {
  await run("-w g-set");
  copyFileSync(join(folder, history), join(folder, "copy.jsonl"));
  const reason = expect.stringMatching(/--workload, .* Its calls fit g-set and set/);
  expect(await json("check copy.jsonl")).toMatchObject({ verdict: "unknown", reason });
  writeFileSync(join(folder, "jepsen.txt"), "0 :invoke :write 1\n0 :ok :write 1\n");
  expect(await json(`check copy.jsonl ${history} jepsen.txt --workload set`)).toMatchObject([
    { verdict: "invalid" },
    { error: expect.stringContaining("has the workload g-set") },
    { error: expect.stringContaining("Leave out --workload") },
  ]);
});

test("missing elements are wrong, unless the run ended early or its bench failed", async () => {
  const { promises } = await run("-w g-set");
  expect(await json(`check ${history}`)).toMatchObject({ verdict: "invalid", reason: promises[0].reason });
  const bench = { name: "bench", verdict: "unknown", reason: "Records are missing." };
  for (const fields of [{ interrupted: true }, { interrupted: false, promises: [bench] }]) {
    change("verdict.json", fields);
    expect(await json(`check ${history}`)).toMatchObject({ verdict: "unknown" });
  }
});

test("a damaged call is refused with its line", async () => {
  const call = { client: "c1", node: "n0", request: { type: "txn", txn: [] }, answer: null, outcome: "info" };
  const whole = { ...call, invokedAtUs: 1, completedAtUs: null, isFinal: false };
  const damaged = { "a.jsonl": call, "b.jsonl": { ...whole, request: { type: "txn" } } };
  for (const [file, line] of Object.entries(damaged))
    writeFileSync(join(folder, file), `${JSON.stringify(whole)}\n${JSON.stringify(line)}\n`);
  const refused = { error: expect.stringContaining("line 2") };
  expect(await json("check a.jsonl b.jsonl --workload txn-list-append")).toMatchObject([refused, refused]);
});

test("a wrong answer has the same time in the run and in its history, and a reformatted run is replayed", async () => {
  const { explanation } = await run("--latency 100");
  change("run.json", {});
  expect((await json(`check ${history}`)).explanation.observed).toEqual(explanation.observed);
  expect(await json("replay latest")).toMatchObject({ same: true });
});
