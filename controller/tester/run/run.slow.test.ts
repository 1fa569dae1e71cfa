import { describe, expect, onTestFinished, test, vi } from "vitest";
import { asNode, reliable } from "../../../device/algorithms/broadcast/index.ts";
import { bracha } from "../../../device/algorithms/byzantine/index.ts";
import type { Program } from "../../../device/node/index.ts";
import type { WorkloadName } from "../../experiment/programs/workload-names.ts";
import { meshBench } from "../plan/node-bench.ts";
import type { StartHost } from "../programs/host-listener.ts";
import { Interrupted } from "../programs/modules/guard.ts";
import { caveatsOf } from "../report/figures.ts";
import { tryCase } from "../stages/in-process.ts";
import { startInProcess } from "./execute.ts";
import {
  forgetfulSet,
  gossipingSet,
  mergedCounter,
  onFirstNode,
  positionalText,
  repeatingCounter,
  separateStores,
  startDatabase,
  startLock,
  startLogs,
  startStore,
  startText,
} from "./programs.fixture.ts";
import { type Options, tryHosts, tryProgram } from "./run.fixture.ts";

test.each([
  ["reliable", "invalid", reliable],
  ["bracha", "valid", bracha],
] as const)(
  "given four nodes, one of which lies at a time, then the broadcast %s is %s",
  async (_name, expected, algorithm) => {
    const options = { bench: meshBench(4), faults: ["lie"], requestsPerSecond: 10 } as const;
    const { verdict, promises, result } = await tryProgram("broadcast", asNode(algorithm), options);
    expect(result.faults.map(({ kind }) => kind)).toContain("lie");
    expect(verdict).toBe(expected);
    if (expected === "invalid") expect(promises[0]?.reason).toMatch(/returned 10000\d\d, which no client ever added/);
  },
);

test("a node that sorts its messages delivers them in no total order", async () => {
  const sorting: Program = (node) => {
    const { read, ...handlers } = gossipingSet(node);
    const sorted = (messages: readonly number[]) => messages.toSorted((one, other) => one - other);
    return { ...handlers, read: (body, request) => ({ messages: sorted(read?.(body, request)?.["messages"]) }) };
  };
  const { promises } = await tryProgram("broadcast", sorting, { promise: "total", durationUs: 2_000_000 });
  expect(promises[0]?.reason).toContain("the other way round");
});

const answerWithRequest: Program = () => ({ echo: ({ echo }) => ({ echo }) });
const numberWithName: Program = ({ id }) => {
  let count = 0;
  return { generate: () => ({ id: `${id}-${++count}` }) };
};

describe("a right program is valid, also with faults", () => {
  test.each<[WorkloadName, Program, Options]>([
    ["echo", answerWithRequest, {}],
    ["unique-ids", numberWithName, { faults: ["partition"] }],
    ["broadcast", gossipingSet, { faults: ["partition", "pause"] }],
    ["g-set", gossipingSet, { faults: ["one-way", "noise"] }],
    ["g-counter", mergedCounter, { faults: ["crash", "noise"] }],
    ["pn-counter", mergedCounter, { faults: ["partition"] }],
    ["lin-kv", onFirstNode(["read", "write", "cas"], startStore), { faults: ["partition"] }],
    ["kafka", onFirstNode(["send", "poll", "commit_offsets", "list_committed_offsets"], startLogs), {}],
    ["text", onFirstNode(["insert", "delete", "read"], startText), {}],
    ["lock", onFirstNode(["acquire", "write", "release", "read"], () => startLock(true)), { faults: ["pause"] }],
    ["txn-list-append", onFirstNode(["txn"], startDatabase), { faults: ["pause"] }],
    ["txn-rw-register", onFirstNode(["txn"], startDatabase), {}],
  ])("%s", async (name, program, options) => {
    const { verdict, promises } = await tryProgram(name, program, options);
    expect({ verdict, promises }).toMatchObject({ verdict: "valid" });
  });
});

describe("a wrong program is invalid, with the reason", () => {
  test("an element is lost at a cut: the story shows where, and what to do", async () => {
    const { verdict, advice, story } = await tryProgram("g-set", forgetfulSet, { faults: ["partition"] });
    expect(verdict).toBe("invalid");
    expect(advice).toMatch(/but the cable was cut. It was not sent again. Send it again until n\d has confirmed it/);
    expect(story.some(({ lost }) => lost === "cut")).toBe(true);
  });

  test.each<[string, WorkloadName, Program, RegExp]>([
    ["a counter counts repeated messages", "g-counter", repeatingCounter, /counted twice when a message is repeated/],
    ["each node has its own store", "lin-kv", separateStores, /contradict each other|no operation on key/],
    ["nodes issue the same ids", "unique-ids", countFromOne(), /both issued 1\. Include the node's own id/],
    [
      "a node answers with something else",
      "echo",
      () => ({ echo: () => ({ echo: "?" }) }),
      /Copy "echo" from the request/,
    ],
    ["each node has its own logs", "kafka", onEachNode(startLogs), /Two nodes must not give out the same offset/],
    ["positions are sent to the others", "text", positionalText, /other way round|has the text/],
    [
      "the store ignores tokens",
      "lock",
      onFirstNode(["acquire", "write", "release", "read"], () => startLock(false)),
      /Reject a token/,
    ],
    ["each node has its own lists", "txn-list-append", onEachNode(startDatabase), /disagree about element/],
  ])("%s", async (_mistake, name, program, reason) => {
    const { promises } = await tryProgram(name, program);
    expect(promises.find(({ verdict }) => verdict === "invalid")?.reason).toMatch(reason);
  });

  test.each<[string, Program, RegExp]>([
    ["an error in a handler", () => ({ echo: () => JSON.parse("{") }), /n\d threw an error, and so it died/],
    ["a missing field", () => ({ echo: () => ({}) }), /has no "echo"/],
    ["a wrong type", () => ({ echo: ({ echo }) => ({ type: "echo", echo }) }), /must be "echo_ok" or "error"/],
    ["an unknown receiver", sendToUnknown, /sent a message to "n9", which does not exist/],
    ["an endless flood", flood, /Does a node forward what it has forwarded before\?/],
    ["messages to itself that multiply", multiplying("n0", "tell"), /8,000 messages to each other within 100 ms/],
    ["requests to a service that multiply", multiplying("lin-tso", "ts"), /40,000 requests to services/],
    ["messages that bounce", bouncing(2), /30,000 messages back and forth.*Does a node answer an answer/],
    ["endless reports", reporting, /40,000 reports within 1,000 ms/],
  ])("%s ends the run", async (_mistake, program, message) => {
    const { result } = await tryProgram("echo", program);
    expect(result.failure).toMatchObject({ message: expect.stringMatching(message) });
  });
});

test("a token may travel forever", async () => {
  expect(await tryProgram("echo", bouncing(1), { durationUs: 6_000_000 })).toMatchObject({ verdict: "valid" });
});

test("a finite exchange that noise multiplies is given up, without blame", async () => {
  const countingDown: Program = ({ id, send }) => ({
    echo: ({ echo }) => {
      send(id === "n0" ? "n1" : "n0", { type: "count", left: 30 });
      return { echo };
    },
    count: ({ left }, { src }) => {
      if (left > 0) send(src, { type: "count", left: left - 1 });
    },
  });
  const { verdict, promises } = await tryProgram("echo", countingDown, {
    faults: ["noise"],
    faultIntervalUs: 1_000_000,
  });
  expect([verdict, promises[0]?.reason]).toEqual(["unknown", expect.stringContaining("Noise had duplicated")]);
});

test("a run whose virtual time hardly passes is given up, without blame", async () => {
  // Without its ticks, the watch does not slow the run's clock on a busy machine.
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  let nowMs = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const slowlyTicking: StartHost = ({ id }, listener) => ({
    turn: ({ atMs }, done) =>
      setImmediate(() => {
        nowMs += 100;
        if (atMs === 0) listener.onReady(id);
        done({ messages: [], wakeMs: atMs + 1 });
        listener.onAnswer();
      }),
    kill: () => undefined,
  });
  const { verdict, promises } = await tryHosts("echo", slowlyTicking, { bench: meshBench(10) });
  expect([verdict, promises[0]?.reason]).toEqual([
    "unknown",
    expect.stringMatching(/took 30\.\d+ s for 0\.\d+ s of virtual/),
  ]);
});

const stageCase = { stage: "elect", seed: 1, nodeCount: 3, schedule: "cut:A,heal" } as const;

test("a stage ends although the nodes double their election timeout forever", () => {
  const doubling: Program = ({ id, send, after }) => {
    const campaign = (term: number) => {
      send("bench", { type: "raft_role", role: "candidate", term });
      send("bench", { type: "raft_vote", term, for: id });
      after(2 ** term, () => campaign(term + 1));
    };
    campaign(1);
    return {};
  };
  expect(tryCase(doubling, stageCase)?.property).toBe("a leader is elected");
});

test("a failure that does not end by itself is not shrunk", () => {
  let starts = 0;
  const counted: Program = (node) => {
    starts += 1;
    return reporting(node);
  };
  expect(tryCase(counted, stageCase, { shrinks: true })?.property).toBe("program");
  expect(starts).toBe(3);
});

test("a run without lost messages says that it shows nothing about cuts", async () => {
  const { result, ...judged } = await tryProgram("echo", answerWithRequest, { faults: ["partition"] });
  const caveats = caveatsOf({ result, judged, realTime: null, difference: null });
  expect(caveats.join()).toContain("this run shows nothing about cuts");
});

test("Ctrl-C while a program computes in this process ends the run", async () => {
  const turn = () => {
    throw new Interrupted(null);
  };
  const { verdict, result } = await tryHosts("echo", () => ({ turn, kill: () => undefined }));
  expect({ verdict, interrupted: result.interrupted }).toEqual({ verdict: "unknown", interrupted: true });
});

test("Ctrl-C records a write that is not answered yet, since a read may have seen its value", async () => {
  const execute = startStore();
  let unanswered: unknown;
  let isSeen = false;
  const program: Program = () => ({
    cas: execute,
    write: (body) => {
      const answer = execute(body);
      if (unanswered !== undefined) return answer;
      unanswered = body;
      return undefined;
    },
    read: (body) => {
      const answer = execute(body);
      isSeen ||= body.key === unanswered?.key && answer.value === unanswered.value;
      return answer;
    },
  });
  const start = (...parts) => {
    const host = startInProcess(program)(...parts);
    const turn = (...input) => {
      if (isSeen) throw new Interrupted(null);
      host.turn(...input);
    };
    return { ...host, turn };
  };
  const options = { bench: meshBench(1), requestsPerSecond: 500 };
  const { verdict, result } = await tryHosts("lin-kv", start, options);
  expect({ verdict, interrupted: result.interrupted }).toEqual({ verdict: "unknown", interrupted: true });
  expect(result.calls.filter(({ outcome }) => outcome === "info")[0]?.request).toMatchObject({ type: "write" });
});

test("Ctrl-C while a program in another process works on a turn ends the run", async () => {
  const { result } = await tryHosts(
    "echo",
    () => ({ turn: () => undefined, kill: () => undefined }),
    {},
    () => true,
  );
  expect(result.interrupted).toBe(true);
});

test("the same seed gives the same run, and another one another run", async () => {
  const fingerprintOf = async (seed: number) =>
    (await tryProgram("g-set", gossipingSet, { seed, faults: ["noise", "crash"] })).result.fingerprint;
  const [first, same, other] = [await fingerprintOf(1), await fingerprintOf(1), await fingerprintOf(2)];
  expect(same).toBe(first);
  expect(other).not.toBe(first);
});

function countFromOne(): Program {
  return () => {
    let count = 0;
    return { generate: () => ({ id: ++count }) };
  };
}

/** The same as a single node, but on each node for itself. */
function onEachNode(start: typeof startLogs): Program {
  return () => {
    const execute = start();
    const types = ["send", "poll", "commit_offsets", "list_committed_offsets", "txn"];
    return Object.fromEntries(types.map((type) => [type, execute]));
  };
}

function sendToUnknown({ send }: Parameters<Program>[0]) {
  return { echo: () => send("n9", { type: "hello" }) };
}

function flood({ ids, send }: Parameters<Program>[0]) {
  const sendToAll = () => {
    for (const each of ids) send(each, { type: "tell" });
  };
  return { echo: sendToAll, tell: sendToAll };
}

/** Sends two messages for each one that it receives. */
function multiplying(to: string, type: string): Program {
  return ({ send }) => {
    const sendTwo = () => {
      for (const msg_id of [1, 2]) send(to, { type, msg_id });
    };
    return { echo: sendTwo, tell: sendTwo, ts_ok: sendTwo };
  };
}

/** Each node starts this many tokens, which travel in a ring. */
function bouncing(tokens: number): Program {
  return ({ id, ids, send }) => {
    const token = () => send(ids[(ids.indexOf(id) + 1) % ids.length] ?? id, { type: "token" });
    for (let started = 0; started < tokens; started += 1) token();
    return { echo: ({ echo }) => ({ echo }), token };
  };
}

function reporting({ send, after }: Parameters<Program>[0]) {
  const report = () => {
    for (let each = 0; each < 100; each += 1) send("bench", { type: "raft_role", role: "follower", term: 0 });
    after(0, report);
  };
  report();
  return {};
}
