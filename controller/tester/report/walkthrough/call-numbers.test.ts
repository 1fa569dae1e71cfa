/** The checker numbers calls as they end. A walkthrough names them by their steps, or by client and time. */

import { expect, test } from "vitest";
import type { Body } from "../../../../device/node/message.ts";
import type { Model } from "../../../check/own-model/model.ts";
import { fifoQueue } from "../../../check/queue/model.ts";
import type { Call, Judged } from "../../../check/workloads/calls.ts";
import { judgeByModel } from "../../../check/workloads/model-calls.ts";
import { walkthroughOf } from "./walkthrough.ts";
import { sentenceTexts } from "./words.ts";

function call(client: string, request: Body, answer: Body | null, fromMs: number, toMs: number): Call {
  const ending =
    answer === null
      ? ({ outcome: "info", completedAtUs: null, gaveUpAtUs: 1_000 * toMs } as const)
      : ({ outcome: "ok", completedAtUs: 1_000 * toMs } as const);
  return { client, node: "n0", request, answer, invokedAtUs: 1_000 * fromMs, isFinal: false, ...ending };
}

const judgedCalls = [
  call("c1", { type: "enqueue", f: "enqueue", value: "call 1" }, { type: "enqueue_ok" }, 100, 200),
  call("c1", { type: "dequeue", f: "dequeue" }, { type: "dequeue_ok", value: "call 1" }, 300, 400),
  call("c2", { type: "dequeue", f: "dequeue" }, { type: "dequeue_ok", value: "call 1" }, 500, 600),
  call("c3", { type: "enqueue", f: "enqueue", value: "b" }, null, 50, 1_050),
];
const judged = judgeByModel(fifoQueue as unknown as Model<unknown, Body>, judgedCalls);

function explain(promise: Judged) {
  return walkthroughOf({
    command: "node queue.js",
    calls: judgedCalls.toSorted((one, other) => one.invokedAtUs - other.invokedAtUs),
    judgedCalls,
    events: [{ kind: "starts", atUs: 0, node: "n0" }],
    logLines: [],
    verdict: promise.verdict,
    promises: [promise],
    failure: null,
    faults: [],
    seed: 1,
    time: "virtual",
  });
}

test("the failure of a queue names the wrong answer and an unanswered request by their steps", () => {
  const { finding, brief } = explain(judged);
  const wrong = 1 + brief.findIndex(({ role }) => role === "wrong");
  const unanswered = 1 + brief.findIndex(({ from }) => from === "c3");
  for (const sentences of [finding.causes, finding.reasons]) {
    const text = sentenceTexts(sentences, brief).join(" ");
    expect(text).toContain(`The dequeue of step ${wrong} returned "call 1"`);
    expect(text).toContain(`The first was step ${unanswered} (`);
  }
  expect(finding.remarks.join(" ")).not.toMatch(/call \d/);
});

test("the headline of a doubted failure names requests by client and time", () => {
  const { headline } = explain({ name: judged.name, verdict: "unknown", reason: judged.reason, calls: [] }).finding;
  expect(headline).toContain("The dequeue of c2's request at 0.500 s returned");
  expect(headline).toContain("The first was c3's request at 0.050 s");
});
