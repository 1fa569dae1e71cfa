/** Plans and carries out one change of members. Each step starts from the cluster's present state, so it can be repeated. */

import { setTimeout as pause } from "node:timers/promises";
import {
  cancelDrain,
  type DrainCall,
  movesUnderWay,
  nextRemovalStep,
  planRemoval,
  type RemovalPlan,
  type RemovalState,
} from "../../../../device/removal/index.ts";
import { boardOf } from "../../../../device/transport/message-codec.ts";
import type { Bench } from "../../../../hardware/bench.ts";
import { clientCommand } from "../../../base/advice.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { patient } from "../../../base/patience.ts";
import { UserError } from "../../../base/shell.ts";
import { listed } from "../../../base/words.ts";
import { type BoardStatuses, isInAgreement, leaderOf } from "../../cluster/agreement.ts";
import type { Refusal } from "../../cluster/operator.ts";
import { askMetadata, clusterStateOf } from "../../cluster/redundancy.ts";
import type { DeployParts } from "../deploy/deploy.ts";
import { whyBehind, whyNoLeader } from "./absence.ts";
import { planIntroduction, type Rack } from "./introduction.ts";
import {
  boardsIn,
  type FullSurvey,
  membersIn,
  type Plan,
  planAddition,
  planVoters,
  type Survey,
  unlisted,
  withRemarks,
} from "./plan.ts";
import { Progress } from "./progress.ts";
import { obstacleText, removalRemarks } from "./removal-text.ts";

/** A change, and the way to its cluster. */
export type Change = Pick<DeployParts, "cluster" | "log"> & {
  readonly action: "add" | "remove";
  readonly boards: readonly string[];
  readonly submit: (call: DrainCall) => Promise<Refusal>;
  readonly rack: Rack | null;
  /** How long a step may go without progress. */
  readonly waitMs: number;
  /** A shorter limit for an addition during which no board reads or copies data, which shows no progress. */
  readonly idleMs?: number;
};

/** A plan, and the way to carry it out. */
export type PlannedChange = {
  readonly plan: Plan;
  /** Resolves when the change is committed, and the replicas have moved. @throws {BenchFailure} with what is missing */
  carryOut(isInterrupted: () => boolean): Promise<void>;
};

/** Takes the next step. Returns what it waits for; `null` at the end. */
type Step = (survey: FullSurvey, progress: Progress) => Promise<string | null> | string | null;

const pollEveryMs = 200;
/** How long to wait for a new member to join the event log. One without that port never does. */
const registrationMsMax = 10_000;

/** Waits for a leader and its metadata. @throws {BenchFailure} if there is none in time */
export async function surveyOf(change: Change, withinMs: number): Promise<FullSurvey> {
  return await repeat(
    { ...change, waitMs: withinMs },
    () => false,
    () => null,
  );
}

/** Changes nothing. @throws {UserError} if a board to remove has never been a member */
export async function planChange(change: Change, survey: FullSurvey): Promise<PlannedChange> {
  const { action, boards, rack } = change;
  const bench = rack?.bench ?? null;
  if (action === "add") {
    const plan = planAddition(survey, boards, bench);
    return {
      plan: rack === null ? plan : withRemarks(plan, await planIntroduction(rack, survey, boards)),
      carryOut: (isInterrupted) => carryOutAddition(change, isInterrupted),
    };
  }
  const unknown = boards.find((name) => membersIn(survey).every(({ board }) => board !== name));
  if (unknown !== undefined)
    throw new UserError(`${unknown} is not a member. The members are ${listed(boardsIn(survey))}.`);
  const { plan, removal } = planMemberRemoval(change, survey, bench);
  return { plan, carryOut: (isInterrupted) => removeMembers(change, removal, isInterrupted) };
}

/** The plan to show, and the decisions that `removeMembers` keeps to. */
export function planMemberRemoval(
  change: Pick<Change, "boards">,
  survey: FullSurvey,
  rack: Bench | null,
): { readonly plan: Plan; readonly removal: RemovalPlan } {
  const removal = planRemoval(removalStateOf(survey), change.boards);
  return { plan: withRemarks(planVoters(survey, [], change.boards), removalRemarks(survey, removal, rack)), removal };
}

/** Drains the boards, and removes them from the members. Throws as `PlannedChange.carryOut` does. */
export async function removeMembers(change: Change, removal: RemovalPlan, isInterrupted: () => boolean): Promise<void> {
  await repeat(
    change,
    isInterrupted,
    untilCommitted((now, progress) => remove(change, removal, now, progress)),
  );
}

async function carryOutAddition(change: Change, isInterrupted: () => boolean): Promise<void> {
  const { boards, rack, cluster, log, waitMs } = change;
  if (rack !== null) {
    const introduction = await planIntroduction(rack, await surveyOf(change, waitMs), boards);
    if (introduction.obstacles.length > 0) throw new BenchFailure(introduction.obstacles.join("\n"));
    await introduction.carryOut({ cluster, log, followMsMax: waitMs, isInterrupted });
  }
  log(`adding ${listed(boards)}`);
  await admitMembers(change, isInterrupted);
}

/** Makes voters of boards that all members list. Throws as `PlannedChange.carryOut` does. */
export async function admitMembers(change: Change, isInterrupted: () => boolean): Promise<void> {
  const { boards, log, waitMs } = change;
  await repeat(
    change,
    isInterrupted,
    untilCommitted((survey, progress) => add(change, survey, progress)),
    change.idleMs,
  );
  const registeredByMs = performance.now() + Math.min(waitMs, patient(registrationMsMax));
  await repeat(change, isInterrupted, async ({ statuses, topics }, progress) => {
    const call = cancelDrain(topics, boards);
    if (call !== null) return progress.waiting((await change.submit(call)) ?? "The removal is not cancelled yet.");
    const moves = movesUnderWay(topics, clusterStateOf(statuses, topics).up);
    if (moves.length > 0) return progress.moving(moves, statuses);
    const absent = boards.filter((board) => topics.boardNamed(board)?.isFenced !== false);
    if (topics.boards.length === 0 || absent.length === 0) return null;
    const absence = `The event log has no replicas on ${listed(absent)} yet. Check that its port is on there.`;
    if (performance.now() < registeredByMs) return progress.waiting(`${listed(absent)} must still join the event log.`);
    log(absence);
    return null;
  });
}

/** Repeats a step until it is complete, and returns its last survey. @throws {BenchFailure} after `waitMs` without progress */
async function repeat(
  { cluster, log, waitMs }: Change,
  isInterrupted: () => boolean,
  step: Step,
  idleMs = waitMs,
): Promise<FullSurvey> {
  const progress = new Progress(log);
  let busyAtMs = performance.now();
  while (!isInterrupted()) {
    const statuses = await cluster.statuses();
    const survey = await trySurvey(cluster, statuses, progress);
    const obstacle = typeof survey === "string" ? survey : await step(survey, progress);
    if (obstacle === null && typeof survey !== "string") return survey;
    if (isLoadingData(statuses)) busyAtMs = performance.now();
    const isIdle = Math.min(progress.stalledMs, performance.now() - busyAtMs) >= idleMs;
    if (obstacle !== null && (isIdle || progress.stalledMs >= waitMs)) throw new BenchFailure(obstacle);
    await pause(pollEveryMs);
  }
  throw new BenchFailure("Stopped, as you asked.");
}

/** Returns a sentence if the cluster does not answer. */
async function trySurvey(
  cluster: Change["cluster"],
  statuses: BoardStatuses,
  progress: Progress,
): Promise<FullSurvey | string> {
  const leader = leaderOf(statuses);
  if (leader === null) return `${progress.waiting(whyNoLeader(statuses))} ${noLeaderAdvice()}`;
  const topics = await askMetadata(cluster);
  return typeof topics === "string" ? progress.waiting(topics) : { statuses, leader, topics };
}

/** Whether a board reads its log, or follows the leader from behind. A snapshot on its way shows only as the latter. */
function isLoadingData(statuses: BoardStatuses): boolean {
  const commitIndex = leaderOf(statuses)?.commitIndex ?? 0;
  return [...statuses].some(
    ([board, { role, appliedIndex }]) =>
      role === "opening" || (isInAgreement(board, statuses) && appliedIndex < commitIndex),
  );
}

async function add({ boards, cluster }: Change, survey: Survey, progress: Progress): Promise<string | null> {
  const voters = boardsIn(survey, ({ role, isUp }) => role === "voter" && isUp);
  const waiting = boards.filter((board) => !voters.includes(board));
  const [lack = null] = unlisted(survey, boards);
  if (lack !== null) return progress.waiting(lack);
  if (waiting.length === 0) return null;
  // All other boards ask to join by themselves, which proves that the leader can reach them.
  const barred = waiting.filter((board) => survey.leader.pinned?.includes(board) && survey.statuses.has(board));
  const refusal = barred.length === 0 ? null : await cluster.carryOut({ kind: "addMembers", boards: barred });
  if (refusal !== null) return progress.waiting(refusal);
  const { statuses, leader } = survey;
  for (const board of waiting) progress.lags(board, statuses, leader.commitIndex);
  const reasons = progress.waiting(waiting.map((board) => whyBehind(board, statuses, leader.commitIndex)).join(" "));
  return `${listed(waiting)} cannot vote yet. ${reasons} "${clientCommand("status")}" shows more, and so does "journalctl -u adrift" on a board.`;
}

async function remove(
  change: Change,
  plan: RemovalPlan,
  survey: FullSurvey,
  progress: Progress,
): Promise<string | null> {
  const step = nextRemovalStep(removalStateOf(survey), plan);
  switch (step.kind) {
    case "refuse":
      return progress.waiting(obstacleText(step.obstacle));
    case "drain":
      progress.begins(`draining ${listed(plan.boards)}`);
      return progress.waiting((await change.submit(step.call)) ?? "The drain has only begun.");
    case "wait":
      if (step.moves.length > 0) return progress.moving(step.moves, survey.statuses);
      return progress.waiting(`The event log has yet to notice the removal of ${listed(plan.boards)}.`);
    case "leave": {
      progress.begins(`removing ${listed(step.boards)}`);
      const refusal = await change.cluster.carryOut({ kind: "removeMembers", boards: step.boards });
      return progress.waiting(refusal ?? `${boardOf(survey.leader.member)} has only begun the change.`);
    }
    case "done":
      return null;
    default:
      return step satisfies never;
  }
}

function removalStateOf(survey: FullSurvey): RemovalState {
  const members = boardsIn(survey);
  return {
    ...clusterStateOf(survey.statuses, survey.topics),
    members,
    joining: boardsIn(survey, ({ role }) => role === "joining"),
  };
}

function untilCommitted(step: Step): Step {
  let isCommitted = watchCommitment();
  return async (survey, progress) => {
    const obstacle = await step(survey, progress);
    if (obstacle !== null) isCommitted = watchCommitment();
    if (obstacle !== null || isCommitted(survey)) return obstacle;
    const down = boardsIn(survey, ({ isUp }) => !isUp).map((board) => whyBehind(board, survey.statuses, 0));
    return progress.waiting(["The change is not committed yet.", ...down].join(" "));
  };
}

/**
 * A status does not show a joint configuration. But a leader logs the end of one as soon as it has committed its start. So a
 * change is complete when one leader has twice committed all that it had logged.
 */
export function watchCommitment(): (survey: Survey) => boolean {
  let goal = { term: -1, index: 0, isLast: false };
  return ({ leader: { term, commitIndex, lastIndex } }) => {
    if (term !== goal.term) goal = { term, index: lastIndex, isLast: false };
    if (commitIndex >= goal.index && !goal.isLast) goal = { term, index: lastIndex, isLast: true };
    return goal.isLast && commitIndex >= goal.index;
  };
}

function noLeaderAdvice(): string {
  return `Only a majority can change the members. Start the boards that are down. If they are lost for good, "${clientCommand("status")}" shows what to do.`;
}
