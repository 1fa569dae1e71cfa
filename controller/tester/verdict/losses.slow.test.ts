/** Planted losses are counted, and late, overwritten or unacknowledged writes are not. */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { workloads } from "../plan/workloads/index.ts";
import { measureRun } from "../report/costs.ts";
import { testDocument } from "../report/document.ts";
import { renderTestReport } from "../report/html.ts";
import { testText } from "../report/text.ts";
import { tryProgram } from "../run/run.fixture.ts";

const error = (code) => ({ type: "error", code });
const valuesOf = (log, key = null) => log.filter(([each]) => each === key).map(([, value]) => value);
const put = (log, value, key = null) => {
  log.push([key, value]);
  return {};
};
const transactions = (read) => ({
  txn: (log, { txn }) => ({
    txn: txn.map(([kind, key, value]) => {
      if (kind !== "r") put(log, value, key);
      return [kind, key, value ?? read(valuesOf(log, key))];
    }),
  }),
});
const set = {
  add: (log, { element }) => put(log, true, element),
  remove: (log, { element }) => put(log, false, element),
  read: (log) => ({ value: [...new Map(log)].flatMap(([element, isIn]) => (isIn ? [element] : [])) }),
};
const counter = {
  add: (log, { delta }) => put(log, delta),
  read: (log) => ({ value: valuesOf(log).reduce((sum, delta) => sum + delta, 0) }),
};

/** Correct servers, whose whole state is a log with one entry for each write. */
const servers = {
  "txn-list-append": transactions((values) => values),
  "txn-rw-register": transactions((values) => values.at(-1) ?? 0),
  "lin-kv": {
    read: (log, { key }) => (valuesOf(log, key).length > 0 ? { value: valuesOf(log, key).at(-1) } : error(20)),
    write: (log, { key, value }) => put(log, value, key),
    cas: (log, { key, from, to }) => (valuesOf(log, key).at(-1) === from ? put(log, to, key) : error(22)),
  },
  "g-set": set,
  set,
  "g-counter": counter,
  "pn-counter": counter,
  broadcast: { broadcast: (log, { message }) => put(log, message), read: (log) => ({ messages: valuesOf(log) }) },
  text: {
    insert: (log, { letter }) => put(log, letter),
    delete: () => ({ letter: "" }),
    read: (log) => ({ text: valuesOf(log).join("") }),
  },
  lock: {
    acquire: (_log, _body, turn) => ({ token: turn }),
    release: () => ({}),
    write: (log, { token, value }) => (log.some(([newer]) => newer > token) ? error(22) : put(log, value, token)),
    read: (log) => ({ value: log.at(-1)?.[1] ?? 0 }),
  },
  kafka: {
    send: (log, { key, msg }) => ({ offset: valuesOf(log, key).length, ...put(log, msg, key) }),
    poll: (log, { offsets }) => ({
      msgs: Object.fromEntries(
        Object.keys(offsets).map((key) => [key, [...valuesOf(log, key).entries()].slice(offsets[key])]),
      ),
    }),
    commit_offsets: () => ({}),
    list_committed_offsets: () => ({ offsets: {} }),
  },
};

/** Three nodes share one log. Its last `lost` writes are hidden from the final reads until `backMs`, except at the node `keeper`. */
function run(name, { lost = 0, backMs = 1e9, keeper = "", isFlaky = false, ...options }) {
  const log: [key: unknown, value: unknown][] = [];
  let [turn, isHidden] = [0, false];
  const start = (...parameters) => {
    const requests = workloads[name].start(...parameters);
    let isOver = false;
    const final = (previous) => {
      isHidden ||= !isOver;
      isOver = true;
      return requests.final(previous);
    };
    const [next, completed] = [requests.next.bind(requests), requests.completed?.bind(requests)];
    return { next, completed, final, readBack: requests.readBack };
  };
  const program = (node) => {
    node.after(backMs, () => {
      isHidden = false;
    });
    const serve = (handle) => (body) => {
      turn += 1;
      if (isHidden) return handle(node.id === keeper ? log : log.slice(0, log.length - lost), body);
      if (isFlaky && turn % 11 === 0) return error(0);
      const answer = handle(log, body, turn);
      return isFlaky && turn % 7 === 0 ? error(0) : answer;
    };
    const handlers = Object.entries(servers[name]).map(([type, handle]) => [type, serve(handle)]);
    return { topology: () => ({}), ...Object.fromEntries(handlers) };
  };
  const usual = { network: {}, model: "read-committed", durationUs: 2_000_000, requestsPerSecond: 60 };
  return tryProgram(name, program, { ...usual, workload: { ...workloads[name], start }, ...options });
}

const forLosses = (check) =>
  fc.assert(fc.property(fc.record({ seed: fc.nat(), lost: fc.integer({ min: 1, max: 6 }) }), check), {
    numRuns: 3,
  });

describe.each(Object.keys(servers))("%s", (name) => {
  const canCancel = ["set", "g-counter", "pn-counter"].includes(name);

  test("the count is at most the planted loss, and exact for one client unless writes can cancel", () =>
    forLosses(async (planted) => {
      expect((await run(name, { ...planted, isFlaky: true })).lostWrites).toBeLessThanOrEqual(planted.lost);
      if (canCancel) return;
      const { verdict, lostWrites } = await run(name, { ...planted, clientCount: 1 });
      expect([verdict, lostWrites]).toEqual(["invalid", planted.lost]);
    }));

  test("unknown outcomes, and writes that one node has, are not lost", () =>
    forLosses(async (planted) => {
      expect((await run(name, { ...planted, lost: 0, isFlaky: true })).lostWrites).toBe(0);
      expect((await run(name, { ...planted, keeper: "n2" })).lostWrites).toBe(0);
    }));

  test("only linearizability forbids writes that are 55 s late, and losses that are allowed", async () => {
    const verdict = name === "lin-kv" ? "invalid" : "valid";
    expect((await run(name, { lost: 9, backMs: 57_000 })).verdict).toBe(verdict);
    const allowed = await run(name, { lost: 9, network: { allowsLostWrites: true } });
    expect([allowed.verdict, allowed.lostWrites > 0]).toEqual([verdict, true]);
  });
});

test("a weak model may order a write before an earlier one at another node", () => {
  const call = (node, at, step) => {
    const [body, times] = [
      { type: "txn", txn: [step] },
      { invokedAtUs: at, completedAtUs: at + 1 },
    ];
    return { node, request: body, answer: body, outcome: "ok", isFinal: step[0] === "r", ...times };
  };
  const calls = (node) => [call("n0", 0, ["w", 0, 1]), call(node, 2, ["w", 0, 2]), call("n0", 4, ["r", 0, 1])];
  expect(["n0", "n1"].map((node) => workloads["txn-rw-register"].losses(calls(node)).count)).toEqual([1, 0]);
});

test("without a network the model decides, and every output has the count", async () => {
  const { result, ...judged } = await run("txn-list-append", { lost: 9, network: undefined });
  const costs = measureRun(result, workloads["txn-list-append"]);
  const testRun = { result, judged, costs, runs: 1, realTime: null, difference: null };
  expect(testDocument(testRun)).toMatchObject({ verdict: "valid", lostWrites: 9 });
  expect(testText(testRun, { columns: 100, paint: (_, text) => text })).toMatch(/^.*VALID.*lack 9 acknowledged writes/);
  const about = { name: "", startedAt: "2026-01-01T00:00:00Z", commandLine: "" };
  expect(renderTestReport(testRun, about)).toMatch(/lost writes(<[^>]*>|\s)+9</);
});
