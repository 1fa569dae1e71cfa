/** Labs 19 and 23: what a learner's Raft shows, what clients can ask of it, and the safety checks of the stages. */

import { type Body, errorCodes, type Program } from "../../../../device/node/index.ts";
import { hostOf } from "../../../../sim/nodes/node-host.ts";
import { listed } from "../../../base/words.ts";
import { slackOf } from "../../../check/raft/boots.ts";
import { checkReports } from "../../../check/raft/check-reports.ts";
import { errorCodeText, storeText } from "../../../check/raft/commands.ts";
import type { RaftViolation } from "../../../check/raft/violation.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import { readAnswer } from "../../../tester/clients/clients.ts";
import { isLaterStage, type StageName, stageNames } from "../../../tester/plan/stage-names.ts";
import { judgeRegisters, linearizableStore } from "../../../tester/plan/workloads/registers.ts";
import { NodeFailure } from "../../../tester/programs/failures.ts";
import { stepOf } from "../../../tester/report/story/raft-story.ts";
import type { StageFailure } from "../../../tester/stages/in-process.ts";
import type { Offer, PlayedCall, PlayedRun, Rules } from "../../play/rules.ts";
import { reportedLooks, requestLabel } from "../../scenes/raft-recordings.ts";
import type { Violation } from "../../trace/marks.ts";
import type { Looks } from "../../trace/world-recording.ts";

const key = 1;
const slack = slackOf(true);
/** The time between a node and its client, within which the order of two calls is unknown. */
const marginUs = 1;

/** The rules of a run of a stage. */
export function raftRules(program: Program, ids: readonly string[], stage: StageName): Rules {
  return {
    ...raftLooks(ids),
    start: hostOf(program),
    requestsAt: (_node, { calls }) => offersAfter(calls, isLaterStage(stage)),
    review(run) {
      try {
        return review(run, stage);
      } catch (error) {
        if (!(error instanceof NodeFailure)) throw error;
        return { problem: error.message, atUs: run.world.nowUs, evidence: [] };
      }
    },
  };
}

/** How the nodes and messages of one run are shown. */
export function raftLooks(ids: readonly string[]): Looks {
  return { ...reportedLooks(ids), labelOf, summarize: entrySummary };
}

/** Where the trace of a failing run ends; `null` if it ends with the run. */
export function violationIn({ result, violation }: Pick<StageFailure, "result" | "violation">): Violation | null {
  if (violation !== null) return violationOf(violation);
  return result.failure === null ? wrongAnswerIn(result.calls) : null;
}

/** Each write has a new value, since the checks recognise an entry by it. */
function offersAfter(calls: readonly PlayedCall[], hasRetries: boolean): readonly Offer[] {
  const value = calls.reduce((last, { body }) => Math.max(last, body["value"] ?? body["to"] ?? 0), 0) + 1;
  const write = { type: "write", key, value, msg_id: 1 };
  const read = { type: "read", key, msg_id: 1 };
  const offers = [write, read].map((body) => ({ label: labelOf(body) ?? "", body }));
  if (!hasRetries) return offers;
  const latest = new Map(calls.map((call) => [call.client, call]));
  const writes = [...latest.values()].filter(({ body }) => body.type === "write").slice(-2);
  return [...offers, ...writes.map(({ client, body }) => ({ label: `retry ${requestLabel(body)}`, client, body }))];
}

function labelOf(body: Body): string | undefined {
  if (body.type === "error")
    return body["code"] === errorCodes.keyDoesNotExist ? "no value" : errorCodeText(body["code"]);
  if (storeText({ body }) === null) return undefined;
  return body.type === "read" ? requestLabel(body) : `${body.type} ${requestLabel(body)}`;
}

function entrySummary(item: unknown): string | undefined {
  const { term, command } = Object(item);
  const isEntry = typeof term === "number" && typeof command?.body?.type === "string";
  return isEntry && storeText(command) !== null ? `term ${term}, ${requestLabel(command.body)}` : undefined;
}

function review({ ids, world, calls: copies, skewed }: PlayedRun, stage: StageName): Violation | null {
  const calls = [...Map.groupBy(copies, ({ client }) => client).values()].flatMap(callsOfClient);
  const checked = checkReports({
    nodes: ids,
    // The checks excuse what the end of a run may have cut off. Here every turn is complete, so the end is moved away.
    events: [...world.log, { kind: "heal", cable: "", atUs: world.nowUs + 2 * slack.reportUs }],
    calls,
    slack,
    allowsCounting: stageNames.indexOf(stage) < stageNames.indexOf("figure-8"),
    hasRetries: isLaterStage(stage),
  });
  if (checked?.violation) return violationOf(checked.violation);
  const wrong = wrongAnswerIn(calls);
  if (wrong === null || skewed.length === 0) return wrong;
  // The stages accept reads by lease, which are right only while the clocks are.
  const caveat = `Your steps have skewed the clock of ${listed(skewed)}: a timer ran early or late. That excuses only a read by lease.`;
  return { ...wrong, problem: `${caveat} ${wrong.problem}` };
}

/** However often a request is sent, it is one call. It has the last answer before the client's next request. */
function callsOfClient(sent: readonly PlayedCall[]): readonly Call[] {
  const requests = [...Map.groupBy(sent, ({ body }) => body.msg_id).values()];
  return requests.flatMap(([first, ...retries], at) => {
    if (first === undefined || storeText(first) === null) return [];
    const { client, node, body: request, sentUs } = first;
    const open = { client, node, request, invokedAtUs: sentUs - marginUs, isFinal: false };
    const untilUs = requests[at + 1]?.[0]?.sentUs ?? Number.POSITIVE_INFINITY;
    for (const { node: src, answer, answeredUs } of [first, ...retries].reverse()) {
      if (answer === null || answeredUs === null || answeredUs >= untilUs) continue;
      const read = readAnswer(linearizableStore, request, { src, dest: client, body: answer });
      // A refusal says nothing about the other copies.
      if (read.outcome === "ok" || retries.length === 0)
        return { ...open, ...read, node: src, completedAtUs: answeredUs + marginUs };
    }
    return { ...open, answer: null, outcome: "info", completedAtUs: null };
  });
}

function violationOf({ property, problem, atUs, reports, stuck }: RaftViolation): Violation {
  const evidence = reports.map((event) => ({ node: event.node, atUs: event.atUs, note: stepOf(event).text }));
  return { problem: `Broken: "${property}". ${problem}`, atUs, evidence, stuck };
}

function wrongAnswerIn(calls: readonly Call[]): Violation | null {
  // A client of the checker may not go on after a call without an answer.
  const judged = judgeRegisters(calls.map((call, at) => ({ ...call, client: `c${at + 1}` })));
  if (judged.verdict !== "invalid") return null;
  const endsUs = judged.calls.flatMap(({ completedAtUs }) => completedAtUs ?? []);
  const atUs = endsUs.length === 0 ? Number.POSITIVE_INFINITY : Math.max(...endsUs);
  return { problem: `Broken: "${judged.name}". ${judged.reason}`, atUs, evidence: [] };
}
