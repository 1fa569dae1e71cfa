/** What the end of a run finds, and how long it waits. */

import { expect, test } from "vitest";
import { createRandom } from "../../../../device/random.ts";
import { EventQueue } from "../../../../sim/kernel/queue.ts";
import { parseExperiment } from "../../../experiment/experiment.ts";
import { meshBench } from "../../plan/node-bench.ts";
import { workloads } from "../../plan/workloads/index.ts";
import { linearizableStore } from "../../plan/workloads/registers.ts";
import { evidenceRows } from "../../report/evidence.ts";
import { noFaults, tryProgram } from "../../run/run.fixture.ts";
import { judgeRun } from "../../verdict/judge.ts";
import { Clients } from "../clients.ts";
import { endBuiltIn } from "./built-in.ts";
import { start } from "./routine.ts";

const second = 1_000_000;
const { faults: scheduled } = parseExperiment(
  "duration: 10s\nfaults: [{ fault: crash, target: n0, at: 9s, for: 100ms }]",
  "tried.yaml",
);
const options = { bench: meshBench(1), scheduled, requestsPerSecond: 100 };
const refusal = (code) => ({ type: "error", code });

/** A store on one node. After its crash it has lost some keys, and refuses requests for a while. */
function store({ loses = (_key) => false, recoveryMs = 0 } = {}) {
  return (node) => {
    const values = new Map(node.saved?.filter(([key]) => !loses(key)));
    let isReady = node.saved === null || recoveryMs === 0;
    node.after(recoveryMs + 1, () => {
      isReady = true;
    });
    const set = (key, value) => {
      node.save([...values.set(key, value)]);
      return {};
    };
    const step = ([kind, key, value]) => {
      if (kind === "append") set(key, [...(values.get(key) ?? []), value]);
      return [kind, key, value ?? values.get(key) ?? null];
    };
    const ifReady = (handle) => (body) => (isReady ? handle(body) : refusal(11));
    return {
      read: ifReady(({ key }) => (values.has(key) ? { value: values.get(key) } : refusal(20))),
      write: ifReady(({ key, value }) => set(key, value)),
      cas: ifReady(({ key, from, to }) => (values.get(key) === from ? set(key, to) : refusal(22))),
      txn: ifReady(({ txn }) => ({ txn: txn.map(step) })),
    };
  };
}

test.each(["lin-kv", "txn-list-append"])(
  "given %s, then the loss of a key that is no longer in use is found",
  async (workload) => {
    expect((await tryProgram(workload, store(), options)).verdict).toBe("valid");
    expect((await tryProgram(workload, store({ loses: (key) => key === 0 }), options)).verdict).toBe("invalid");
  },
);

test("given a store that needs 50 s to recover, then it is valid, and the verdict says what it rests on", async () => {
  const { verdict, result } = await tryProgram("lin-kv", store({ recoveryMs: 50_000 }), options);
  expect(verdict).toBe("valid");
  expect(Object.fromEntries(evidenceRows(result))).toEqual({
    faults: "1 crash",
    "their effect": "1 process killed",
    "not tried": expect.stringMatching(/^partition, one-way, noise, pause, power-cut/),
    succeeded: expect.stringMatching(/^0 of \d+ requests during faults, 0 of \d+ after them$/),
    "final reads": "every key at each node: 8 answers",
  });
});

test("given a store that never recovers, then it is unknown, or invalid if any availability is demanded", async () => {
  const { verdict, promises, result } = await tryProgram("lin-kv", store({ recoveryMs: 1e9 }), options);
  expect([verdict, promises.at(-1).reason]).toEqual(["unknown", expect.stringMatching(/^n0 did not answer .* 60 s/)]);
  expect(judgeRun(result, { ...noFaults, workload: linearizableStore, availability: 0.1 }).verdict).toBe("invalid");
});

/** The end of a run of servers that answer after `delayUs` with `answerOf(node, nowUs)`, or not at all after `null`. */
function endWith(
  name,
  answerOf,
  { calls = [{ node: "n0", outcome: "ok", request: { type: "other" }, answer: {} }], delayUs = 0, ...conditions } = {},
) {
  const queue = new EventQueue();
  const receivers = new Map();
  const world = {
    queue,
    attach: (client, receive) => receivers.set(client, receive),
    get nowUs() {
      return queue.nowUs;
    },
  };
  const clients = new Clients(world, workloads[name], ({ src, dest, body }) => {
    const answer = answerOf(dest, queue.nowUs);
    const reply = { src: dest, dest: src, body: { ...answer, in_reply_to: body.msg_id } };
    if (answer !== null) queue.at(queue.nowUs + delayUs, () => receivers.get(src)(reply));
  });
  const requests = workloads[name].start(createRandom(1), {});
  for (let count = 0; count < 50; count += 1) requests.next(0);
  const boards = {
    quietSinceUs: () => 0,
    stalledUs: () => 0,
    hasResigned: () => false,
    isDamaged: () => false,
    ...conditions,
  };
  let [names, ended] = [0, null];
  const parts = { world, clients, requests, calls, boards, patienceUs: second, newClient: () => `c${names++}` };
  const settings = { workload: workloads[name], bench: meshBench(2), network: {}, requestsPerSecond: 20 };
  start(endBuiltIn(settings, parts), (recovery) => {
    ended = { ...recovery, seconds: Math.floor(recovery.toUs / second) };
  });
  while (queue.step());
  return ended;
}

const value = { type: "read_ok", value: [] };
const atN1 = (answer) => (node) => (node === "n1" ? answer : value);

test("a server may refuse the final reads if another one answers them, but it may not hang, unless its files are damaged", () => {
  expect(endWith("lin-kv", atN1(refusal(11)))).toMatchObject({ answering: ["n0"], lacking: [], seconds: 2 });
  expect(endWith("lin-kv", atN1(null))).toMatchObject({ answering: ["n0"], lacking: ["n1"] });
  expect(endWith("lin-kv", atN1(null), { hasResigned: () => true })).toMatchObject({ answering: ["n0"], lacking: [] });
});

test("the quiet time of a set begins when all servers answer, and stalls of the machine extend it", () => {
  const late = (node, nowUs) => (node === "n1" && nowUs < 30 * second ? refusal(11) : value);
  expect(endWith("g-set", late)).toMatchObject({ lacking: [], seconds: 40 });
  expect(endWith("g-set", late, { stalledUs: () => 7 * second })).toMatchObject({ seconds: 47, hasSettled: true });
  expect(endWith("g-set", atN1(refusal(11)))).toMatchObject({ lacking: ["n1"], seconds: 60 });
});

test("a server hangs also if its adapter answers with code 0, or refuses in between", () => {
  const mixed = (node, nowUs) => (node === "n1" ? refusal(nowUs % second < second / 2 ? 11 : 0) : value);
  expect(endWith("lin-kv", atN1(refusal(0))).lacking).toEqual(["n1"]);
  expect(endWith("lin-kv", mixed).lacking).toEqual(["n1"]);
  expect(endWith("lin-kv", atN1(refusal(0)), { hasResigned: () => true })).toMatchObject({ lacking: [], seconds: 2 });
});

test.each([null, refusal(0)])("a server that answers %j for 58 s is waited for", (answer) => {
  const recovering = (later) => (node, nowUs) => atN1(nowUs < 58 * second ? answer : later)(node);
  expect(endWith("lin-kv", recovering(value))).toMatchObject({ answering: ["n0", "n1"], lacking: [] });
  expect(endWith("lin-kv", recovering(refusal(11)))).toMatchObject({ answering: ["n0"], lacking: [] });
});

test.each(["lin-kv", "g-set"])("a server of %s that needs 25 s for each read is read", (name) => {
  expect(endWith(name, () => value, { delayUs: 25 * second })).toMatchObject({ answering: ["n0", "n1"], lacking: [] });
});

test("a server must not refuse for good if all have served together, unless its files are damaged", () => {
  const after = (outcomes, conditions = {}) => {
    const calls = outcomes.split(", ").map((each) => ({ node: each.slice(0, 2), outcome: each.slice(3) }));
    return endWith("lin-kv", atN1(refusal(11)), { calls, ...conditions });
  };
  expect(after("n0 ok, n1 ok, n1 fail")).toMatchObject({ lacking: ["n1"], seconds: 60 });
  expect(after("n1 fail, n0 ok, n1 ok, n1 ok, n0 ok").lacking).toEqual(["n1"]);
  expect(after("n0 fail, n1 ok, n0 ok, n0 ok, n1 fail")).toMatchObject({ lacking: [], seconds: 2 });
  expect(after("n0 ok, n1 ok", { isDamaged: () => true })).toMatchObject({ lacking: [], seconds: 2 });
});
