/** `adrift test --model` shrinks a run that fails. */

import { describe, expect, test } from "vitest";
import { createModelRuns } from "./model-runs.fixture.ts";

const runs = createModelRuns();

const store = `export default {
  initial: null,
  step: (state, { type, value }) => (type === "put" ? { state: value } : { state, output: state }),
  partition: ({ key }) => key,
};
export const generate = (random, { index }) => {
  const key = Math.floor(index / 4);
  return random.chance(2, 3) ? { type: "put", key, value: index } : { type: "get", key };
};
export const finalReads = (calls) => calls.map(({ input }) => ({ type: "get", key: input.key }));`;
const forgetful = `const data = new Map();
export default () => ({ put: ({ key, value }) => (data.set(key, value), {}), get: ({ key }) => ({ value: data.get(key) ?? null }) });`;

/** Runs the command that a result names. */
async function repeated({ repeat }) {
  return JSON.parse((await runs.run(`${repeat.replace(/^.*? run /, "run ")} --json`)).out);
}

describe("given a store that forgets in a crash", () => {
  test.each(["crash,pause --runs 1", "all --time-limit 12 --rate 10"])(
    "then one write and one fault are left of %s",
    async (faults) => {
      const result = await runs.test(store, forgetful, `--seed 3 --nemesis ${faults}`);
      expect(result).toMatchObject({ seed: 3, wrong: { name: "linearizable" }, figures: { requests: 2 } });
      expect(result.faults).toHaveLength(1);
      expect(result.shrunkFrom.requests).toBeGreaterThan(50);
      expect(runs.read("report.html")).toContain(`${result.shrunkFrom.requests} requests`);
      expect((await runs.run("replay latest")).status).toBe(0);
      expect(await repeated(result)).toMatchObject({
        verdict: "invalid",
        fingerprint: result.fingerprint,
        shrunkFrom: null,
      });
    },
  );

  test("then the text names the original run, and shows the fault", async () => {
    const { out } = await runs.run(
      "test --model model.mjs --node-count 1 --nemesis crash --runs 1 --availability 0.1 node.mjs",
    );
    expect(out).toMatch(/Shrunk from the run with seed 1, which had \d+ requests and \d+ faults?\./);
    expect(out).toMatch(/n0 .*(killed|crash)/);
    expect(runs.read("faults.yaml")).not.toContain("availability");
  });
});

test("a race that needs certain delays loses the faults and the requests before it", async () => {
  const model = `export default {
    initial: 0,
    step: (state, { type }) => ({ state, output: type === "race" ? true : undefined }),
  };
  export const generate = (random) => ({ type: random.chance(1, 2) ? "race" : "idle" });
  export const mustRecover = false;`;
  // Goes wrong if four messages arrive in reverse, as one in 24 batches does.
  const racing = `export default (node) => {
    const peer = node.ids.find((id) => id !== node.id);
    const orders = new Map();
    let isRight = true;
    return {
      idle: () => (node.send(peer, { type: "noop" }), {}),
      noop: () => {},
      race: () => {
        const id = node.nowMs;
        if (id > 2_000) for (const type of ["first", "second", "third", "fourth"]) node.send(peer, { type, id });
        return { value: isRight };
      },
      ...Object.fromEntries(["first", "second", "third", "fourth"].map((type) => [type, ({ id }) => {
        orders.set(id, [...(orders.get(id) ?? []), type]);
        if (orders.get(id).join() === "fourth,third,second,first") isRight = false;
      }])),
    };
  };`;
  const result = await runs.test(
    model,
    racing,
    "--node-count 2 --nemesis pause --nemesis-interval 0.3 --time-limit 6 --rate 50",
  );
  expect(result.shrunkFrom.faults).toBeGreaterThan(2);
  expect([result.verdict, result.faults, result.figures.requests]).toEqual(["invalid", [], 2]);
});

test("a failure without faults has a command that repeats it, and keeps its kind", async () => {
  const throwing = forgetful
    .replace("(data.set", "(data.size > 1 && node.no.such, data.set")
    .replace("() =>", "(node) =>");
  const result = await runs.test(store, throwing, "--nodes A");
  expect(result.wrong.name).toBe("program");
  expect(result.figures.requests).toBeLessThan(12);
  expect(await repeated(result)).toMatchObject({ verdict: "invalid", fingerprint: result.fingerprint });
});

test("requests that depend on answers and on their index still fit together, so a correct program passes the small run", async () => {
  const lock = `export default {
    initial: null,
    step(holder, { type }, seen) {
      if (type === "open") return { state: holder };
      if (type === "release") return { state: null };
      return holder === null ? { state: seen, output: seen } : { state: holder, output: null };
    },
  };
  export const generate = (random, { index, client, calls }) => {
    const token = calls.findLast((call) => call.process === client)?.output;
    return index === 0 ? { type: "open" } : token ? { type: "release", token } : { type: "acquire" };
  };`;
  const server = (grants: string) => `let [isOpen, holder, last] = [false, null, 0];
  export default () => ({
    open: () => ((isOpen = true), {}),
    acquire: () => ({ value: !isOpen ? "closed" : ${grants} ? (holder = ++last) : null }),
    release: ({ token }) => (token === holder ? ((holder = null), {}) : { value: "not yours" }),
  });`;
  const result = await runs.test(lock, server("holder === null || last >= 3"));
  expect(result.wrong.name).toBe("linearizable");
  expect(result.figures.requests).toBeLessThan(12);
  runs.write("node.mjs", server("holder === null"));
  expect((await repeated(result)).verdict).toBe("valid");
});

test("a run that only misses its availability stays as it is", async () => {
  const durable = `export default (node) => ({
    put: ({ key, value }) => (node.save({ ...node.saved, [key]: value }), {}),
    get: ({ key }) => ({ value: node.saved?.[key] ?? null }),
  });`;
  const result = await runs.test(store, durable, "--nemesis crash --availability total");
  expect(result).toMatchObject({ wrong: { name: "availability" }, shrunkFrom: null });
});
