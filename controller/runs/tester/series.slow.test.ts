/** `adrift test --model` as a series of short runs, with nodes in this process. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { createModelRuns } from "./model-runs.fixture.ts";

const runs = createModelRuns();

const model = `export default {
  initial: false,
  step: (has, { type }) => (type === "get" ? { state: has, output: has } : { state: true }),
  partition: ({ key }) => key,
};
export const generate = (_random, { index }) => ({ type: "put", key: index });
export const finalReads = (calls) => calls.map(({ input }) => ({ type: "get", key: input.key }));
export const recoveryMs = 20_000;`;

const refuse = 'throw new Refusal(11, "not now")';

const durable = (put = "") => `import { Refusal } from "adrift-raft/node";
export default (node) => {
  const keys = new Set(node.saved ?? []);
  const put = ({ key }) => { ${put}; keys.add(key); node.save([...keys]); return {}; };
  return { put, rare: put, get: ({ key }) => ({ value: keys.has(key) }) };
};`;

/** Sends each write once. After a restart, it exchanges all keys with its peers until each has answered. */
const resyncing = `export default (node) => {
  const keys = new Set(node.saved?.keys ?? []);
  const peers = node.ids.filter((id) => id !== node.id);
  const add = (more) => (more.forEach((key) => keys.add(key)), node.save({ keys: [...keys] }), {});
  const waiting = new Set(node.saved ? peers : []);
  add([]);
  const sync = () => {
    for (const peer of waiting) node.send(peer, { type: "sync", keys: [...keys] });
    if (waiting.size > 0) node.after(200, sync);
  };
  sync();
  return {
    put: ({ key }) => (peers.forEach((peer) => node.send(peer, { type: "copy", key })), add([key])),
    copy: ({ key }) => void add([key]),
    sync: (body, { src }) => void (add(body.keys), node.send(src, { type: "synced", keys: [...keys] })),
    synced: (body, { src }) => void (add(body.keys), waiting.delete(src)),
    get: ({ key }) => ({ value: keys.has(key) }),
  };
};`;

test("a loss that a later restart would repair is found, with only the fault that matters, and its seed repeats it", async () => {
  const options = "--node-count 3 --nemesis all";
  const result = await runs.test(model, resyncing, `${options} --seed 2`);
  expect(result).toMatchObject({ verdict: "invalid", series: { firstSeed: 2 } });
  expect(result.faults).toHaveLength(1);
  expect(result.figures.requests).toBe(4);
  expect((await runs.run("replay latest")).status).toBe(0);
  const again = await runs.test(model, resyncing, `${options} --seed ${result.seed}`);
  expect(again).toMatchObject({ runs: 1, fingerprint: result.fingerprint });
});

test("shrinking finds the same run on a machine that is a thousand times slower", async () => {
  const usual = await runs.test(model, resyncing, "--node-count 3 --nemesis partition");
  const now = performance.now.bind(performance);
  const startMs = now();
  const clock = vi.spyOn(performance, "now").mockImplementation(() => startMs + 1_000 * (now() - startMs));
  onTestFinished(() => clock.mockRestore());
  const slow = await runs.test(model, resyncing, "--node-count 3 --nemesis partition");
  expect([slow.verdict, slow.fingerprint]).toEqual(["invalid", usual.fingerprint]);
});

test("a valid test counts the requests and faults of all runs, and stores the last, which replays", async () => {
  const {
    verdict,
    runs: count,
    seed,
    series,
    figures,
    evidence,
    faults,
    repeats,
  } = await runs.test(model, durable(), "--nemesis crash,pause");
  expect({ verdict, count, seed, repeats }).toEqual({
    verdict: "valid",
    count: series.runs,
    seed: count,
    repeats: true,
  });
  expect(Object.keys(evidence.faults).sort()).toEqual(["crash", "pause"]);
  expect(evidence.faults.crash + evidence.faults.pause).toBeGreaterThan(faults.length + count);
  expect(figures.requests).toBeGreaterThan(5 * runs.read("history.jsonl").split("\n").length);
  expect(evidence.effects.processesKilled).toBeGreaterThan(count);
  expect((await runs.run("replay latest")).status).toBe(0);
  const { out } = await runs.run("test --model model.mjs --node-count 1 node.mjs");
  expect(out).toMatch(/These are the totals of 6 runs, with \d+ s of virtual time\. --seed 7 tries 6 more\./);
});

test("a series whose options allow only short faults says so, and is one suite for a CI server", async () => {
  const { caveats } = await runs.test(model, durable(), "--nemesis pause --nemesis-interval 2 --junit results.xml");
  expect(caveats.join()).toContain("No partition or pause lasted longer than 2.00 s");
  expect(readFileSync(join(runs.folder, "results.xml"), "utf8").match(/<testsuite name="[^"]*"/g)).toEqual([
    '<testsuite name="model"',
  ]);
});

test.each(["--runs 1", "--test-count 1", "--time-limit 3"])("%s keeps a single run", async (option) => {
  expect(await runs.test(model, durable(), option)).toMatchObject({ verdict: "valid", runs: 1, series: null });
});

test("a named fault that no run can have leaves the verdict unknown", async () => {
  const { verdict, promises } = await runs.test(model, durable(), "--nemesis partition,pause");
  expect([verdict, promises.at(-1).reason]).toEqual(["unknown", expect.stringContaining('"partition" did not happen')]);
});

test("a rare request must succeed in some run, but not in each", async () => {
  const withRare = model.replace('type: "put"', 'type: index === 20 ? "rare" : "put"');
  const sometimes = durable(`if (key === 20 && node.random() < 0.5) ${refuse}`);
  expect(await runs.test(withRare, sometimes)).toMatchObject({ verdict: "valid" });
  const ignored = `export default (node) => ({ put: () => ({}), get: () => ({ value: true }), rare() {} });`;
  const never = await runs.test(`${withRare}\nexport const mayWait = ({ type }) => type === "rare";`, ignored);
  expect([never.verdict, JSON.stringify(never.promises)]).toEqual([
    "unknown",
    expect.stringContaining("None of 6 requests"),
  ]);
});

test("with --runs 1, the test still finds a loss that a later restart would repair, and its run replays", async () => {
  const result = await runs.test(model, resyncing, "--node-count 2 --nemesis all --rate 5 --runs 1");
  expect(result).toMatchObject({ verdict: "invalid", wrong: { name: "linearizable" } });
  expect((await runs.run("replay latest")).status).toBe(0);
  expect(JSON.parse((await runs.run(`run ${join(result.run, "faults.yaml")} --json`)).out).verdict).toBe("invalid");
});

test("the availability is that of all runs together", async () => {
  const { evidence } = await runs.test(model, durable(), "--nemesis crash");
  const { before, during, after } = evidence.answers;
  const share = (before.ok + during.ok + after.ok) / (before.sent + during.sent + after.sent);
  const testWith = (demanded: number) =>
    runs.test(model, durable(), `--nemesis crash --availability ${demanded.toFixed(3)}`);
  expect(await testWith(share - 0.005)).toMatchObject({ verdict: "valid" });
  expect(await testWith(share + 0.005)).toMatchObject({ wrong: { name: "availability" }, repeat: null });
});

test("a node that a crash ruins before its first success does not pass as a run without requests", async () => {
  const ruined = `import { Refusal } from "adrift-raft/node";
    export default (node) => {
      const isRuined = node.saved?.length === 0;
      const keys = new Set(node.saved ?? []);
      node.save([...keys]);
      const put = ({ key }) => { if (isRuined || node.nowMs < 1_400) ${refuse}; node.save([...keys.add(key)]); return {}; };
      return { put, get: ({ key }) => ({ value: keys.has(key) }) };
    };`;
  expect(await runs.test(model, ruined, "--nemesis crash")).toMatchObject({ wrong: { name: "recovery" } });
});
