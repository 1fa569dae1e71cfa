/** Files with a function that wait: in handlers, at their start, and at their top level. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

async function resultOf(source: string, options: string) {
  writeFileSync(join(folder, "node.ts"), source);
  const { out, err } = await adrift(`test --json --node-count 1 --time-limit 2 ${options} node.ts`.split(" "));
  expect(out, err).not.toBe("");
  return JSON.parse(out);
}

/** A store that is correct unless `beforeSwap` waits. */
const store = (beforeSwap = "") => `
  import { stat } from "node:fs/promises";
  import { setTimeout as sleep } from "node:timers/promises";
  import { Refusal } from "adrift-raft/node";
  await sleep(5);
export default async (node) => {
    await new Promise((resolve) => node.after(5, resolve));
    console.log("started");
    const values = { ...node.saved };
    const put = (key, value) => (node.save(Object.assign(values, { [key]: value })), {});
    const get = (key) => {
      if (key in values) return values[key];
      throw new Refusal(20, "no such key");
    };
    return {
      read: ({ key }) => stat(".").then(() => ({ value: get(key) })),
      async write({ key, value }, request) {
        await sleep(3);
        node.after(2, () => node.reply(request, put(key, value)));
      },
      async cas({ key, from, to }) {
        await null;
        if (get(key) !== from) throw new Refusal(22, "another value");
        ${beforeSwap}
        return put(key, to);
      },
    };
  };`;
const busy = "--rate 200 --concurrency 5";

test("given a store that refuses, saves and replies after waits, then it survives crashes, and its run repeats", async () => {
  const result = await resultOf(store(), `${busy} --nemesis crash`);
  expect(result).toMatchObject({ verdict: "valid", time: "virtual", difference: null });
  expect(readFileSync(join(result.run, "n0.log"), "utf8")).toContain("started");
  expect(JSON.parse((await adrift(["replay", "latest", "--json"])).out)).toMatchObject({ same: true });
});

test.each(["--real", "--bench local"])("the store is also valid with %s", async (option) => {
  expect(await resultOf(store(), `${busy} ${option}`)).toMatchObject({ verdict: "valid", time: "real" });
});

test("given a wait between the comparison and the swap, then the race is found", async () => {
  expect(await resultOf(store("await sleep(50);"), busy)).toMatchObject({ verdict: "invalid", failure: null });
});

test.each([
  ["valid", 'await stat(".");'],
  ["invalid", 'await stat("."); await new Promise((resolve) => setTimeout(resolve, 5));'],
])("a node is %s with `%s` between the reports of its vote and its term", async (verdict, wait) => {
  const source = `import { stat } from "node:fs/promises";
    export default async ({ id, send }) => {
      send("bench", { type: "raft_vote", term: 1, for: id });
      ${wait}
      send("bench", { type: "raft_role", role: "candidate", term: 1 });
      return { echo: ({ echo }) => ({ echo }) };
    };`;
  expect(await resultOf(source, "-w echo")).toMatchObject({ verdict, time: "virtual", failure: null });
});

test("given a clock that jumps back, then Date and the node both show that after a wait", async () => {
  const source = `export default (node) => {
    const [dateMs, nodeMs] = [Date.now(), node.nowMs];
    setInterval(() => {
      if (Date.now() < dateMs && node.nowMs < nodeMs) throw new Error("both went back");
    }, 100);
    return { echo: ({ echo }) => ({ echo }) };
  };`;
  expect((await resultOf(source, "-w echo --nemesis clock-jump")).failure.lastErrors).toContain(
    "Error: both went back",
  );
});

test("given a rejected promise, then the node fails with the error and its line", async () => {
  const source = 'export default () => ({ async echo() {\nawait null;\nthrow new Error("broken"); } });';
  const { verdict, failure } = await resultOf(source, "-w echo");
  expect(verdict).toBe("invalid");
  expect(failure.lastErrors.join("\n")).toMatch(/Error: broken\n.*node\.ts:3/);
});

test("given an interval at the top level, then each node has its own, and it sends", async () => {
  const source = `const seen = new Set();
    let spread;
    globalThis.setInterval(() => spread(), 500);
export default ({ ids, send }) => {
      spread = () => ids.forEach((to) => send(to, { type: "seen", list: [...seen] }));
      return {
        seen: ({ list }) => list.forEach((each) => seen.add(each)),
        add: ({ element }) => (seen.add(element), {}),
        read: () => ({ value: [...seen] }),
      };
    };`;
  expect(await resultOf(source, "-w g-set --node-count 2")).toMatchObject({ verdict: "valid", time: "virtual" });
});
