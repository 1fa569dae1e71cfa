import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

/** Its timers fall on the same microseconds as the faults. */
const program = `export default (node) => {
  let value = 0;
  const tick = () => {
    for (const to of node.ids) node.send(to, { type: "copy", value, sentMs: node.nowMs });
    node.after(125, tick);
  };
  tick();
  return {
    write: (body) => ((value = body.value), {}),
    copy: (body) => void (value = body.value),
    read: () => ({ value }),
    cas: () => ({}),
    txn: ({ txn }) => ({ txn }),
  };
};
`;
writeFileSync(join(folder, "copies.mjs"), program);

async function run(command: string) {
  const { out, err } = await adrift([...command.split(" "), "--json"]);
  expect(out, err).not.toBe("");
  const { run: path, repeat, verdict, faults } = JSON.parse(out);
  const read = (name: string) => readFileSync(join(path, name), "utf8");
  return { path, verdict, faults, read, repeat: repeat?.replace(/^.*? run /, "run ") };
}

test.each([
  "all --time-limit 12 --rate 40",
  "all --time-limit 8 --rate 40 --seed 2 --nodes A,b.1,N3 --latency 3 --latency-dist uniform",
  "partition --time-limit 6 --bench two-switches",
  "lie,clock-drift,pause,crash --time-limit 6 --seed 3 --node-count 4",
  "noise,one-way --time-limit 3 -w txn-list-append --key-count 2 --max-txn-length 2",
])("the experiment of a failing --nemesis %s has the same events", async (options) => {
  const first = await run(`test --nemesis ${options} --nemesis-interval 0.25 copies.mjs`);
  const again = await run(first.repeat);
  expect(again.verdict).toBe("invalid");
  expect(again.read("events.jsonl").split("\n")).toEqual(first.read("events.jsonl").split("\n"));
});

test("deleted faults do not happen, and the shorter run replays [runs/tester/faults-file.ts]", async () => {
  const { path, read, repeat, faults } = await run("test --nemesis crash --time-limit 2 copies.mjs");
  writeFileSync(join(path, "faults.yaml"), read("faults.yaml").replaceAll(/.*fault: crash.*\n/g, ""));
  expect(faults).not.toEqual([]);
  expect((await run(repeat)).faults).toEqual([]);
  expect(JSON.parse((await adrift(["replay", "latest", "--json"])).out).same).toBe(true);
});
