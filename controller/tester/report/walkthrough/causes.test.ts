/** Which steps a walkthrough marks as causes, and what it says of them. Times are in milliseconds. */

import { describe, expect, test } from "vitest";
import type { Body } from "../../../../device/node/message.ts";
import type { Flight } from "../../../../sim/nodes/nodes.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import type { NodeFault } from "../../plan/faults/kinds.ts";
import type { StoredRecords } from "./model.ts";
import { walkthroughOf } from "./walkthrough.ts";
import { sentenceTexts } from "./words.ts";

type Request = { method: string; node: string; from: number; to: number; value?: string; path?: string };

function call(client: string, { method, node, from, to, value, path = "/keys/a" }: Request): Call {
  const isFinal = method === "GET";
  const request = { type: `${method} /keys`, method, path, ...(!isFinal && { body: { value } }) };
  const answer = { type: "http", method, path, status: 200, ...(isFinal && { body: { value: value ?? null } }) };
  return {
    client,
    node,
    request,
    answer,
    outcome: "ok",
    invokedAtUs: 1_000 * from,
    completedAtUs: 1_000 * to,
    isFinal,
  };
}

function unanswered(done: Call): Call {
  return { ...done, answer: null, outcome: "info", completedAtUs: null, gaveUpAtUs: done.completedAtUs ?? 0 };
}

function flight(at: number, by: string, dest: string, body: Body, lost: Flight["lost"] = null): Flight {
  const arrivedUs = lost === null ? 1_000 * at + 100 : null;
  return { kind: "message", atUs: 1_000 * at, by, message: { src: by, dest, body }, arrivedUs, lost, checksum: "" };
}

function redis(at: number, node: string, command: string, reply = "OK"): readonly Flight[] {
  const body = { type: "redis", command, subject: command.split(" ")[1] ?? "" };
  return [
    flight(at, node, "redis", { ...body, msg_id: at }),
    flight(at + 0.2, "redis", node, { ...body, in_reply_to: at, reply, ...(reply === "nil" && { isMiss: true }) }),
  ];
}

function fault(kind: string, node: string, from: number, to: number): NodeFault {
  const texts = { text: `${kind} of ${node}`, endText: `end of ${kind}` };
  return { kind, ...texts, targets: [node], fromUs: 1_000 * from, toUs: 1_000 * to };
}

/** The model expects the value of `write`, and rejects the answer to `wrong`. */
function explain(write: Call, wrong: Call, { calls = [], events = [], ...rest }: Partial<StoredRecords>) {
  const undecided = calls.filter(({ outcome }) => outcome === "info");
  const deadEnd = { wrong: 1, got: "x", expected: ["y"], moreExpected: 0, notes: [], undecided };
  const named = [write, wrong, ...calls.filter(({ isFinal }) => isFinal)];
  const starts = ["n0", "n1"].map((node) => ({ kind: "starts", atUs: 0, node }) as const);
  const { brief, detailed, finding } = walkthroughOf({
    command: "node server.js",
    calls: [write, wrong, ...calls].sort((one, other) => one.invokedAtUs - other.invokedAtUs),
    events: [...starts, ...events].sort((one, other) => one.atUs - other.atUs),
    logLines: [],
    verdict: "invalid",
    promises: [{ name: "linearizable", verdict: "invalid", reason: "call 3, recoveryMs", calls: named, deadEnd }],
    failure: null,
    faults: [],
    seed: 1,
    time: "virtual",
    ...rest,
  });
  /** The sentences with the text of each step in place of its number. */
  const resolved = (steps: typeof brief) =>
    sentenceTexts(finding.causes, steps).map((text) =>
      text.replaceAll(/(?<=[Ss]tep )\d+/g, (number) => `<${steps[Number(number) - 1]?.text}>`),
    );
  expect(resolved(detailed)).toEqual(resolved(brief));
  const marked = brief.filter(({ role }) => role === "cause").map(({ text }) => text);
  const reasons = sentenceTexts(finding.reasons, brief).join(" ");
  return { marked, sentences: resolved(brief), reasons, remarks: finding.remarks.join(" "), brief };
}

const put = (value: string) => `PUT /keys/a  {"value":"${value}"}`;
const write = call("c1", { method: "PUT", node: "n0", from: 200, to: 210, value: "new" });
const readOf = (value?: string) =>
  call("c8", { method: "GET", node: "n1", from: 9_000, to: 9_010, ...(value && { value }) });

describe("given a service", () => {
  const slow = unanswered(call("c2", { method: "PUT", node: "n1", from: 100, to: 1_100, value: "late" }));
  const finalRead = redis(9_001, "n1", "GET a", '"late"');

  test("when a paused node overwrites a value, then the causes are both writes, the request and the pause", () => {
    const otherRead = call("c9", { method: "GET", node: "n0", from: 9_000, to: 9_011, value: "late" });
    const { marked, sentences, reasons } = explain(write, readOf("late"), {
      calls: [slow, otherRead],
      events: [
        ...redis(101, "n1", "GET a", "nil"),
        ...redis(201, "n0", "SET a new"),
        ...redis(2_001, "n1", "SET a late"),
        ...redis(2_002, "n1", "DEL lock:a", "1"),
        ...redis(2_003, "n1", "SET a third NX", "nil"),
        ...finalRead,
      ],
      faults: [fault("pause", "n1", 102, 2_000), fault("pause", "n0", 5_000, 6_000)],
    });
    expect(marked).toEqual([put("late"), "pause of n1", "SET a new", "SET a late"]);
    expect(sentences).toEqual([
      "Step <GET a> read a, and step <SET a late> was the last command that could change it.",
      `n1 sent step <SET a late> for the request of step <${put("late")}>.`,
      "It had read a in step <GET a>, before the write of step <SET a new>.",
    ]);
    expect(reasons).not.toMatch(/call \d|recoveryMs/);
  });

  test("when two requests can have sent the write, then neither is named", () => {
    const rival = unanswered(call("c3", { method: "PUT", node: "n1", from: 150, to: 1_150, value: "other" }));
    const events = [...redis(2_001, "n1", "INCR a", "2"), ...finalRead];
    expect(explain(write, readOf("late"), { calls: [slow, rival], events }).marked).toEqual(["INCR a"]);
  });

  test("when a command runs twice for one request, then both are causes", () => {
    const events = [...redis(201, "n0", "INCR a", "1"), ...redis(205, "n0", "INCR a", "2"), ...finalRead];
    expect(explain(write, readOf("2"), { events }).marked).toEqual([put("new"), "INCR a", "INCR a"]);
  });
});

describe("given nodes with their own data", () => {
  const copy = (at: number, lost: Flight["lost"] = null, value = "new") =>
    flight(at, "n0", "n1", { type: "POST /copy", method: "POST", path: "/copy", body: ["a", value] }, lost);
  const copyText = 'POST /copy  ["a","new"]';

  test("when a power cut loses the copy of a write, then that file write is a step, and no other", () => {
    const operations = [300.1, 400].map((at) => ({ atUs: 1_000 * at, text: `write ${at}`, fate: "lost" }) as const);
    const stop = {
      node: "n1",
      kind: "power-cut",
      atUs: 500_001,
      unflushed: 2,
      damaged: 2,
      isMidUpdate: false,
    } as const;
    const { marked, remarks, reasons } = explain(write, readOf(), {
      calls: [call("c9", { method: "GET", node: "n0", from: 9_000, to: 9_011, value: "new" })],
      events: [copy(300)],
      faults: [fault("power-cut", "n1", 500, 600)],
      diskStops: [{ ...stop, operations }],
    });
    expect(marked).toEqual([put("new"), "n1: write 300.1", "power-cut of n1"]);
    expect(remarks + reasons).not.toMatch(/No message|recoveryMs/);
  });

  test("when the only copy is lost, then the causes are its request, the cut and that message", () => {
    const faults = [fault("cut", "n0-n1", 250, 350), fault("cut", "n0-n1", 700, 800)];
    const { marked } = explain(write, readOf(), { events: [copy(300, "cut"), copy(750, "cut", "else")], faults });
    expect(marked).toEqual([put("new"), "cut of n0-n1", copyText]);
  });

  test("when a cut stops the attempt to connect, then that is a cause, and more time would not help", () => {
    const { marked, reasons } = explain(write, readOf(), {
      calls: [call("c9", { method: "GET", node: "n0", from: 9_000, to: 9_011, value: "new" })],
      events: [flight(201, "n0", "n1", { type: "connect" }, "cut")],
    });
    expect(marked).toEqual([put("new"), "connect"]);
    expect(reasons).not.toContain("recoveryMs");
  });

  test("when a later copy arrives, then the lost one is no cause", () => {
    const records = { events: [copy(300, "cut"), copy(400)], faults: [fault("cut", "n0-n1", 250, 350)] };
    expect(explain(write, readOf(), records)).toMatchObject({ marked: [put("new")], sentences: [] });
  });

  test("when a request is passed on twice, then both messages are causes", () => {
    expect(explain(write, readOf("2"), { events: [copy(201), copy(205)] }).marked).toEqual([
      put("new"),
      copyText,
      copyText,
    ]);
  });

  test("when the answer has the value of another key, then the request with that value is named", () => {
    const other = call("c2", { method: "PUT", node: "n1", from: 100, to: 110, value: "far", path: "/keys/b" });
    expect(explain(write, readOf("far"), { calls: [other] }).sentences).toEqual([
      'Only the request of step <PUT /keys/b  {"value":"far"}> has "far".',
    ]);
  });

  test("when only the nodes' final answers differ, then more time may help", () => {
    const calls = [call("c9", { method: "GET", node: "n0", from: 9_000, to: 9_011, value: "new" })];
    expect(explain(write, readOf(), { calls }).reasons).toContain("export recoveryMs");
  });

  test("when a node loses its power while its messages travel, then no step has it answer afterwards", () => {
    const open = call("c2", { method: "PUT", node: "n0", from: 205, to: 211, value: "b", path: "/keys/b" });
    const reset = { ...open, outcome: "info", answer: { type: "error", text: "connection reset" } } as const;
    const faults = [fault("power-cut", "n0", 209.9, 300)];
    const { brief } = explain(write, readOf(), { calls: [reset], events: [copy(209.9)], faults });
    const down = brief.slice(
      brief.findIndex(({ kind }) => kind === "fault") + 1,
      brief.findIndex(({ kind }) => kind === "heal"),
    );
    expect(down.map(({ from, text }) => [from, text])).toEqual([["c2", "c2 gets no answer from n0: connection reset"]]);
  });
});
