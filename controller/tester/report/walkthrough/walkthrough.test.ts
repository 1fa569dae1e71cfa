/** What a walkthrough chooses from a run that was not shrunk. */

import { describe, expect, test } from "vitest";
import type { Body } from "../../../../device/node/message.ts";
import type { Flight, NodeEvent } from "../../../../sim/nodes/nodes.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import { wordsOf } from "../../plan/faults/words.ts";
import type { StoredRecords } from "./model.ts";
import { walkthroughOf } from "./walkthrough.ts";

const secondUs = 1_000_000;

function call(method: string, key: number, atUs: number, node: string, status: number): Call {
  const path = `/keys/${key}`;
  const request = { type: `${method} /keys`, method, path };
  const ending = { answer: { type: "http", method, path, status }, outcome: "ok", completedAtUs: atUs + 300 } as const;
  return { client: `c${key}`, node, request, invokedAtUs: atUs, isFinal: method === "GET", ...ending };
}

function toReplica(atUs: number, body: Body, lost: Flight["lost"] = null): Flight {
  const arrivedUs = lost === null ? atUs + 100 : null;
  return { kind: "message", atUs, by: "n0", message: { src: "n0", dest: "n1", body }, arrivedUs, lost };
}

/** n0 takes 500 writes, and sends each to n1 among heartbeats. A cut loses that of key 250, which n1 lacks in the end. */
function largeRun(): StoredRecords {
  const keys = Array.from({ length: 500 }, (_, key) => key);
  const writes = keys.map((key) => call("PUT", key, (key + 1) * 100_000, "n0", 204));
  const [write = call("PUT", 0, 0, "n0", 204)] = writes.slice(250);
  const read = call("GET", 250, 240 * secondUs, "n1", 404);
  const undecided: Call = { ...call("DELETE", 250, 60 * secondUs, "n0", 500), outcome: "info" };
  const events: NodeEvent[] = [
    { kind: "starts", atUs: 0, node: "n0" },
    { kind: "starts", atUs: 0, node: "n1" },
    ...writes.flatMap(({ invokedAtUs }, key) => [
      toReplica(invokedAtUs + 200, { type: "copy", key }, key === 250 ? "cut" : null),
      toReplica(invokedAtUs + 50_000, { type: "beat" }),
    ]),
  ];
  const deadEnd = { wrong: 1, got: "404", expected: ["200"], moreExpected: 0, notes: [], undecided: [undecided] };
  return {
    command: "node server.js",
    events,
    calls: [...writes, undecided, read],
    logLines: writes.map(({ invokedAtUs }, key) => ({
      node: "n0",
      atUs: invokedAtUs + 100,
      line: `stored /keys/${key}`,
    })),
    verdict: "invalid",
    promises: [{ name: "linearizable", verdict: "invalid", reason: "", calls: [write, read], diagram: "", deadEnd }],
    failure: null,
    faults: [{ kind: "cut", text: "n0-n1 is cut.", endText: "It is whole.", fromUs: 25_090_000, toUs: 25_110_000 }],
    seed: 1,
    time: "virtual",
  };
}

const { brief, detailed, finding } = walkthroughOf(largeRun());

test("the brief steps have the calls on the wrong key, the fault and the lost message, in order", () => {
  const shown = brief.filter(({ kind, loss }) => kind !== "message" || loss !== undefined);
  expect(shown.map(({ text, reply }) => [text, reply?.text].join(" ").trim())).toEqual([
    "n0 and n1 start.",
    "n0-n1 is cut.",
    "PUT /keys/250",
    "copy  key: 250",
    "204",
    "It is whole.",
    "DELETE /keys/250 500",
    "GET /keys/250",
    "404",
  ]);
  expect(brief.length).toBeLessThan(25);
  expect(brief.at(-1)?.role).toBe("wrong");
});

test("only the detailed steps have the log lines of other requests", () => {
  expect(brief.flatMap(({ text, log = [] }) => log.map(({ line }) => [text, line]))).toEqual([
    ["PUT /keys/250", "stored /keys/250"],
  ]);
  expect(detailed.find(({ text }) => text === "PUT /keys/499")?.log).toMatchObject([{ line: "stored /keys/499" }]);
});

test("the finding names the long silence, and what the steps omit", () => {
  expect(finding.remarks).toEqual([
    "This final read was still wrong 214.89 s after the last fault.",
    "No message from another node reached n1 after 50.05 s.",
    "The steps omit 499 requests and some messages between nodes.",
  ]);
});

test("given two equal open requests between nodes, then a response is assigned to neither", () => {
  const route = { method: "POST", path: "/copy" };
  const requests = [10, 20].map((atUs) => toReplica(atUs, { type: "POST /copy", ...route }));
  const message = { src: "n1", dest: "n0", body: { type: "http", ...route, status: 204 } };
  const response: Flight = { kind: "message", atUs: 200, by: "n1", message, arrivedUs: 300, lost: null };
  const steps = walkthroughOf({ ...largeRun(), events: [...requests, response] }).detailed.slice(1, 4);
  expect(steps.map(({ text }) => text)).toEqual(["POST /copy", "POST /copy", "POST /copy → 204"]);
  expect(new Set(steps.map(({ exchange }) => exchange)).size).toBe(3);
});

describe("given a run with Redis", () => {
  const command = { type: "redis", command: "INCR 250", subject: "250" };
  const between = (atUs: number, by: string, dest: string, body: Body, lost: Flight["lost"] = null): Flight => ({
    ...toReplica(atUs, body, lost),
    by,
    message: { src: by, dest, body },
    checksum: "",
  });
  const traffic = [
    between(25_100_100, "n0", "redis", { ...command, msg_id: 1 }),
    between(25_100_250, "redis", "n0", { ...command, in_reply_to: 1, reply: "7" }, "reset"),
  ];
  const target = { kind: "named", names: ["n0"] } as const;

  function withFault(fault: Parameters<typeof wordsOf>[0], flights = traffic) {
    const run = largeRun();
    const events = [...run.events.filter(({ kind }) => kind === "starts"), ...flights];
    const faults = run.faults.map((each) => ({ ...each, ...wordsOf(fault, target.names) }));
    return walkthroughOf({ ...run, events, faults });
  }

  test("when a reply is lost, then its step shows that the command was executed", () => {
    const steps = withFault({ kind: "reset", target }).brief.filter(({ isOfService }) => isOfService);
    expect(steps).toMatchObject([
      { from: "n0", to: "redis", label: "INCR 250" },
      { from: "redis", label: "7", loss: "the connection was reset", remarks: ["redis has executed the command"] },
    ]);
  });

  test.each([
    [{ kind: "reset", target }, "n0", "resets"],
    [{ kind: "disconnect", target, loses: "both" }, "n0", "cut off from redis"],
    [{ kind: "disconnect", target, loses: "incoming" }, "n0", "cut off from redis"],
    [{ kind: "failover" }, "redis", "failover"],
  ] as const)("then the fault %j is drawn in the row of %s", (fault, node, label) => {
    expect(withFault(fault).periods).toMatchObject([{ node, label }]);
  });

  test("when its traffic is not recorded, then a failover is not drawn at a node", () => {
    expect(withFault({ kind: "failover" }, []).brief.find(({ kind }) => kind === "fault")?.from).toBe("services");
  });
});
