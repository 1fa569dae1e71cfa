import { describe, expect, it } from "vitest";
import { createRandom } from "../random.ts";
import type { Request } from "../transport/protocol.ts";
import { keyValueCall } from "./key-value-call.ts";
import { createClientPool } from "./pool.ts";

const increment = keyValueCall({ op: "add", key: "x", value: 1 });

/** Creates a pool, and a cluster that opens sessions 1, 2, ... and answers each command with its request number. */
function poolAndCluster(inFlightMax: number) {
  const pool = createClientPool({ name: "c1", random: createRandom(1), inFlightMax });
  const results = new Map<number, unknown>();
  const pending: Request[] = [];
  let sessions = 0;

  function drain(): void {
    const { requests, finished } = pool.drain();
    pending.push(...requests);
    for (const { handle, outcome } of finished) {
      if (results.has(handle)) throw new Error(`Call ${handle} finished twice.`);
      results.set(handle, outcome.type);
    }
  }

  return {
    pool,
    results,
    pending,
    submit(): number {
      const handle = pool.submit(increment, 0);
      drain();
      return handle;
    },
    /** Answers all outstanding requests, the latest first. */
    answerAll(): void {
      for (const request of pending.splice(0).reverse()) {
        const value = request.type === "register" ? ++sessions : request.request;
        pool.receive({ client: "c1", request: request.request, outcome: { kind: "ok", value } }, 0);
        drain();
      }
    },
    sessions: () => sessions,
  };
}

describe("a pool of sessions", () => {
  it("given few calls, when they are submitted, then one session is enough", () => {
    const { submit, answerAll, sessions, results, pool } = poolAndCluster(2_000);
    for (let count = 0; count < 100; count += 1) submit();
    answerAll();
    answerAll();
    expect(sessions()).toBe(1);
    expect(results.size).toBe(100);
    expect(pool.load()).toBe(0);
  });

  it("given a limit of 1,500 calls, when 1,500 are submitted at once, then all are outstanding, in three sessions", () => {
    const { submit, answerAll, pending, sessions, results } = poolAndCluster(1_500);
    const handles = Array.from({ length: 1_500 }, submit);
    expect(new Set(handles).size).toBe(1_500);
    answerAll();
    expect(sessions()).toBe(3);
    expect(pending).toHaveLength(1_500);
    expect(new Set(pending.map(({ request }) => request)).size).toBe(1_500);
    answerAll();
    expect([...results.keys()].sort()).toEqual([...handles].sort());
  });

  it("given a full pool, when more calls are submitted, then they wait, and all are answered in the end", () => {
    const { submit, answerAll, pending, results } = poolAndCluster(600);
    for (let count = 0; count < 1_500; count += 1) submit();
    answerAll();
    expect(pending.length).toBeLessThanOrEqual(600);
    for (let round = 0; round < 10; round += 1) answerAll();
    expect(results.size).toBe(1_500);
    expect(new Set(results.values())).toEqual(new Set(["ok"]));
  });

  it("given replies to unknown requests, when they arrive, then they are ignored", () => {
    const { pool, submit, results } = poolAndCluster(600);
    submit();
    for (const request of [0, 2, 1_099_511_627_777, Number.MAX_SAFE_INTEGER]) {
      pool.receive({ client: "c1", request, outcome: { kind: "ok", value: 1 } }, 0);
    }
    expect(results.size).toBe(0);
    expect(pool.drain()).toMatchObject({ requests: [], finished: [] });
  });
});
