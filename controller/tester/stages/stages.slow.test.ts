import { describe, expect, inject, test } from "vitest";
import type { Body, Handlers, Node, Program } from "../../../device/node/index.ts";
import { createRandom } from "../../../device/random.ts";
import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import { slackOf } from "../../check/raft/boots.ts";
import { checkReports } from "../../check/raft/check-reports.ts";
import { basicStageNames } from "../plan/stage-names.ts";
import type { StageCase } from "../plan/stage-schedule.ts";
import { tryProgram } from "../run/run.fixture.ts";
import { drawnCase, runInProcess, searchStage, stageSettings, tryCase } from "./in-process.ts";
import { raftOf, type Style } from "./raft.fixture.ts";
import { casesOfStage } from "./schedules/plots.ts";
import { casesForThreads } from "./schedules/threads.ts";
import { withAimedCrash } from "./unsaved.ts";

const styles: readonly Style[] = [
  { timeoutMs: 5_000, reports: "whole log", dummy: "at 0", forwards: "as client" },
  { hasNoOp: true, reads: "index", batchMax: 1, reports: "in reverse", dummy: "at 1", saveMs: 5 },
  { hasNoOp: true, reads: "lease", hasPreVote: true, reports: "in small steps", forwards: "as itself, twice" },
  { timeoutMs: 1_000, hasPreVote: true, batchMax: 3, dummy: "at 1, unreported", saveMs: 30 },
];

/** The program, with a change in what it can do. */
function changed(program: Program, change: (node: Node) => Partial<Node>): Program {
  return (node) => program(Object.create(node, Object.getOwnPropertyDescriptors(change(node))));
}

/** The program, whose reports `change` replaces or drops. */
function reporting(program: Program, change: (report: Body) => Body | null): Program {
  return changed(program, ({ send }) => ({
    send: (to, body) => {
      const sent = to === "bench" ? change(body) : body;
      if (sent !== null) send(to, sent);
    },
  }));
}

/** Delays each report as a busy machine may, and drops those that a crash overtakes. */
function delayed(events: readonly NodeEvent[], seed: number): readonly NodeEvent[] {
  const random = createRandom(seed);
  const latestUs = new Map<string, number>();
  const lastUs = events.at(-1)?.atUs ?? 0;
  const others = events.filter((event) => event.kind !== "message");
  const late = others.flatMap((event, place): NodeEvent[] => {
    if (event.kind !== "report") return [event];
    const death = others.find((each, at) => at > place && each.kind === "dies" && each.node === event.node);
    const endUs = death?.atUs ?? lastUs;
    const atUs = Math.max(latestUs.get(`${event.node} ${endUs}`) ?? 0, event.atUs + random.between(0, 5_000));
    latestUs.set(`${event.node} ${endUs}`, atUs);
    return atUs < endUs ? [{ ...event, atUs }] : [];
  });
  return late.sort((one, other) => one.atUs - other.atUs);
}

describe.each(styles)("a correct Raft with %j", (style) => {
  const program = raftOf(style);

  test.each(basicStageNames)("passes the stage %s, and random schedules", (stage) => {
    const drawn = [1, 4].map((nodeCount) => drawnCase(stage, nodeCount, nodeCount));
    const cases = [...casesOfStage(stage, { isBrief: true }), ...drawn];
    // In the quick test, the styles share the cases.
    const isOwn = (at: number): boolean => styles[at % styles.length] === style;
    for (const each of cases.filter((_, at) => inject("isThorough") || isOwn(at))) {
      expect(tryCase(program, each)?.problem, JSON.stringify(each)).toBeUndefined();
    }
  });

  test("leads on each node in an audit, after reordered and replayed messages", () => {
    const schedule = "swaps:A,reorder,swaps:A,cut:B,write:A,heal,replay:ABC,audit:ABC";
    const stageCase = { stage: "hostile", seed: 1, nodeCount: 3, schedule } as const;
    expect(tryCase(program, stageCase)?.problem).toBeUndefined();
    const { calls, nodes } = runInProcess(stageSettings(stageCase, false), program);
    const reads = calls.filter(({ request, answer }) => request["key"] === 2 && answer?.type === "read_ok");
    expect(reads.map(({ node }) => node).sort()).toEqual(nodes);
  });

  test("raises no alarm if its reports are late, and the last ones before a crash are lost", () => {
    for (const each of [
      ...casesOfStage("restart", { isBrief: true }),
      ...casesOfStage("figure-8", { isBrief: true }),
    ]) {
      const { nodes, events, calls } = runInProcess(stageSettings(each, false), program);
      const run = { nodes, events: delayed(events, each.seed), calls, slack: slackOf(false), allowsCounting: false };
      expect(checkReports(run)?.violation?.problem, JSON.stringify(each)).toBeUndefined();
    }
  });
});

describe("a change that is reported without a save", () => {
  const schedule = "cut:C,write:A";
  const stageCase = { stage: "restart", seed: 1, nodeCount: 3, schedule } as const;
  const aimedCaseOf = (program: Program, each: StageCase = stageCase) =>
    withAimedCrash(runInProcess(stageSettings(each, false), program));

  test("leads to a further run, whose crash shows the loss", () => {
    // It saves its log only with a new term or vote.
    const program = changed(raftOf({}), ({ save }) => {
      let saved = "";
      return {
        save(state) {
          const summary = `${state.term} ${state.vote}`;
          if (summary !== saved) save(state);
          saved = summary;
        },
      };
    });
    expect(tryCase(program, stageCase)).toBeNull();
    const aimed = aimedCaseOf(program);
    expect(aimed?.schedule).toBe(`unsaved,${schedule}`);
    expect(aimed && tryCase(program, aimed)?.property).toBe("the log survives a crash");
    expect(aimedCaseOf(program, { ...stageCase, stage: "split" })).toBeNull();
  });

  test("is right if the messages wait for the save", () => {
    const program = raftOf({ saveMs: 30 });
    const aimed = casesOfStage("hostile", { isBrief: true }).map((each) => aimedCaseOf(program, each));
    for (const each of aimed) expect(each && tryCase(program, each)?.problem, each?.schedule).toBeUndefined();
  });

  test("does not occur in a program that saves at once", () => {
    for (const each of casesOfStage("hostile", { isBrief: true })) expect(aimedCaseOf(raftOf({}), each)).toBeNull();
  });
});

test("a commit on two of five nodes is found, although the other copies follow within milliseconds", () => {
  const program: Program = (node) => {
    const handlers = raftOf({})(node);
    const appended: Handlers[string] = (body, request) => {
      for (const src of node.ids) handlers["appended"]?.(body, { ...request, src });
    };
    return { ...handlers, appended };
  };
  const failure = tryCase(program, { stage: "split", seed: 1, nodeCount: 5, schedule: "cut:AB,write:A" });
  expect(failure?.problem).toMatch(/which only n\d and n\d of 5 nodes had reported storing by then/);
});

test("a deposed leader may commit an entry after its successor, with another majority", () => {
  const schedule = "cut:AB,write:A,cut:BCD,elect:B,write:B,cut:AE,wait";
  for (const seed of [1, 2, 3, 4]) {
    expect(tryCase(raftOf({}), { stage: "split", seed, nodeCount: 5, schedule })?.problem).toBeUndefined();
  }
});

test("a Raft that reports from a timer, after its messages, raises no alarm", () => {
  const program = changed(raftOf({}), ({ send, after }) => ({
    send: (to, body) =>
      void (to === "bench" && body["for"] !== undefined ? after(5, () => send(to, body)) : send(to, body)),
  }));
  expect(searchStage(program, "elect").failure?.problem).toBeUndefined();
});

test("a run without a stage checks the reports too", async () => {
  const options = { faults: ["partition", "crash", "pause"], durationUs: 4_000_000, faultIntervalUs: 700_000 } as const;
  const right = await tryProgram("lin-kv", raftOf({}), options);
  expect(right.promises[0]).toMatchObject({ name: "raft", verdict: "valid" });
  const inOneTerm = (report: Body) => (report.type === "raft_role" ? { ...report, term: 9 } : report);
  const wrong = await tryProgram("lin-kv", reporting(raftOf({}), inOneTerm), options);
  expect(wrong.verdict).toBe("invalid");
  expect(wrong.violation?.property).toBe("a leader has the votes of a majority");
});

test("a client of the stage hostile still waits when its deposed leader answers, many timeouts later", () => {
  const schedule = "agree,deaf:A,write:A,heal,cut:A,elect:B,wait,wait,wait,wait,wait,wait,wait,wait";
  const program: Program = (node) => {
    const handlers = raftOf({})(node);
    const write: Handlers[string] = (body, request) => {
      node.after(2_000, () => node.reply(request, { type: "error", code: 11 }));
      return handlers["write"]?.(body, request);
    };
    return { ...handlers, write };
  };
  const failure = tryCase(program, { stage: "hostile", seed: 1, nodeCount: 3, schedule });
  expect(failure?.problem).toMatch(/with error 11 \(refused\), .* But it was committed/);
});

test("a Raft that saves nothing fails at restart, with the smallest schedule and its story", () => {
  const program = changed(raftOf({}), () => ({ save: () => undefined }));
  const { failure } = searchStage(program, "restart");
  expect(failure).toMatchObject({ property: "the term survives a crash", stageCase: { schedule: "crash:ABC" } });
  expect(failure?.rule).toMatch(/^Persistent state/);
  expect(failure?.story.map(({ text }) => text.replaceAll(/n\d/g, "n"))).toEqual([
    "n votes for n in term 1.",
    "n leads term 1.",
    "n, n and n crash.",
    "n, n and n start again.",
    "n is a follower in term 0.",
  ]);
  expect(failure && tryCase(program, failure.stageCase)?.result.fingerprint).toBe(failure?.result.fingerprint);
});

test.each([
  ["nothing", "every node reports", () => null],
  ["no commit", "all nodes catch up", (report: Body) => (report.type === "raft_commit" ? null : report)],
  [
    "no commands",
    "the committed log explains the answers",
    (report: Body) => ({ ...report, entries: report["entries"]?.map(({ term }: Body) => ({ term, command: null })) }),
  ],
])("a Raft that reports %s fails a stage", (_, property, change) => {
  expect(searchStage(reporting(raftOf({}), change), "replicate").failure?.property).toBe(property);
});

test.each([
  ["entries", "raft_log", "follower", /followers too/],
  ["entries", "raft_log", "leader", /leaders too/],
  ["role", "raft_role", "leader", /Report each/],
])("a Raft that omits its %s (%s) as a %s is advised to report", (_, type, role, advice) => {
  const program = changed(raftOf({}), ({ send }) => {
    let own = "";
    return {
      send: (to, body) => {
        if (body.type === "raft_role") own = body["role"];
        if (body.type !== type || own !== role) send(to, body);
      },
    };
  });
  expect(searchStage(program, "replicate").failure?.rule).toMatch(advice);
});

test("a Raft with a timeout of 5 s passes if its first election begins at once, and its answers take a heartbeat", () => {
  const program = changed(raftOf({ timeoutMs: 5_000 }), ({ id, after, send }) => {
    let timers = 0;
    return {
      after: (ms, then) => {
        timers += 1;
        return after(id === "n0" && timers === 1 ? 1 : ms, then);
      },
      send: (to, body) => {
        if (body.in_reply_to === undefined) send(to, body);
        else after(1_600, () => send(to, body));
      },
    };
  });
  expect(tryCase(program, { stage: "replicate", seed: 1, nodeCount: 3, schedule: "agree" })?.problem).toBeUndefined();
});

test("a follower that gets one entry with each heartbeat has time for the long logs of the stage hostile", () => {
  const program = changed(raftOf({ timeoutMs: 1_000, batchMax: 1 }), ({ send, after }) => {
    const busy = new Set<string>();
    return {
      send: (to, body) => {
        if (body.type !== "append") return send(to, body);
        if (busy.has(to)) return;
        busy.add(to);
        after(600, () => busy.delete(to));
        send(to, body);
      },
    };
  });
  const schedule = `cut:A,elect:B,${"writes:B,".repeat(12)}agree`;
  expect(tryCase(program, { stage: "hostile", seed: 1, nodeCount: 3, schedule })?.problem).toBeUndefined();
});

test("repeated messages count as a fault", () => {
  const settings = stageSettings({ stage: "replicate", seed: 1, nodeCount: 3, schedule: "repeat:B" }, false);
  expect(runInProcess(settings, raftOf({})).faults).toHaveLength(1);
});

test.each([
  ["repeat", false],
  ["replay", true],
])("the step %s delivers an entry that was lost: %s", (verb, isDelivered) => {
  const schedule = `cut:B,write:A,${verb}:B,crash:B`;
  const settings = stageSettings({ stage: "replicate", seed: 1, nodeCount: 3, schedule }, false);
  const { events } = runInProcess(settings, raftOf({}));
  const crash = events.find((event) => event.kind === "dies");
  const stored = events.find(({ node, report }) => node === crash.node && report?.entries?.length > 0);
  expect(stored.atUs < crash.atUs).toBe(isDelivered);
});

test("a forwarded request is not repeated, also with the field names of Go", () => {
  const counts = { sent: 0, received: 0 };
  const program: Program = (node) => {
    node.after(1, () => {
      counts.sent += 1;
      node.send(node.ids.find((id) => id !== node.id) ?? "", { type: "forwarded", Key: 1 });
    });
    const forwarded = () => {
      counts.received += 1;
    };
    return { ...raftOf({})(node), forwarded };
  };
  runInProcess(stageSettings({ stage: "elect", seed: 1, nodeCount: 3, schedule: "repeat:ABC" }, false), program);
  expect(counts).toEqual({ sent: 3, received: 3 });
});

test("leaders that commit, but send no heartbeats, do not stay", () => {
  const program = changed(raftOf({ timeoutMs: 2_000 }), ({ send }) => ({
    send: (to, body) => {
      if (body.type !== "append" || body["entries"].length > 0) send(to, body);
    },
  }));
  const failure = tryCase(program, { stage: "replicate", seed: 1, nodeCount: 3, schedule: "none" });
  expect(failure?.property).toBe("a leader stays");
  expect(failure?.problem).toContain("10 leaders lost their role");
});

test("a Raft that reports its saved vote, and then forgets it, fails at restart", () => {
  const program = changed(raftOf({}), ({ saved, send }) => {
    const { term, vote = null, log } = JSON.parse(JSON.stringify(saved ?? { term: 0, log: [] }));
    send("bench", { type: "raft_vote", term, for: vote });
    return { saved: { term, vote: null, log } };
  });
  expect(searchStage(program, "restart").failure?.property).toBe("one vote in a term");
});

test("a Raft without a log passes elect", () => {
  const program = reporting(raftOf({}), (report) => (report.type === "raft_log" ? null : report));
  const { failure } = searchStage((node) => ({ ...program(node), write: () => expect.unreachable() }), "elect");
  expect(failure).toBeNull();
});

test("a malformed report is shown with what it must look like", () => {
  const program = reporting(raftOf({}), (report) => ({ ...report, role: "Follower" }));
  expect(searchStage(program, "elect").failure?.problem).toBe(
    'n0 sent bench the report {"type":"raft_role","role":"Follower","term":0}, but "role" must be "follower", "candidate" or "leader". ' +
      'Example: {"type":"raft_role","role":"follower","term":3}',
  );
});

test.each(styles)("a correct Raft passes the cases for threads, in the style %j", (style) => {
  const cases = basicStageNames.flatMap((stage) => casesForThreads(stage, [], { canDelay: true }));
  expect(cases.map((each) => tryCase(raftOf(style), each)?.problem)).toEqual(cases.map(() => undefined));
});

test("a fault that is active when a node fails has not ended", () => {
  const failing: Program = (node) => ({ ...raftOf({})(node), write: () => expect.unreachable() });
  const { result } = tryCase(failing, { stage: "replicate", seed: 1, nodeCount: 3, schedule: "crash:B,write:A" });
  expect(result.faults).toHaveLength(1);
  expect(result.faults[0].toUs).toBeGreaterThan(result.events.at(-1).atUs);
});
