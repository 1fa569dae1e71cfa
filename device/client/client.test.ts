import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { createRandom } from "../random.ts";
import type { Outcome, Request } from "../transport/protocol.ts";
import { type Call, type ClientOptions, createClient } from "./client.ts";
import { keyValueCall } from "./key-value-call.ts";

const increment = keyValueCall({ op: "add", key: "x", value: 1 });
const readX = keyValueCall({ op: "read", key: "x" });

/** Creates a client whose requests the test answers. */
function testClient(options: Partial<ClientOptions> = {}) {
  const client = createClient({ name: "c1", random: createRandom(1), options });
  const harness = {
    client,
    nowUs: 0,

    /** All requests published so far, and all outcomes by handle. */
    published: [] as Request[],
    repeated: [] as Request[],
    finished: new Map<number, unknown>(),

    submit(call: Call = increment): number {
      const handle = client.submit(call, harness.nowUs);
      harness.drain();
      return handle;
    },
    answer(request: Request, outcome: Outcome): void {
      client.receive({ client: "c1", request: request.request, outcome }, harness.nowUs);
      harness.drain();
    },
    /** Advances the time and ticks the client at its deadlines. */
    wait(durationUs: number): void {
      const endUs = harness.nowUs + durationUs;
      for (let nextUs = client.nextDeadlineUs(); nextUs !== null && nextUs <= endUs; nextUs = client.nextDeadlineUs()) {
        harness.nowUs = Math.max(harness.nowUs, nextUs);
        client.tick(harness.nowUs);
        harness.drain();
      }
      harness.nowUs = endUs;
    },
    drain(): void {
      const { requests, repeated, finished } = client.drain();
      harness.published.push(...requests);
      harness.repeated.push(...repeated);
      for (const { handle, outcome } of finished) {
        if (harness.finished.has(handle)) throw new Error(`Call ${handle} finished twice.`);
        harness.finished.set(handle, outcome);
      }
    },
    /** The latest request. */
    latest(): Request {
      const request = harness.published.at(-1);
      if (request === undefined) throw new Error("The client has published nothing.");
      return request;
    },
    /** Answers the registration that must be the latest request. */
    openSession(number: number): void {
      expect(harness.latest()).toMatchObject({ type: "register" });
      harness.answer(harness.latest(), ok(number));
    },
  };
  return harness;
}

const ok = (value: number | null): Outcome => ({ kind: "ok", value });
const retry: Outcome = { kind: "retry", error: "This board does not lead.", leader: null };
const sessionExpired: Outcome = { kind: "sessionExpired" };

describe("commands", () => {
  it("given a new client, when a command is submitted, then it opens a session, sends the command and reports the result", () => {
    const c = testClient();
    const handle = c.submit();
    expect(c.published).toEqual([{ type: "register", client: "c1", request: 1 }]);
    c.openSession(7);
    expect(c.latest()).toEqual({
      type: "command",
      client: "c1",
      request: 2,
      session: 7,
      firstPending: 2,
      machine: "kv",
      command: { op: "add", key: "x", value: 1 },
    });
    c.answer(c.latest(), ok(1));
    expect(c.finished.get(handle)).toEqual({ type: "ok", result: 1 });
    expect(c.client.nextDeadlineUs()).toBeNull();
  });

  it("given an open session, when one command follows another, then no second session is opened", () => {
    const c = testClient();
    c.submit();
    c.openSession(7);
    c.answer(c.latest(), ok(1));
    c.submit();
    expect(c.latest()).toMatchObject({ type: "command", request: 3, session: 7, firstPending: 3 });
  });

  it("given two commands at once, when only one may be outstanding, then the second waits for the first", () => {
    const c = testClient();
    c.submit();
    const second = c.submit();
    c.openSession(7);
    expect(c.published).toHaveLength(2);
    c.answer(c.latest(), ok(1));
    expect(c.published).toHaveLength(3);
    c.answer(c.latest(), ok(2));
    expect(c.finished.get(second)).toEqual({ type: "ok", result: 2 });
  });

  it("given a limit of three, when commands are answered out of order, then firstPending is the lowest unanswered one", () => {
    const c = testClient({ outstandingMax: 3 });
    for (let count = 0; count < 5; count += 1) c.submit();
    c.openSession(7);
    const [, two, three, four] = c.published;
    if (!two || !three || !four) throw new Error("Three commands should be outstanding.");
    expect([two, three, four]).toMatchObject([{ request: 2 }, { request: 3 }, { request: 4 }]);
    expect([two, three, four]).toMatchObject([{ firstPending: 2 }, { firstPending: 2 }, { firstPending: 2 }]);
    c.answer(three, ok(1));
    expect(c.latest()).toMatchObject({ request: 5, firstPending: 2 });
    c.answer(two, ok(2));
    expect(c.latest()).toMatchObject({ request: 6, firstPending: 4 });
  });

  it("given a refusal by the machine, when it arrives, then the command had no effect", () => {
    const c = testClient();
    const handle = c.submit();
    c.openSession(7);
    c.answer(c.latest(), { kind: "refused", error: "No." });
    expect(c.finished.get(handle)).toEqual({ type: "fail", error: "No." });
  });

  it("given a query, when it is submitted, then it is sent without a session", () => {
    const c = testClient();
    const handle = c.submit(keyValueCall({ op: "read", key: "x" }, "stale"));
    expect(c.published).toEqual([
      { type: "query", client: "c1", request: 1, machine: "kv", query: { op: "read", key: "x" }, mode: "stale" },
    ]);
    c.answer(c.latest(), ok(null));
    expect(c.finished.get(handle)).toEqual({ type: "ok", result: null });
  });
});

describe("lost, repeated and late replies", () => {
  it("given a lost reply, when the attempt times out, then the same request is sent again, and its answer counts", () => {
    const c = testClient({ attemptTimeoutUs: 100_000 });
    const handle = c.submit();
    c.openSession(7);
    c.wait(130_000);
    expect(c.published).toHaveLength(3);
    expect(c.published[2]).toEqual(c.published[1]);
    expect(c.repeated).toEqual([c.published[2]]);
    c.answer(c.latest(), ok(1));
    expect(c.finished.get(handle)).toEqual({ type: "ok", result: 1 });
  });

  it("given a busy cluster, when its answers take longer than an attempt, then later commands are not sent twice", () => {
    const c = testClient({ attemptTimeoutUs: 100_000 });
    c.submit();
    c.openSession(7);
    c.wait(300_000);
    c.answer(c.latest(), ok(1));
    c.submit();
    const sent = c.published.length;
    c.wait(300_000);
    expect(c.published).toHaveLength(sent);
    c.answer(c.latest(), ok(2));
    expect(c.finished.size).toBe(2);
  });

  it("given no replies at all, when time passes, then the pause between attempts doubles, up to a maximum", () => {
    const c = testClient({ attemptTimeoutUs: 100_000, attemptTimeoutUsMax: 400_000, deadlineUs: 10_000_000 });
    c.submit(readX);
    const pausesUs: number[] = [];
    for (let lastUs = 0; pausesUs.length < 5;) {
      const nextUs = c.client.nextDeadlineUs() ?? 0;
      c.wait(nextUs - lastUs);
      pausesUs.push(nextUs - lastUs);
      lastUs = nextUs;
    }
    for (const [position, aboutUs] of [100_000, 200_000, 400_000, 400_000, 400_000].entries()) {
      expect(pausesUs[position]).toBeGreaterThanOrEqual(0.75 * aboutUs);
      expect(pausesUs[position]).toBeLessThanOrEqual(1.25 * aboutUs);
    }
    expect(c.published).toHaveLength(6);
  });

  it("given an answered command, when its reply arrives again during the next command, then it is ignored", () => {
    const c = testClient();
    c.submit();
    c.openSession(7);
    const first = c.latest();
    c.answer(first, ok(1));
    c.answer(first, ok(1));
    const second = c.submit();
    c.answer(first, ok(1));
    c.answer(first, sessionExpired);
    expect(c.finished.has(second)).toBe(false);
    c.answer(c.latest(), ok(2));
    expect(c.finished.get(second)).toEqual({ type: "ok", result: 2 });
  });

  it("given a registration sent twice, when both are answered, then the first session is used and the second ignored", () => {
    const c = testClient({ attemptTimeoutUs: 100_000 });
    c.submit();
    c.wait(130_000);
    expect(c.published[1]).toEqual(c.published[0]);
    const registration = c.latest();
    c.openSession(7);
    c.answer(registration, ok(9));
    expect(c.latest()).toMatchObject({ type: "command", session: 7 });
  });

  it("given a reply to another client, when it arrives, then it is ignored", () => {
    const c = testClient();
    const handle = c.submit(readX);
    c.client.receive({ client: "c2", request: 1, outcome: ok(1) }, 0);
    c.drain();
    expect(c.finished.has(handle)).toBe(false);
  });
});

describe("a change of leader", () => {
  it("given several `retry` outcomes for one attempt, when they arrive, then the client tries again soon, and only once", () => {
    const c = testClient({ attemptTimeoutUs: 1_000_000, retryDelayUs: 10_000 });
    c.submit(readX);
    for (let board = 0; board < 5; board += 1) c.answer(c.latest(), retry);
    c.wait(13_000);
    expect(c.published).toHaveLength(2);
    c.wait(500_000);
    expect(c.published).toHaveLength(2);
  });

  it("given `retry` outcomes for every attempt, when time passes, then the client retries less often", () => {
    const c = testClient({ retryDelayUs: 10_000, attemptTimeoutUsMax: 80_000, deadlineUs: 1_000_000 });
    c.submit(readX);
    while (c.finished.size === 0) {
      c.answer(c.latest(), retry);
      c.wait((c.client.nextDeadlineUs() ?? 0) - c.nowUs);
    }
    expect(c.published.length).toBeGreaterThan(10);
    expect(c.published.length).toBeLessThan(25);
  });

  it("given a `retry` outcome for a registration, when the new leader answers, then the command is sent", () => {
    const c = testClient({ retryDelayUs: 10_000 });
    const handle = c.submit();
    c.answer(c.latest(), retry);
    c.wait(13_000);
    c.openSession(7);
    c.answer(c.latest(), ok(1));
    expect(c.finished.get(handle)).toEqual({ type: "ok", result: 1 });
  });
});

describe("news of a new leader", () => {
  it("given unanswered requests, when there is a new leader, then all are sent again immediately, in order", () => {
    const c = testClient({ outstandingMax: 3, attemptTimeoutUs: 1_000_000 });
    for (let count = 0; count < 3; count += 1) c.submit(readX);
    c.wait(50_000);
    c.client.retrySoon(c.nowUs);
    c.wait(2_000);
    expect(c.published.slice(3)).toEqual(c.published.slice(0, 3));
    expect(c.repeated).toHaveLength(3);
  });

  it("given a request with many attempts, when there is a new leader, then its backoff starts again", () => {
    const c = testClient({ attemptTimeoutUs: 100_000, attemptTimeoutUsMax: 3_200_000, deadlineUs: 60_000_000 });
    c.submit(readX);
    c.wait(5_000_000);
    c.client.retrySoon(c.nowUs);
    const sent = c.published.length;
    c.wait(2_000);
    expect(c.published).toHaveLength(sent + 1);
    c.wait(260_000);
    expect(c.published).toHaveLength(sent + 2);
  });

  it("given frequent news of new leaders, then no request is sent more often than every 20 ms", () => {
    const c = testClient({ deadlineUs: 1_000_000 });
    c.submit(readX);
    for (let count = 0; count < 500; count += 1) {
      c.client.retrySoon(c.nowUs);
      c.wait(1_000);
    }
    expect(c.published.length).toBeGreaterThan(20);
    expect(c.published.length).toBeLessThanOrEqual(26);
  });

  it("given a pending registration, when there is a new leader, then it is sent again immediately", () => {
    const c = testClient({ attemptTimeoutUs: 1_000_000 });
    c.submit();
    c.wait(20_000);
    c.client.retrySoon(c.nowUs);
    c.wait(2_000);
    expect(c.published).toHaveLength(2);
  });

  it("given no outstanding request, when there is a new leader, then nothing is sent", () => {
    const c = testClient();
    c.client.retrySoon(0);
    c.wait(1_000_000);
    expect(c.published).toEqual([]);
  });
});

describe("many outstanding calls", () => {
  it("given one unanswered command, when others are answered, then no more are sent than the cluster stores results for", () => {
    const c = testClient({ outstandingMax: 4, answersKept: 6, attemptTimeoutUs: 1_000_000 });
    for (let count = 0; count < 20; count += 1) c.submit();
    c.openSession(7);
    const lost = c.latest().request - 3;
    for (let round = 0; round < 20; round += 1) {
      for (const request of c.published.filter((each) => each.request > lost)) c.answer(request, ok(1));
    }
    expect(c.latest().request).toBe(lost + 5);
    const [, first] = c.published;
    if (first === undefined) throw new Error("A command should be outstanding.");
    c.answer(first, ok(1));
    expect(c.latest()).toMatchObject({ request: lost + 9, firstPending: lost + 6 });
  });

  it("given calls, answers and new leaders in any order, when time passes, then each call ends once, and the next deadline is always in the future", async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(5), { minLength: 1, maxLength: 60 }), (steps) => {
        const c = testClient({ outstandingMax: 8, attemptTimeoutUs: 10_000, retryDelayUs: 2_000, deadlineUs: 50_000 });
        const handles: number[] = [];
        for (const step of steps) {
          const oldest = c.published.at(-1 - step);
          if (step < 3) handles.push(c.submit(readX));
          else if (step === 3 && oldest !== undefined) c.answer(oldest, ok(1));
          else if (step === 4 && oldest !== undefined) c.answer(oldest, retry);
          else c.client.retrySoon(c.nowUs);
          c.wait(1_000 * step);
          if ((c.client.nextDeadlineUs() ?? Number.POSITIVE_INFINITY) <= c.nowUs) return false;
        }
        c.wait(50_000);
        const ended = [...c.finished.keys()].sort((one, other) => one - other);
        return String(ended) === String(handles) && c.client.nextDeadlineUs() === null && c.client.load() === 0;
      }),
      { numRuns: 100 },
    );
  });

  it("given a first request number, when a call is submitted, then its request has that number", () => {
    const client = createClient({ name: "c1", random: createRandom(1), firstRequest: 1_000 });
    client.submit(readX, 0);
    expect(client.drain().requests).toMatchObject([{ request: 1_000 }]);
  });
});

describe("deadlines", () => {
  it("given a command that was sent, when no answer arrives by its deadline, then its effect is unknown", () => {
    const c = testClient({ deadlineUs: 1_000_000 });
    const handle = c.submit();
    c.openSession(7);
    c.wait(1_000_000);
    expect(c.finished.get(handle)).toEqual({ type: "info", error: "No board answered within 1000 ms." });
  });

  it("given only `retry` outcomes, when the deadline passes, then its effect is unknown, because another board may have a copy", () => {
    const c = testClient({ deadlineUs: 1_000_000 });
    const handle = c.submit();
    c.openSession(7);
    while (c.finished.size === 0) {
      c.answer(c.latest(), retry);
      c.wait((c.client.nextDeadlineUs() ?? 0) - c.nowUs);
    }
    expect(c.finished.get(handle)).toMatchObject({ type: "info" });
  });

  it("given a command that waits for its session, when the deadline passes, then it had no effect", () => {
    const c = testClient({ deadlineUs: 1_000_000 });
    const handle = c.submit();
    c.wait(1_000_000);
    expect(c.finished.get(handle)).toEqual({
      type: "fail",
      error: "Never sent: no board opened a session (1000 ms).",
    });
    expect(c.client.nextDeadlineUs()).toBeNull();
  });

  it("given a command that waits for another, when both deadlines pass, then only the effect of the sent one is unknown", () => {
    const c = testClient({ deadlineUs: 1_000_000 });
    const [first, second] = [c.submit(), c.submit()];
    c.openSession(7);
    c.wait(1_000_000);
    expect(c.finished.get(first)).toMatchObject({ type: "info" });
    expect(c.finished.get(second)).toMatchObject({ type: "fail", error: expect.stringMatching(/calls before it/) });
  });

  it("given a query, when no answer arrives by its deadline, then it had no effect", () => {
    const c = testClient({ deadlineUs: 1_000_000 });
    const handle = c.submit(readX);
    c.wait(1_000_000);
    expect(c.finished.get(handle)).toMatchObject({ type: "fail" });
  });

  it("given an abandoned command, when the next one is sent, then its firstPending excludes the old one", () => {
    const c = testClient({ deadlineUs: 1_000_000 });
    const handle = c.submit();
    c.openSession(7);
    const given = c.latest();
    c.wait(1_000_000);
    c.submit();
    expect(c.latest()).toMatchObject({ request: 3, session: 7, firstPending: 3 });
    c.answer(given, ok(1));
    expect(c.finished.get(handle)).toMatchObject({ type: "info" });
  });

  it("given a registration for which no call waits, when its answer arrives late, then the next command uses that session", () => {
    const c = testClient({ deadlineUs: 1_000_000 });
    c.submit();
    c.wait(1_000_000);
    const registration = c.latest();
    c.answer(registration, ok(7));
    c.submit();
    expect(c.latest()).toMatchObject({ type: "command", session: 7 });
  });

  it("given a full queue, when one more call is submitted, then it fails immediately", () => {
    const c = testClient({ waitingMax: 2 });
    c.submit();
    c.submit();
    expect(c.finished.get(c.submit())).toEqual({ type: "fail", error: "Never sent: 2 calls are already waiting." });
  });
});

describe("expired sessions", () => {
  it("given a command whose session expired, when the reply arrives, then its effect is unknown, and the next command opens a new session", () => {
    const c = testClient();
    const [first, second] = [c.submit(), c.submit()];
    c.openSession(7);
    c.answer(c.latest(), sessionExpired);
    expect(c.finished.get(first)).toEqual({ type: "info", error: "Session 7 expired before an answer came." });
    c.openSession(20);
    expect(c.latest()).toMatchObject({ type: "command", session: 20 });
    c.answer(c.latest(), ok(1));
    expect(c.finished.get(second)).toEqual({ type: "ok", result: 1 });
  });

  it("given a long idle time, when a command is submitted, then a new session is opened before it is sent", () => {
    const c = testClient({ sessionIdleUsMax: 5_000_000 });
    c.submit();
    c.openSession(7);
    c.answer(c.latest(), ok(1));
    c.wait(5_000_001);
    const handle = c.submit();
    c.openSession(20);
    expect(c.latest()).toMatchObject({ type: "command", session: 20 });
    c.answer(c.latest(), ok(2));
    expect(c.finished.get(handle)).toEqual({ type: "ok", result: 2 });
  });

  it("given outstanding commands in an old session, when a new one is opened, then neither affects the other", () => {
    const c = testClient({ outstandingMax: 2, sessionIdleUsMax: 1_000_000 });
    const old = c.submit();
    c.openSession(7);
    const oldRequest = c.latest();
    c.wait(1_000_001);
    const young = c.submit();
    c.openSession(20);
    expect(c.latest()).toMatchObject({ type: "command", session: 20, firstPending: c.latest().request });
    c.answer(oldRequest, sessionExpired);
    c.answer(c.latest(), ok(5));
    expect(c.finished.get(old)).toMatchObject({ type: "info" });
    expect(c.finished.get(young)).toEqual({ type: "ok", result: 5 });
    c.submit();
    expect(c.latest()).toMatchObject({ type: "command", session: 20 });
  });

  it("given a refused session, when the reply arrives, then the waiting commands fail and queries still work", () => {
    const c = testClient();
    const [command, query] = [c.submit(), c.submit(readX)];
    c.answer(c.latest(), { kind: "refused", error: "The name is too long." });
    expect(c.finished.get(command)).toMatchObject({ type: "fail", error: expect.stringMatching(/name is too long/) });
    c.answer(c.latest(), ok(3));
    expect(c.finished.get(query)).toEqual({ type: "ok", result: 3 });
  });
});
