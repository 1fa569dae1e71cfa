/** `adrift test --model` and the end of a run: recovery, agreement, and requests that hang after a fault. */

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

describe("each kind of request must work again", () => {
  const model = (exported = "", type = 'random.pick(["put", "look"])') => `
    export default { initial: null, step: (state) => ({ state }) };
    export const generate = (random, { index, client }) => ({ type: ${type}, key: index });
    ${exported}`;

  /** `refusal` is an expression for an error code, or for nothing. */
  const service = (refusal: string) => `export default (node) => {
    const [bootMs, hasRestarted] = [node.nowMs, node.nowMs > 0];
    let hasPeerRestarted = false;
    if (hasRestarted) for (const to of node.ids) if (to !== node.id) node.send(to, { type: "restarted" });
    const serve = ({ type, key }) => {
      const code = ${refusal};
      return code ? { type: "error", code } : {};
    };
    return { put: serve, look: serve, setup: serve, restarted: () => void (hasPeerRestarted = true) };
  };`;

  test("at as many nodes as before, unless the model file says otherwise", async () => {
    const program = service("hasPeerRestarted && 11");
    const { verdict, recovery } = await tryService(model(), program, crash("n0"));
    expect(verdict).toBe("invalid");
    expect(recovery.reason).toMatch(/worked at 3 nodes before, but only at n0 in the 180 s .* at n1 and n2/);
    expect((await tryService(model("export const mustRecover = false;"), program, crash("n0"))).verdict).toBe("valid");
  });

  test("also if the first fault comes before any request", async () => {
    const { recovery } = await tryService(model(), service("hasPeerRestarted && 11"), crash("n0", "1ms"));
    expect(recovery.verdict).toBe("invalid");
  });

  test("also a rare one, while the others work", async () => {
    const rare = model("", 'random.chance(1, 10) ? "put" : "look"');
    const { recovery } = await tryService(rare, service('hasRestarted && type === "put" && 13'), crash("n0"), 1);
    expect(recovery).toMatchObject({ verdict: "invalid", reason: expect.stringMatching(/^"put" worked at 1 node/) });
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
    ["another node leads after the fault", '(hasRestarted || node.id !== (hasPeerRestarted ? "n1" : "n0")) && 13', 3],
    ["the leader has changed before the fault", 'node.id !== (node.nowMs < 1_000 ? "n1" : "n2") && 11', 3],
    ["each node refuses the keys of other shards", 'node.id !== "n" + (key % 7) && 11', 7],
    ["shards answer other keys with an indefinite error", 'node.id !== "n" + (key % 5) && 13', 5],
  ])("a service is valid if %s", async (_, refusal, nodes) => {
    const { verdict, recovery } = await tryService(model(), service(refusal), crash("n0"), nodes);
    expect([verdict, recovery.verdict]).toEqual(["valid", "valid"]);
  });

  test("a kind that fails at the only node to which it is sent gives no verdict", async () => {
    const program = service('type === "put" && (node.id !== "n0" || hasRestarted) && 11');
    const ofOneClient = model("", 'client === 0 ? "put" : "look"');
    const { recovery } = await tryService(ofOneClient, program, crash("n0"));
    expect(recovery).toMatchObject({
      verdict: "unknown",
      reason: expect.stringContaining("No client sends such requests to n1 and n2"),
    });
    const line = "test --json --model model.mjs --node-count 3 --concurrency 1 --nemesis crash --runs 3 node.mjs";
    write("model.mjs", model());
    expect(JSON.parse((await run(line)).out).verdict).toBe("unknown");
  });

  test("an error that the same load causes without faults gives no verdict", async () => {
    const { recovery } = await tryService(model(), service('type === "put" && key > 60 && 11'), crash("n0", "1s"), 1);
    expect(recovery).toMatchObject({
      verdict: "unknown",
      reason: expect.stringContaining("also fail without a fault"),
    });
  });

  test("but not a kind that the generator no longer makes", async () => {
    const withSetup = model("", 'index < 10 ? "setup" : "put"');
    const program = service('type === "setup" && node.nowMs > 2_000 && 13');
    const { verdict, recovery } = await tryService(withSetup, program, crash("n0"));
    expect([verdict, recovery.reason]).toEqual(["valid", expect.stringContaining('"setup", so they were not tried')]);
  });

  test("and also a kind that the generator makes only rarely", async () => {
    const withRare = model("", 'index < 10 || random.chance(1, 200) ? "look" : "put"');
    const program = service('type === "look" && hasRestarted && 13');
    const { verdict, recovery } = await tryService(withRare, program, crash("n0"), 1);
    expect([verdict, recovery.reason]).toEqual(["invalid", expect.stringMatching(/^"look" worked at 1 node before/)]);
  });

  test("a kind that fails after the fault, and is then no longer made, gives no verdict", async () => {
    const untilError = `
      export default { initial: null, step: (state) => ({ state }) };
      const hasFailedLate = (calls) => calls.some((call) => call.outcome === "fail" && call.start > 4_500_000);
      export const generate = (random, { calls }) => ({ type: !hasFailedLate(calls) && random.chance(1, 2) ? "look" : "put" });`;
    const program = service('type === "look" && hasRestarted && 11');
    const { verdict, recovery } = await tryService(untilError, program, crash("n0"), 1);
    expect([verdict, recovery.reason]).toEqual(["unknown", expect.stringMatching(/^"look" has not worked again/)]);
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

  test("a refusal that the data may explain gives no verdict", async () => {
    const { verdict, recovery } = await tryService(
      model(),
      service('type === "put" && key > 60 && 14'),
      crash("n0"),
      1,
    );
    expect([verdict, recovery.reason]).toEqual(["unknown", expect.stringContaining("the data the reason")]);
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

  test("do not wait for a right answer to a request that the generator sends too", async () => {
    const lagging = replicas({ onGet: "if (node.nowMs > 5_000 && node.nowMs < 30_000) return { value: false }" });
    const withReads = storeModel('({ type: index % 2 ? "get" : "put", key: index >> 1 })');
    expect((await tryService(withReads, lagging, "[]", 1)).verdict).toBe("invalid");
    expect((await tryService(storeModel(onlyWrites), lagging, "[]", 1)).verdict).toBe("valid");
  });

  test("may each be answered by another shard, but one must answer", async () => {
    const sharded = (isGone: string) => {
      const refuse = `if (node.id !== "n" + (key % 3) || ${isGone}) return { type: "error", code: 11 }`;
      return replicas({ onStart: "every(500)", onGet: refuse });
    };
    const { verdict, evidence } = await tryService(storeModel(onlyWrites), sharded("false"), crash("n0"));
    expect([verdict, evidence.finalReads.nodes]).toEqual(["valid", []]);
    const { recovery } = await tryService(storeModel(onlyWrites), sharded("key === 7"), crash("n0"));
    expect(recovery).toMatchObject({ verdict: "invalid", reason: expect.stringMatching(/^No node answered .*key.*7/) });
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
    expect(recovery).toMatchObject({ verdict: "invalid", reason: expect.stringMatching(/^3 nodes answered .* at n1/) });
  });

  test("give no verdict if no such read has ever worked", async () => {
    const program = replicas({ onGet: 'return { type: "error", code: 13 }' });
    expect((await tryService(storeModel(onlyWrites), program, crash("n0"))).verdict).toBe("unknown");
  });

  test("also read a node that is the last to recover", async () => {
    const late =
      'if (node.id === "n1" && node.nowMs > 2_000 && node.nowMs < 40_000) return { type: "error", code: 11 }';
    const forgets = 'if (node.id === "n1" && key === 0) return { value: false }';
    const program = replicas({ onStart: "every(500)", onPut: late.replace("11", "13"), onGet: `${late}; ${forgets}` });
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
  const demanding = model("export const mustAnswer = true;");

  test("then the run is valid, and counts the requests that hang", async () => {
    const { verdict, hangingRequests, figures, caveats } = await tryService(model(), forwarder(), crash("n0"));
    expect([verdict, hangingRequests > 0, hangingRequests]).toEqual(["valid", true, figures.info]);
    expect(caveats.join()).toContain("mustAnswer");
    expect((await run("run faults.yaml --seed 1")).out).toMatch(/VALID .*\d+ requests? still hung at the end/);
  });

  test("then it is invalid with mustAnswer, unless the node gives up with an error", async () => {
    const { promises } = await tryService(demanding, forwarder(), crash("n0"));
    expect(promises.find(({ name }) => name === "liveness").reason).toMatch(/never answered.*The node stayed up/);
    const patient = forwarder('node.after(120_000, () => end(id, { type: "error", code: 0 }))');
    expect(await tryService(demanding, patient, crash("n0"))).toMatchObject({ verdict: "valid", hangingRequests: 0 });
  });

  test("then mustAnswer does not blame a node for the requests that its own crash has lost", async () => {
    const slow =
      "export default (node) => ({ work: (_, request) => void node.after(300, () => node.reply(request, {})) });";
    const { verdict, figures } = await tryService(demanding, slow, crash("n0"));
    expect([verdict, figures.info > 0]).toEqual(["valid", true]);
  });
});
