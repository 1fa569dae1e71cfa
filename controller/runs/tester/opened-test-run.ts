/** Prepares a stored test run of a learner's nodes for the page, which shows its records. */

import { realpathSync } from "node:fs";
import { basename } from "node:path";
import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { Body } from "../../../device/node/message.ts";
import { parseBench } from "../../../hardware/bench.ts";
import type { HistoryEvent } from "../../../sim/cluster/history.ts";
import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import { UserError } from "../../base/shell.ts";
import { historyOf } from "../../check/history/operations.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { isHttpRequest, isHttpResponse, responseOf } from "../../check/workloads/http-calls.ts";
import type { OpenedRun } from "../../page/film/opened.ts";
import type { FilmOperation } from "../../page/film/operation-list.ts";
import { filmOperations } from "../../page/film/summary.ts";
import { filmOfTestRun } from "../../page/film/test-run-film.ts";
import { readFreeExperiment } from "../../page/site.ts";
import { httpText } from "../../tester/clients/body-text.ts";
import { meshBench, nodeBench } from "../../tester/plan/node-bench.ts";
import { parseLines, type StoredTestRun } from "../stored-run.ts";

/** @throws {UserError} if the program did not start, so that there is nothing to see. */
export function openedTestRunOf(testRun: StoredTestRun): Extract<OpenedRun, { readonly kind: "recorded" }> {
  const { path, record } = testRun;
  // A killed run has its events in the order of their arrival.
  const all = parseLines<NodeEvent>(testRun, "events").toSorted((one, other) => one.atUs - other.atUs);
  // After the run, the bench ends all programs.
  const events = all.slice(0, all.findLastIndex(({ kind }) => kind !== "dies") + 1);
  const starts = events.flatMap((event) => (event.kind === "starts" ? [event.node] : []));
  const nodes = [...new Set(starts)];
  if (nodes.length === 0) {
    throw new UserError(`In ${path}, the program did not start as a node, so there is nothing to show.`);
  }
  const bench =
    testRun.bench === null
      ? meshBench(nodes)
      : nodeBench(parseBench(testRun.bench.text, testRun.bench.name, testRun.bench));
  const heartbeatMs = Math.max(heartbeatMsMin, messageLengths * meanTravelMs(events));
  const timed = { ...bench, timing: { ...bench.timing, heartbeatMs } };
  const film = filmOfTestRun({
    bench: timed,
    events,
    operations: operationsOf(testRun),
    verdict: JSON.parse(testRun.verdict),
  });
  const name = `${record.workload}: ${record.words.join(" ")}`;
  const experiment = { ...readFreeExperiment(), name, durationUs: film.summary.endUs };
  const about = { name: basename(realpathSync(path)), recordedOn: "program" } as const;
  return {
    kind: "recorded",
    run: { experiment, bench: timed, seed: record.seed, mutant: null, acts: [], ...about },
    film,
  };
}

/** The page draws arrows only if a heartbeat interval is wide enough on screen, so it must exceed the latency. */
const heartbeatMsMin = 50;
const messageLengths = 4;

function meanTravelMs(events: readonly NodeEvent[]): number {
  const travelsUs = events.flatMap((event) =>
    event.kind === "message" && event.arrivedUs !== null ? [event.arrivedUs - event.atUs] : [],
  );
  return travelsUs.reduce((sum, us) => sum + us, 0) / Math.max(1, travelsUs.length) / 1_000;
}

/** The clients' operations. The history of `lin-kv` has the same format as that of any other store. */
function operationsOf(testRun: StoredTestRun): readonly FilmOperation[] {
  if (testRun.record.workload === "lin-kv") {
    return filmOperations(historyOf(parseLines<HistoryEvent>(testRun, "history")).operations, null);
  }
  const calls = parseLines<Call>(testRun, "history");
  return calls
    .map((call): FilmOperation => {
      const { client, node, answer, outcome, invokedAtUs, completedAtUs, gaveUpAtUs = null } = call;
      return {
        client,
        ...fieldsOf(call.request),
        ...textsOf(call),
        fromUs: invokedAtUs,
        toUs: completedAtUs ?? gaveUpAtUs,
        outcome: outcomes[outcome],
        board: answer === null ? null : node,
        entry: null,
      };
    })
    .sort((one, other) => one.fromUs - other.fromUs);
}

const outcomes = { ok: "ok", fail: "failed", info: "unknown" } as const;
const textLengthMax = 60;

/** Only a read or a write has a key. That of a write is its first field. */
function fieldsOf(request: Body): Pick<FilmOperation, "op" | "key" | "value" | "result" | "valueText"> {
  const op = String((isHttpRequest(request) ? request["method"] : request.type) ?? "");
  const values = valueTexts(request);
  const keyFields = op === "read" ? values.length : op === "write" ? 1 : 0;
  const [key, valueText] = [values.slice(0, keyFields).join(" "), values.slice(keyFields).join(" ")];
  return { op, key: key || null, value: null, result: null, valueText: valueText || null };
}

const arrow = " → ";

/** `add 17`, or `read → [3,17]`. The parts end where the whole is cut. */
function textsOf({ request, answer }: Call): Pick<FilmOperation, "text" | "question" | "resultText"> {
  const question = httpText(request) ?? valuesOf(request);
  const reply = answer === null ? "" : replyOf(answer);
  const whole = reply === "" ? question : `${question}${arrow}${reply}`;
  const text = whole.length <= textLengthMax ? whole : `${whole.slice(0, textLengthMax - 1)}…`;
  const resultText = text.slice(question.length + arrow.length) || null;
  return { text, question: resultText === null ? text : question, resultText };
}

function replyOf(answer: Body): string {
  if (isHttpResponse(answer)) return valuesOf(responseOf(answer));
  return valuesOf(answer.type === "error" ? answer : { ...answer, type: "" });
}

/** The type and the values of a message, without their names. */
function valuesOf(body: Body): string {
  return [body.type ?? "", ...valueTexts(body)].join(" ").trim();
}

function valueTexts({ type: _, msg_id: __, in_reply_to: ___, ...fields }: Body): readonly string[] {
  return Object.values(fields).map((value) => stringifyExact(value));
}
