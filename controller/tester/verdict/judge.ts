/** Judges a run of a learner's nodes, and finds the messages that explain what went wrong. */

import type { Flight, Loss } from "../../../sim/nodes/nodes.ts";
import { capitalized, count, seconds } from "../../base/words.ts";
import type { VerdictName } from "../../check/check.ts";
import { slackOf } from "../../check/raft/boots.ts";
import { type CheckedReports, checkReports } from "../../check/raft/check-reports.ts";
import { rules } from "../../check/raft/rules.ts";
import type { RaftViolation } from "../../check/raft/violation.ts";
import { wordedFor } from "../../check/raft/wording.ts";
import { broken, type Call, type Judged, kept, keyOf } from "../../check/workloads/calls.ts";
import type { Losses } from "../../check/workloads/losses.ts";
import { MachineStalls } from "../../experiment/analysis/machine-stalls.ts";
import type { ServerSettings } from "../../experiment/programs/server-settings.ts";
import { countHanging } from "../clients/unanswered.ts";
import { isLaterStage, stageNames } from "../plan/stage-names.ts";
import { linearizableStore } from "../plan/workloads/registers.ts";
import { settleUs, type Workload, type WorkloadSettings } from "../plan/workloads/workload.ts";
import type { GoroutineDelay } from "../programs/host-listener.ts";
import type { RecordedRun } from "../run/result.ts";
import { judgeAnswers, spanOf } from "./answers.ts";
import { judgeFailure } from "./failure.ts";
import { type AskedFaults, judgeFaults } from "./faults.ts";
import { excuseIfWrongPort } from "./fixed-ports.ts";
import { doubtGuards } from "./guards.ts";
import { judgeHangs } from "./hangs.ts";
import { judgeRoutes } from "./http-routes.ts";
import { judgeWithLosses } from "./losses.ts";
import { raftStory, type StoryStep } from "./raft-story.ts";
import { judgeRecovery, withWait } from "./recovery.ts";
import { type ShownFlight, serviceExchangesOf, servicesIn } from "./service-exchanges.ts";
import { hintsOn } from "./service-hints.ts";
import { serviceTrafficOf, subjectOf } from "./service-traffic.ts";
import { type Exchange, isOfSocket, trafficDuring } from "./socket-traffic.ts";
import { withoutUnreadStreams } from "./streams.ts";

/** The requirements that a run must meet. */
export type RunDemands = AskedFaults & {
  readonly workload: Workload;
  readonly workloadSettings: WorkloadSettings;
  /** The fraction of requests that must succeed; `null` for any. */
  readonly availability: number | null;
  readonly network?: ServerSettings | undefined;
  /** A short run need not have each kind of request and of fault. The series judges those for all its runs together. */
  readonly isOfSeries?: boolean;
};

/** The judgement of a run. */
export type JudgedRun = {
  readonly verdict: VerdictName;
  readonly promises: readonly Judged[];
  /** How many acknowledged writes no final read shows. Missing unless a node has answered all final reads. */
  readonly lostWrites?: number | undefined;
  /** For a model file: how many requests had no answer at the end, although their node had stayed up. */
  readonly hangingRequests?: number | undefined;
  /** The messages that explain the first broken promise, in the order of time. */
  readonly story: readonly ShownFlight[];
  /** What happened to the missing element in transit, if an element is missing. */
  readonly advice: string | null;
  /** The first property that a learner's Raft has broken. Its rule is the `advice`. */
  readonly violation: RaftViolation | null;
  /** What led to the violation or, in a stage, to any broken promise. */
  readonly steps: readonly StoryStep[];
  /** The delays of goroutines that the steps name. */
  readonly delays?: readonly GoroutineDelay[];
};

/** A stage waits at least this long for progress. */
const progressUs = 20_000_000;

/** Judges all calls and reports of a run. */
export function judgeRun(result: RecordedRun, demands: RunDemands): JudgedRun {
  const { nodes, events, failure, calls, interrupted, stage, benchFailure } = result;
  if (benchFailure !== undefined) {
    // A missing call or report can make a correct program look wrong.
    const promises = [{ name: "bench", verdict: "unknown", reason: benchFailure, calls: [] } as const];
    return { verdict: "unknown", promises, story: [], advice: null, violation: null, steps: [] };
  }
  const unended = result.unendedFaults?.join(" ") ?? "";
  const isWhole = failure === null && !interrupted && unended === "" && stage?.stall == null;
  const checked = checkReports({
    nodes,
    events,
    calls: isWhole && demands.workload === linearizableStore ? calls : null,
    slack: slackOf(result.isVirtualTime === true, result.lagUs),
    awaits: result.awaits,
    // In real time, only its library shows that a program has threads.
    isSampled: result.hasThreads === true || result.library !== undefined,
    // Learners meet this rule in the stage `figure-8`.
    allowsCounting: stage !== undefined && stageNames.indexOf(stage.stageCase.stage) < stageNames.indexOf("figure-8"),
    hasRetries: stage !== undefined && isLaterStage(stage.stageCase.stage),
  });
  const stalls = new MachineStalls(result);
  const found = checked?.violation ?? stage?.stall ?? null;
  const isExcused = found !== null && found === stage?.stall && stalls.explainWait(found.atUs - progressUs, found.atUs);
  const violation = isExcused ? null : found;
  const raft = judgeRaft(checked, found, result).map((each) => (isExcused ? stalls.excuse(each) : each));
  const isRead = calls.some(({ isFinal, node }) => isFinal && result.recovery?.answering.includes(node));
  const losses = isRead ? demands.workload.losses?.(calls) : undefined;
  const judgeSome = (some: readonly Call[]): Judged => demands.workload.judge(some, demands.workloadSettings);
  const ofCalls = judgeCalls(result, demands, isWhole, stalls, losses).map((each) =>
    excuseIfWrongPort(each, result, judgeSome),
  );
  const promises = [...raft, ...ofCalls].map((each) => doubtGuards(each, result));
  if (isWhole && demands.isOfSeries !== true) promises.push(...judgeFaults(demands, result));
  if (unended !== "") promises.push({ name: "faults", verdict: "unknown", reason: unended, calls: [] });
  const verdict = worstOf(promises) ?? (interrupted ? "unknown" : "valid");
  const wrong = promises.find((promise) => promise.verdict === "invalid");
  const judged = {
    verdict,
    promises,
    lostWrites: losses?.count,
    hangingRequests: isWhole ? countHanging(result, demands.workload) : undefined,
    story: [],
    advice: null,
    violation,
    steps: [],
  } as const;
  if (wrong === undefined) return judged;
  if (violation === null && stage === undefined) return { ...judged, ...explain(wrong, result) };
  const rule = violation?.rule ?? (failure === null ? rules.read : null);
  // The earlier stages have passed, so the snapshots are the likelier cause.
  const blamesSnapshots = stage?.stageCase.stage === "snapshot" && rule !== null && !rule.includes("snapshot");
  const advice = rule && wordedFor(result.library, blamesSnapshots ? `${rules.snapshot} ${rule}` : rule);
  const worded = violation && { ...violation, rule: wordedFor(result.library, violation.rule) };
  return { ...judged, advice, violation: worded, steps: raftStory(result, violation, wrong.calls) };
}

/** `undefined` if all promises are kept. */
export function worstOf(promises: readonly Judged[]): VerdictName | undefined {
  return (["invalid", "unknown"] as const).find((name) => promises.some(({ verdict }) => verdict === name));
}

/** No promise if the nodes report nothing, and none that is kept if the program failed. */
function judgeRaft(checked: CheckedReports | null, violation: RaftViolation | null, result: RecordedRun): Judged[] {
  if (violation !== null) {
    const { property, atUs, problem } = violation;
    return [broken("raft", `"${capitalized(property)}" is broken at ${seconds(atUs)}: ${problem}`, [])];
  }
  if (checked === null || result.failure !== null) return [];
  const shown = `${count(checked.leaderCount, "leader")} and ${count(checked.committedCount, "committed entry", "committed entries")}`;
  const limit = checked.isPartial
    ? " They were checked only up to a snapshot of entries that the node had not reported."
    : "";
  return [kept("raft", `The reports show ${shown}, and break none of Raft's invariants.${limit}`)];
}

/** If the program failed, nothing is said about its answers, since all else follows from that. */
function judgeCalls(
  result: RecordedRun,
  demands: RunDemands,
  isWhole: boolean,
  stalls: MachineStalls,
  losses: Losses | undefined,
): readonly Judged[] {
  const { failure, calls, stage, recovery } = result;
  if (failure !== null) return [judgeFailure(failure, result, demands.workload, stalls)];
  const { workload, workloadSettings, network } = demands;
  const judge = (some: readonly Call[]): Judged => workload.judge(some, workloadSettings);
  // A stage demands answers itself, when no fault prevents them.
  if (stage !== undefined) return isWhole && calls.length > 0 ? [judge(calls)] : [];
  const hasAnswers = calls.length === 0 || calls.some(({ outcome }) => outcome === "ok");
  // A server that was not read may have the missing writes.
  const hasLost = network !== undefined && losses !== undefined && losses.count > 0 && recovery?.lacking.length === 0;
  const judgeData = () =>
    hasLost
      ? judgeWithLosses(calls, judge, losses, network.allowsLostWrites === true)
      : [withWait(judge(calls), result)];
  const recovered = judgeRecovery(result, (demands.availability ?? 0) > 0, stalls);
  return [
    ...(hasAnswers ? judgeData().map((each) => excuseIfOverdue(each, result, stalls)) : []),
    ...(isWhole ? judgeHangs(result, workload, stalls) : []),
    ...(demands.isOfSeries === true ? recovered : judgeService(result, demands, stalls, recovered)),
  ];
}

/** Whether each kind of request has succeeded, and enough of all. `recovered` goes between the two. */
export function judgeService(
  result: RecordedRun,
  demands: RunDemands,
  stalls: MachineStalls,
  recovered: readonly Judged[],
): readonly Judged[] {
  const { calls, interrupted, recovery } = result;
  const { workload } = demands;
  // A fault that found no file to damage has still killed its server.
  const isCalm = result.faults.length === 0 && (result.idleFaults ?? []).length === 0;
  const isTotal = workload.isAlwaysAvailable === true && isCalm;
  const availability = demands.availability ?? (isTotal && calls.some(({ outcome }) => outcome !== "ok") ? 1 : null);
  // Such final requests are repeated until they succeed, so they show nothing about the share of answers.
  const isRepeated = recovery?.reads === "every key" || workload.isUserDefined === true;
  const counted = withoutUnreadStreams(isRepeated ? calls.filter(({ isFinal }) => !isFinal) : calls);
  return [
    (workload.http && judgeRoutes(counted, result.faults)) ?? judgeAnswers(counted, workload, result, stalls),
    ...recovered,
    ...(availability === null || interrupted ? [] : [judgeAvailability(counted, availability, stalls)]),
  ];
}

/** The final answers show nothing if stalls have disturbed them, or taken the quiet time before them. */
function excuseIfOverdue(judged: Judged, { calls, recovery }: RecordedRun, stalls: MachineStalls): Judged {
  if (judged.isOverdue !== true) return judged;
  const finals = calls.filter(({ isFinal }) => isFinal);
  const { fromUs } = spanOf(finals);
  const isEarly = recovery?.hasSettled !== true && stalls.shortenWait(fromUs - settleUs, fromUs);
  const isDisturbed = isEarly || finals.some((call) => stalls.hinder(call));
  return isDisturbed ? stalls.excuse(judged) : judged;
}

function judgeAvailability(calls: readonly Call[], demanded: number, stalls: MachineStalls): Judged {
  const failed = calls.filter(({ outcome }) => outcome !== "ok");
  const part = calls.length === 0 ? 1 : 1 - failed.length / calls.length;
  const percent = (value: number) => `${(Math.floor(value * 1_000) / 10).toFixed(1)} %`;
  const reason = `${percent(part)} of ${calls.length} requests succeeded, and ${percent(demanded)} must.`;
  if (part >= demanded) return kept("availability", reason);
  const unhindered = failed.filter((call) => !stalls.hinder(call));
  const judged = broken("availability", reason, unhindered.slice(0, 1));
  return 1 - unhindered.length / calls.length >= demanded ? stalls.excuse(judged) : judged;
}

const storyLinesMax = 24;

/** Finds the messages of the calls that contradict each other, and those that carried the missing element. */
function explain(wrong: Judged, result: RecordedRun): Pick<JudgedRun, "story" | "advice"> {
  const { about } = wrong;
  const { events, nodes, hasNetwork } = result;
  const flights = events.filter((event) => event.kind === "message");
  const services = servicesIn(flights);
  const subject = services.length === 0 ? null : subjectOf(wrong, result);
  const { calls } = subject ?? wrong;
  const shown = new Set<Flight>();
  const exchanges: Exchange[] = [];
  for (const { client, invokedAtUs, request } of calls) {
    const isRequest = ({ by, atUs, message: { body } }: Flight) =>
      by === client && atUs === invokedAtUs && body.type === request.type;
    const sent = flights.find(isRequest);
    const id = sent?.message.body.msg_id;
    const answer = flights.find(({ message: { dest, body } }) => dest === client && body.in_reply_to === id);
    for (const flight of [sent, answer]) if (flight !== undefined) shown.add(flight);
    if (sent !== undefined)
      exchanges.push({ node: sent.message.dest, fromUs: invokedAtUs, toUs: answer?.atUs ?? invokedAtUs });
  }
  const ofSockets = flights.filter(isOfSocket);
  const ofNodes = ofSockets.filter(
    ({ message }) => !services.includes(message.src) && !services.includes(message.dest),
  );
  for (const flight of trafficDuring(exchanges, ofNodes)) shown.add(flight);
  if (subject !== null) {
    const commands = serviceTrafficOf(flights, subject, "brief");
    for (const flight of commands.flatMap((each) => each.flights)) shown.add(flight);
    const all = serviceExchangesOf(flights, subject.endUs);
    return { story: inOrder(shown), advice: hintsOn(commands, all) };
  }
  // The bytes on a socket may encode an element in any way.
  if (about === undefined || hasNetwork === true || ofSockets.length > 0)
    return { story: inOrder(shown), advice: null };
  const carriers = flights.filter((flight) => carries(flight, nodes, about));
  const last = calls.at(-1);
  const receiver = last?.isFinal === true ? last.node : null;
  const hadItself = calls.some(({ node, isFinal }) => node === receiver && !isFinal);
  const toReceiver = carriers.filter(({ message }) => message.dest === receiver);
  for (const flight of [...toReceiver.slice(0, storyLinesMax / 4), ...carriers]) {
    if (shown.size < storyLinesMax) shown.add(flight);
  }
  // The bench ends all programs after the final requests.
  const before = events.filter(({ atUs }) => atUs <= (last?.invokedAtUs ?? 0));
  return {
    story: inOrder(shown),
    advice: receiver === null ? null : adviceFor(receiver, keyOf(about), hadItself, toReceiver, before),
  };
}

function inOrder(flights: ReadonlySet<Flight>): readonly Flight[] {
  return [...flights].sort((one, other) => one.atUs - other.atUs);
}

/** Why a message did not arrive, as part of a sentence. */
export const lossReasons = {
  cut: "the cable was cut",
  noise: "the network lost it",
  "dead receiver": "the receiver did not run",
  "dying sender": "the sender died",
  "silent sender": "its sender kept it back",
  "unknown receiver": "there is no such receiver",
  refused: "nothing listened on that port",
  "closed connection": "the receiver no longer had this connection",
  reset: "the connection was reset",
} as const satisfies Record<Loss, string>;

function adviceFor(
  node: string,
  element: string,
  hadItself: boolean,
  carriers: readonly Flight[],
  events: RecordedRun["events"],
): string {
  const [first] = carriers;
  if (hadItself && events.some((event) => event.kind === "dies" && event.node === node)) {
    return `${node} had ${element} itself, and forgot it when it crashed. Save what must survive, before you acknowledge it.`;
  }
  if (first === undefined) return `No node ever sent ${element} to ${node}. Which node should have?`;
  const arrived = carriers.find(({ arrivedUs }) => arrivedUs !== null);
  const hasDied = events.some(
    (event) => event.kind === "dies" && event.node === node && event.atUs > (arrived?.arrivedUs ?? 0),
  );
  if (arrived !== undefined && hasDied) {
    return `${element} did arrive at ${node}, which then crashed and forgot it. Save what must survive, or ask the other nodes after a start.`;
  }
  if (arrived !== undefined)
    return `${element} did arrive at ${node}, from ${arrived.by}. So look at what ${node} does with it.`;
  const times = carriers.length === 1 ? "It was not sent again" : `All ${carriers.length} attempts failed`;
  return (
    `${first.by} sent ${element} to ${node}, but ${lossReasons[first.lost ?? "noise"]}. ${times}. ` +
    `Send it again until ${node} has confirmed it.`
  );
}

/** Whether a message between nodes contains this value. */
function carries({ by, message: { dest, body } }: Flight, nodes: readonly string[], value: unknown): boolean {
  if (!nodes.includes(by) || !nodes.includes(dest)) return false;
  const key = keyOf(value);
  return Object.entries(body).some(([field, part]) => !numbering.has(field) && contains(part, key));
}

const numbering = new Set(["msg_id", "in_reply_to", "type"]);

function contains(part: unknown, key: string): boolean {
  if (keyOf(part) === key) return true;
  return typeof part === "object" && part !== null && Object.values(part).some((each) => contains(each, key));
}
