/** `adrift test --model` and its rules: errors, recovery, agreement, and requests that hang after a fault. */

import { describe, expect, test } from "vitest";
import { createModelRuns } from "./model-runs.fixture.ts";

const { run, write } = createModelRuns();

const crash = (node: string, at = "2s") => `[{ fault: crash, target: ${node}, at: ${at}, for: 500ms }]`;

/** The result of four seconds with these faults, with its promise of recovery. A replay must be the same. */
async function tryService(model: string, program: string, faults = "[]", nodes = 3) {
  write("model.mjs", model);
  write("node.mjs", program);
  write("faults.yaml", `{ program: node.mjs, model: model.mjs, nodes: ${nodes}, duration: 4s, faults: ${faults} }`);
  const { out, err } = await run("run faults.yaml --seed 1 --json");
  if (out === "") throw new Error(err);
  const result = JSON.parse(out);
  expect(JSON.parse((await run("replay latest --json")).out).same).toBe(true);
  return { ...result, recovery: result.promises.find(({ name }) => name === "recovery") };
}

/** Each key is written once. `request` is an expression of `random` and `index`. */
const storeModel = (request: string, exported = "") => `
  export default {
    initial: false,
    step: (has, { type }) => (type === "get" ? { state: has, output: has } : { state: true }),
    partition: ({ key }) => key,
  };
  export const generate = (random, { index }) => ${request};
  export const finalReads = (calls) => calls.map(({ input }) => ({ type: "get", key: input.key }));
  ${exported}`;

const onlyWrites = '({ type: "put", key: index })';

describe("outside faults, no request may fail", () => {
  const model = (exported = "", type = 'random.pick(["put", "look"])') => `
    export default { initial: null, step: (state) => ({ state }) };
    export const generate = (random, { index, client }) => ({ type: ${type}, key: index });
    ${exported}`;

  /** `refusal` is an expression for an error code, or for nothing. */
  const service = (refusal: string) => `export default (node) => {
    const [bootMs, hasRestarted] = [node.nowMs, node.nowMs > 0];
    let [hasPeerRestarted, count] = [false, 0];
    if (hasRestarted) for (const to of node.ids) if (to !== node.id) node.send(to, { type: "restarted" });
    const serve = ({ type, key }) => {
      const code = ${refusal};
      return code ? { type: "error", code } : {};
    };
    return { put: serve, look: serve, setup: serve, restarted: () => void (hasPeerRestarted = true) };
  };`;

  test("so a single error without a fault is a witness, and the message shows how to declare it", async () => {
    const { verdict, promises } = await tryService(model(), service("key === 50 && 13"));
    const { reason, calls } = promises.find(({ name }) => name === "answers");
    expect([verdict, calls]).toMatchObject(["invalid", [{ request: { key: 50 } }]]);
    expect(reason).toMatch(/although no fault was active.*definite error, such as code 11/);
  });

  test("also if a fault comes later, or has long ended", async () => {
    expect((await tryService(model(), service("key === 15 && 13"), crash("n0", "3s"))).verdict).toBe("invalid");
    const late = service("key === 65 && 13");
    expect((await tryService(model(), late, crash("n0", "1ms"))).verdict).toBe("valid");
    expect((await tryService(model("export const recoveryMs = 1_000;"), late, crash("n0", "1ms"))).verdict).toBe(
      "invalid",
    );
  });

  test("unless --availability allows it", async () => {
    write("model.mjs", model());
    write("node.mjs", service("key % 4 === 3 && 13"));
    const statusWith = async (share) =>
      (await run(`test --model model.mjs --node-count 1 --time-limit 2 --availability ${share} node.mjs`)).status;
    expect([await statusWith("0.5"), await statusWith("0.9")]).toEqual([0, 1]);
  });

  test("so each node must work again after a fault, unless the model file says otherwise", async () => {
    const program = service("hasPeerRestarted && 13");
    const { verdict, recovery } = await tryService(model(), program, crash("n0"));
    expect(verdict).toBe("invalid");
    expect(recovery.reason).toMatch(/^n[12] still answered .* with the error 13 180 s after the last fault/);
    expect((await tryService(model("export const mustRecover = false;"), program, crash("n0"))).verdict).toBe("valid");
  });

  test.each([
    ["one of the nodes has never worked", 'node.id === "n1" && 13', "random.pick(['put', 'look'])"],
    [
      "a rare request fails for good",
      'hasRestarted && type === "put" && 13',
      "random.chance(1, 100) || index === 0 ? 'put' : 'look'",
    ],
    ["every twelfth request fails for good", "hasRestarted && key % 12 === 0 && 13", "'put'"],
    ["requests fail for good at random", "hasRestarted && (key * 7919) % 101 < 15 && 13", "'put'"],
  ])("a service is invalid if %s", async (_, refusal, type) => {
    const { recovery } = await tryService(
      model("", type),
      service(refusal),
      crash("n0"),
      refusal.includes("n1") ? 2 : 1,
    );
    expect(recovery).toMatchObject({ verdict: "invalid", reason: expect.stringContaining("still answered") });
  });

  test("within the limit, which the model file can set, and the result has the time", async () => {
    const program = service("hasRestarted && node.nowMs < bootMs + 100_000 && 13");
    const { verdict, evidence } = await tryService(model(), program, crash("n0"));
    expect([verdict, Math.floor(evidence.recovery.servedUs / 50_000_000)]).toEqual(["valid", expect.toBeOneOf([1, 2])]);
    expect((await tryService(model("export const recoveryMs = 90_000;"), program, crash("n0"))).verdict).toBe(
      "invalid",
    );
  });

  test.each([
    ["followers always refuse", 'node.id !== "n0" && 11', 3],
    ["another node leads after the fault", '(hasRestarted || node.id !== (hasPeerRestarted ? "n1" : "n0")) && 11', 3],
    ["each node refuses the keys of other shards", 'node.id !== "n" + (key % 7) && 11', 7],
    ["its nodes fail until they have warmed up", "node.nowMs < bootMs + 1_000 && 13", 3],
    ["a rate limit refuses most requests", "node.nowMs % 1_000 > 100 && 11", 1],
    ["each of ten dead connections fails once", "hasRestarted && node.nowMs > 4_000 && (count += 1) <= 10 && 13", 1],
  ])("a service is valid if %s", async (_, refusal, nodes) => {
    const { verdict, recovery } = await tryService(model(), service(refusal), crash("n0"), nodes);
    expect([verdict, recovery.verdict]).toEqual(["valid", "valid"]);
  });

  test.each([
    ["after a fault", '(node.id !== "n" + (key % 3) || hasRestarted) && 11', crash("n0")],
    ["without any fault", 'type === "put" && 14', "[]"],
    ["also if no later request is like it", "key === 30 && 11", "[]"],
  ])("some node must serve a request that others refuse, %s", async (_, refusal, faults) => {
    const { recovery } = await tryService(model(), service(refusal), faults);
    expect(recovery).toMatchObject({
      verdict: "invalid",
      reason: expect.stringMatching(/^No node served .* at n\d, n\d and n\d/),
    });
  });

  test("a request that the generator no longer makes need not work", async () => {
    const withSetup = model("", 'index < 10 ? "setup" : "put"');
    const program = service('type === "setup" && node.nowMs > 2_000 && 13');
    expect((await tryService(withSetup, program, crash("n0"))).verdict).toBe("valid");
  });

  test("also if only the check of the verdict can decide about the final reads", async () => {
    const hard = `const guesses = Array.from({ length: 6_000 }, (_, state) => ({ state }));
      export default {
        initial: null,
        step: (state, { type }) => (type === "get" ? { state, output: state } : state === null ? guesses : { state }),
      };
      export const generate = () => ({ type: "put" });
      export const finalReads = () => [{ type: "get" }];
      export const recoveryMs = 12_000;`;
    const program = `export default ({ nowMs }) => ({
      put: () => (nowMs > 0 ? { type: "error", code: 11 } : {}),
      get: () => ({ value: 3_000 }),
    });`;
    const { promises, recovery } = await tryService(hard, program, crash("n0", "3400ms"), 1);
    expect([promises[0].verdict, recovery?.verdict]).toEqual(["valid", "invalid"]);
  });
});

describe("the final reads", () => {
  /** Each node stores its keys, and sends them to the others when `spread` is called. */
  const replicas = ({ onPut = "", onStart = "", onGet = "" }) => `export default (node) => {
    const keys = new Set(node.saved ?? []);
    const add = (added) => node.save([...added.reduce((all, key) => all.add(key), keys)]);
    const spread = (to = node.ids) => to.forEach((peer) => node.send(peer, { type: "copy", keys: [...keys] }));
    const every = (ms) => node.after(ms, () => (spread(), every(ms)));
    let listeners = node.ids;
    ${onStart};
    return {
      put: ({ key }) => { add([key]); ${onPut}; return {}; },
      copy: (body) => void add(body.keys),
      leave: (_, { src }) => void (listeners = listeners.filter((id) => id !== src)),
      get: ({ key }) => { ${onGet}; return { value: keys.has(key) }; },
    };
  };`;

  test("wait for replicas that poll, up to the limit", async () => {
    const program = replicas({ onStart: "every(60_000)" });
    const { verdict, evidence } = await tryService(storeModel(onlyWrites), program);
    expect([verdict, evidence.finalReads.nodes]).toEqual(["valid", ["n0", "n1", "n2"]]);
    expect(evidence.recovery.agreedUs).toSatisfy((us) => us > 56_000_000 && us < 80_000_000);
    expect((await run("check runs/latest/history.jsonl --model model.mjs")).status).toBe(0);
    const hasty = await tryService(storeModel(onlyWrites, "export const recoveryMs = 30_000;"), program);
    expect(hasty.promises[0]).toMatchObject({
      verdict: "invalid",
      reason: expect.stringMatching(/for 30 s.*recoveryMs/),
    });
  });

  test("are not shrunk to a run whose replicas are only slow", async () => {
    write("model.mjs", storeModel(onlyWrites));
    const onGet = 'if (node.id === "n1" && key === 9) return { value: false }';
    write("node.mjs", replicas({ onStart: "every(30_000)", onGet }));
    const { promises, shrunkFrom } = JSON.parse(
      (await run("test --json --model model.mjs --node-count 2 --time-limit 1 node.mjs")).out,
    );
    expect([promises[0].reason, shrunkFrom]).toEqual([expect.stringMatching(/^Part "9".* 180 s/), expect.anything()]);
  });

  test("find a replica that only a further write would repair", async () => {
    const verdictWith = async (at: string) => {
      const cut = `[{ fault: isolate, target: n1, at: ${at}, for: 1s }]`;
      return (await tryService(storeModel(onlyWrites), replicas({ onPut: "spread()" }), cut)).verdict;
    };
    expect([await verdictWith("1s"), await verdictWith("3s")]).toEqual(["valid", "invalid"]);
  });

  test("find a replica that has all old writes, but gets no new one", async () => {
    const onStart = `if (node.nowMs > 0) node.after(5_000, () => node.ids.forEach((to) => node.send(to, { type: "leave" })));
      const tick = () => node.after(500, () => (spread(listeners), tick()));
      tick()`;
    const { verdict, promises } = await tryService(storeModel(onlyWrites), replicas({ onStart }), crash("n1"));
    expect([verdict, promises[0].calls.at(-1)?.isFinal]).toEqual(["invalid", true]);
  });

  test("may each be answered by another shard, but one must answer", async () => {
    const sharded = (isGone: string) => {
      const refuse = `if (node.id !== "n" + (key % 3) || ${isGone}) return { type: "error", code: 11 }`;
      return replicas({ onStart: "every(500)", onGet: refuse });
    };
    const { verdict, evidence } = await tryService(storeModel(onlyWrites), sharded("false"), crash("n0"));
    expect([verdict, evidence.finalReads.nodes]).toEqual(["valid", []]);
    const { recovery } = await tryService(storeModel(onlyWrites), sharded("key === 7"), crash("n0"));
    expect(recovery).toMatchObject({ verdict: "invalid", reason: expect.stringMatching(/^No node served .*key.*7/) });
  });

  test.each([
    ["fails for a key that it lacks", "!keys.has(key)"],
    ["fails since its restart", "hasRestarted"],
  ])("find a replica that %s, although the others answer", async (_, fails) => {
    const onPut = 'node.ids.forEach((to) => node.send(to, { type: "copy", keys: [key] }))';
    const onGet = `if (${fails}) return { type: "error", code: 13 }`;
    const program = replicas({ onStart: "const hasRestarted = node.nowMs > 0", onPut, onGet });
    const { recovery } = await tryService(
      storeModel(onlyWrites).replace("calls.map", "calls.filter((call) => call.outcome === 'ok').map"),
      program,
      crash("n1"),
    );
    expect(recovery).toMatchObject({ verdict: "invalid", reason: expect.stringMatching(/^n1 still answered “get/) });
  });

  test("must not fail even once in a run without faults", async () => {
    const onGet = 'if (node.nowMs < 15_000) return { type: "error", code: 13 }';
    const { promises } = await tryService(storeModel(onlyWrites), replicas({ onGet }), "[]", 1);
    expect(promises.find(({ name }) => name === "answers")).toMatchObject({
      verdict: "invalid",
      calls: [{ isFinal: true }],
    });
  });

  test("give no verdict if no node serves them, but need not recover", async () => {
    const program = replicas({ onGet: 'return { type: "error", code: 13 }' });
    const model = storeModel(onlyWrites, "export const mustRecover = false;");
    expect((await tryService(model, program, crash("n0"))).verdict).toBe("unknown");
  });

  test.each([
    ["fails", 'node.id === "n1" && 13'],
    ["refuses like all others", "11"],
  ])("also read a node that %s until long after the fault", async (_, code) => {
    const late = `if (node.nowMs > 2_000 && node.nowMs < 40_000 && (${code})) return { type: "error", code: ${code} }`;
    const forgets = 'if (node.id === "n1" && key === 0) return { value: false }';
    const program = replicas({ onStart: "every(500)", onGet: `${late}; ${forgets}` });
    const { verdict, promises } = await tryService(storeModel(onlyWrites), program, crash("n1"));
    expect([verdict, promises[0].reason]).toEqual(["invalid", expect.stringMatching(/^Part "0"/)]);
  });
});

describe("given a node that forwards each request to n0, and a crash that loses some", () => {
  const model = (exported = "") => `export default { initial: null, step: (state) => ({ state }) };
    export const generate = () => ({ type: "work" });
    ${exported}`;
  const forwarder = (timeout = "") => `export default (node) => {
    const open = new Map();
    const end = (id, body) => (open.has(id) && node.reply(open.get(id), body), void open.delete(id));
    return {
      work(_, request) {
        if (node.id === "n0") return {};
        const id = request.src + " " + request.body.msg_id;
        open.set(id, request);
        node.send("n0", { type: "forward", id });
        ${timeout};
      },
      forward: ({ id }, { src }) => void node.send(src, { type: "done", id }),
      done: ({ id }) => end(id, {}),
    };
  };`;

  test("then mustAnswer = false allows that, and the run counts the requests that hang", async () => {
    const lenient = model("export const mustAnswer = false;");
    const { verdict, hangingRequests, figures, caveats } = await tryService(lenient, forwarder(), crash("n0"));
    expect([verdict, hangingRequests > 0, hangingRequests]).toEqual(["valid", true, figures.info]);
    expect(caveats.join()).toContain("mustAnswer");
    expect((await run("run faults.yaml --seed 1")).out).toMatch(/VALID .*\d+ requests? still hung at the end/);
  });

  test("then it is invalid by default, unless the node gives up with an error", async () => {
    const { promises } = await tryService(model(), forwarder(), crash("n0"));
    expect(promises.find(({ name }) => name === "liveness").reason).toMatch(/never answered.*The node stayed up/);
    const patient = forwarder('node.after(120_000, () => end(id, { type: "error", code: 0 }))');
    expect(await tryService(model(), patient, crash("n0"))).toMatchObject({ verdict: "valid", hangingRequests: 0 });
  });

  test("then a node is not blamed for the requests that its own crash has lost", async () => {
    const slow =
      "export default (node) => ({ work: (_, request) => void node.after(300, () => node.reply(request, {})) });";
    const { verdict, figures } = await tryService(model(), slow, crash("n0"));
    expect([verdict, figures.info > 0]).toEqual(["valid", true]);
  });
});
