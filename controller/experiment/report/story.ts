/**
 * The story of a run for learners: the faults, the leaders, how long clients waited, what boards had missed when they
 * returned and, if a client observed a wrong answer, which board gave it.
 */

import { invariantInWords } from "../../base/failure-explanation-words.ts";
import type { StoryLine } from "../../base/story-line.ts";
import { capitalized, count, listed, seconds } from "../../base/words.ts";
import type { Verdict } from "../../check/check.ts";
import type { Contradiction } from "../../check/linearizability/contradiction.ts";
import { Availability, type Stall } from "../analysis/availability.ts";
import { type Chronicle, type FaultSpan, openedCables, type Refusal } from "../analysis/chronicle.ts";
import { type ConcludedRun, stallUsOf } from "../analysis/conclude.ts";
import { hasTrait } from "../fault-kinds.ts";
import { replicationOf } from "../replication.ts";
import type { TargetEvent } from "../run-result.ts";
import type { LaneSpan } from "../services/findings.ts";
import { boardStoryOf } from "./board-story.ts";
import { faultSentence, healSentence, targetSentence } from "./fault-words.ts";
import { hardwareStoryOf } from "./hardware-story.ts";

/** The whole story, in the order of time. */
export function storyOf(concluded: ConcludedRun): readonly StoryLine[] {
  const { chronicle, run, contradiction, check, services } = concluded;
  const roles = services.flatMap(({ lanes }) => lanes).flatMap(({ spans }) => spans);
  const elections = [...chronicle.lanes.values()].flatMap((lane) => lane.find(({ state }) => state === "leader") ?? []);
  const firstLeaderUs = Math.min(chronicle.endUs, ...elections.map(({ fromUs }) => fromUs));
  const lines = [
    ...chronicle.targetWaits.map(targetLine),
    ...chronicle.faults.flatMap((fault) => faultLines(fault, chronicle, roles)),
    ...chronicle.refusals.map(refusalLine),
    ...hardwareStoryOf(chronicle),
    ...boardStoryOf(chronicle, replicationOf(concluded.experiment, chronicle.bench)),
    ...services.flatMap(({ story }) => story),
    ...catchUpLines(chronicle),
    ...stallLines(concluded, firstLeaderUs),
    ...failureLines(run),
    ...(contradiction === null ? [] : [wrongAnswerLine(contradiction, check)]),
  ];
  return lines
    .toSorted((one, other) => one.atUs - other.atUs)
    .map((line): StoryLine => ({ ...line, text: capitalized(line.text) }));
}

function targetLine(wait: TargetEvent): StoryLine {
  return { atUs: wait.atUs, kind: "board", text: targetSentence(wait) };
}

function refusalLine({ atUs, reason }: Refusal): StoryLine {
  return { atUs, kind: "board", text: `the request fails. ${reason}` };
}

function faultLines(span: FaultSpan, chronicle: Chronicle, roles: readonly LaneSpan[]): readonly StoryLine[] {
  const { fault, targets, fromUs, toUs } = span;
  const leader = chronicle.leaderSpans.findLast((span) => span.fromUs < fromUs && span.toUs >= fromUs)?.board ?? null;
  const isByBrokers = span.withholds !== undefined && openedCables(span).length === 0 && fault.kind !== "split";
  const sentence = isByBrokers
    ? `brokers withhold the messages between ${listed(targets)}.`
    : faultSentence(fault, targets);
  const hitsLeader = leader !== null && targets.length === 1 && isAtBoard(chronicle, targets[0] ?? "", leader);
  const about = [
    ...(hitsLeader && fault.kind !== "transfer-leadership" ? [`${leader} is the leader.`] : []),
    ...rolesCutBy(span, chronicle, roles).map(({ whenCut }) => whenCut),
  ];
  const text = [sentence, ...about].join(" ");
  const begins: StoryLine = { atUs: fromUs, kind: "fault", text };
  // A fault that lasts until the end was never healed, as the run was stopped.
  return (toUs === fromUs && hasTrait(fault.kind, "momentary")) || toUs === chronicle.endUs
    ? [begins]
    : [begins, { atUs: toUs, kind: "heal", text: healSentence(fault, targets) }];
}

/** The roles in services that a cut separates from the other boards. */
function rolesCutBy(
  { fault, targets, fromUs }: FaultSpan,
  chronicle: Chronicle,
  roles: readonly LaneSpan[],
): readonly LaneSpan[] {
  if (fault.kind !== "cut" || targets.length !== 1) return [];
  return roles
    .filter((role) => role.fromUs <= fromUs && role.toUs > fromUs)
    .filter(({ board }) => isAtBoard(chronicle, targets[0] ?? "", board));
}

/** Whether a target is this board, or a cable that ends at no other board. */
function isAtBoard({ bench }: Chronicle, target: string, board: string): boolean {
  if (target === board) return true;
  const cable = bench.cables.find(({ name }) => name === target);
  const boards = cable?.ends.filter(({ node }) => bench.boards.some(({ name }) => name === node)) ?? [];
  return boards.length === 1 && boards[0]?.node === board;
}

/** Boards that catch up within this time share a line. */
const togetherUs = 100_000;

function catchUpLines({ catchUps }: Chronicle): readonly StoryLine[] {
  const lines: StoryLine[] = [];
  for (let at = 0; at < catchUps.length;) {
    const first = catchUps[at];
    if (first === undefined) break;
    const together = catchUps.slice(at).filter(({ toUs }) => toUs - first.toUs < togetherUs);
    const last = together.reduce((one, other) => (other.toUs > one.toUs ? other : one), first);
    const fewest = together.reduce((least, each) => Math.min(least, each.entries), first.entries);
    const most = together.reduce((sum, each) => Math.max(sum, each.entries), 0);
    const names = [...new Set(together.map(({ board }) => board))].sort();
    const missed = `${fewest === most ? "" : "up to "}${count(most, "entry", "entries")}`;
    const tookUs = last.toUs - first.fromUs;
    const [have, their, theyWere] = names.length === 1 ? ["has", "its", "it was"] : ["have", "their", "they were"];
    const soon = tookUs < 10_000 ? "immediately" : `${seconds(tookUs)} after ${their} return`;
    const text = `${listed(names)} ${have} caught up with the commit index ${soon}: ${theyWere} ${missed} behind.`;
    lines.push({ atUs: last.toUs, kind: "board", text });
    at += together.length;
  }
  return lines;
}

function stallLines(concluded: ConcludedRun, firstLeaderUs: number): readonly StoryLine[] {
  const { services, stalls, bench, run, experiment } = concluded;
  // Without a workload, the time between two answers is mostly the person's own pause.
  if (experiment.workload.clients === 0) return [];
  const [waiters] = services.flatMap((service) => service.waiters ?? []);
  const own = waiters && new Availability(waiters.operations, run.durationUs).stalls(stallUsOf(bench));
  return withoutAftermath(own ?? stalls).map((stall) => stallLine(stall, waiters?.name ?? "clients", firstLeaderUs));
}

/** Clients repeat their requests after an outage, so late answers within this time count as part of that outage. */
const aftermathUs = 1_000_000;

/** Omits shorter stalls that soon follow another. */
function withoutAftermath(stalls: readonly Stall[]): readonly Stall[] {
  let before: Stall | undefined;
  return stalls.filter((stall) => {
    const isAftermath =
      before !== undefined &&
      stall.answered &&
      stall.fromUs - before.toUs < aftermathUs &&
      stall.toUs - stall.fromUs < before.toUs - before.fromUs;
    // Compare the next stall with the end of the last short one, but with the length of the outage.
    before = isAftermath && before !== undefined ? { ...before, toUs: stall.toUs } : stall;
    return !isAftermath;
  });
}

function stallLine(
  { fromUs, toUs, answered, operations, longestUs }: Stall,
  who: string,
  firstLeaderUs: number,
): StoryLine {
  const waiting = count(operations, "operation");
  const line = (text: string): StoryLine => ({ atUs: toUs, kind: "clients", text });
  if (!answered) {
    return line(`${who} get no more answers: ${waiting} waited in vain, for ${seconds(toUs - fromUs)}.`);
  }
  if (fromUs < firstLeaderUs) return line(`${who} get answers; until now ${waiting} waited for a first leader.`);
  const slowest = operations === 1 ? "" : "the slowest ";
  return line(
    `${who} get answers again, after ${seconds(toUs - fromUs)} without any. ${waiting} waited, ${slowest}${seconds(longestUs)}.`,
  );
}

/** The line for the first wrong answer, or for the write of a client that had lost its lock. */
function wrongAnswerLine({ atUs, process, board, answer }: Contradiction, { checks }: Verdict): StoryLine {
  const late = checks.find(({ name, verdict }) => name === "no-late-writes" && verdict === "invalid");
  if (late !== undefined) return { atUs, kind: "wrong", text: late.reason };
  // The page's own client is "you.2" while it has two requests open.
  const client = process.replace(/^you\.\d+$/, "you");
  const text = `${board ?? "the cluster"} gives ${client} a wrong answer: ${answer}. It contradicts what clients observed before.`;
  return { atUs, kind: "wrong", text };
}

/**
 * Lines for failures that clients need not have observed: a process died, an invariant broke, or the cluster did not
 * recover.
 */
function failureLines(run: ConcludedRun["run"]): readonly StoryLine[] {
  const { kind, violation, liveness, durationUs } = run;
  const deaths = run.kind === "simulated" ? [] : run.deaths;
  const lines = deaths.map(
    ({ name, atUs, reason }): StoryLine => ({ atUs, kind: "fault", text: `the process of ${name} dies: ${reason}.` }),
  );
  if (violation !== null) {
    const { invariant, board, detail, atUs } = violation;
    const stops = kind === "simulated" && atUs === durationUs ? " The run stops here." : "";
    const text = `${board} breaks the invariant "${invariantInWords(invariant)}": ${detail.replace(/\.$/, "")}.${stops}`;
    lines.push({ atUs, kind: "fault", text });
  }
  if (liveness !== null) {
    const text = `the cluster does not recover: after ${seconds(liveness.withinUs)}, it still did not hold that ${liveness.demand}. ${liveness.detail}.`;
    lines.push({ atUs: durationUs, kind: "fault", text });
  }
  return lines;
}
