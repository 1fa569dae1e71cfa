/** Plans and carries out one change of members. Each step starts from the cluster's present state, so it can be repeated. */

import { boardOf } from "../../../device/transport/message-codec.ts";
import { benchCommand, clientCommand } from "../../base/advice.ts";
import { BenchFailure } from "../../base/bench.ts";
import { listed } from "../../base/words.ts";
import { leaderOf } from "../../cluster/agreement.ts";
import { type Ask, QueryFailure } from "../../services/poller.ts";
import { awaitNoObstacle, type DeployParts } from "../../setup/deploy/deploy.ts";
import { removalChecks } from "../services/commands.ts";
import { planIntroduction, type Rack } from "./introduction.ts";
import { boardsIn, type Plan, planAddition, planRemoval, type Survey, unlisted, withRemarks } from "./plan.ts";

/** A change, and the way to its cluster. */
export type Change = Pick<DeployParts, "cluster" | "log"> & {
  readonly action: "add" | "remove";
  readonly boards: readonly string[];
  readonly ask: Ask;
  readonly rack: Rack | null;
  /** The time limit of each step. */
  readonly waitMs: number;
};

/** Waits for a leader. @throws {BenchFailure} if there is none in time */
export async function surveyOf({ cluster }: Pick<Change, "cluster">, withinMs: number): Promise<Survey> {
  await awaitNoObstacle(withinMs, async () => (leaderOf(await cluster.statuses()) === null ? noLeader() : null));
  const statuses = await cluster.statuses();
  const leader = leaderOf(statuses);
  if (leader === null) throw new BenchFailure(noLeader());
  return { statuses, leader };
}

/** Changes nothing. */
export async function planChange(change: Change, survey: Survey): Promise<Plan> {
  const { action, boards, rack } = change;
  const bench = rack?.bench ?? null;
  if (action === "remove")
    return (await checkServices(change, survey)).reduce(withRemarks, planRemoval(survey, boards, bench));
  const plan = planAddition(survey, boards, bench);
  return rack === null ? plan : withRemarks(plan, await planIntroduction(rack, survey, boards));
}

/** Resolves when the change is committed, and the services have moved their data. @throws {BenchFailure} with what is missing */
export async function carryOut(change: Change, isInterrupted: () => boolean): Promise<void> {
  const { action, boards, rack, cluster, log, waitMs } = change;
  const step = (title: string, findObstacle: (survey: Survey) => Promise<string | null> | string | null) => {
    log(title);
    return awaitNoObstacle(waitMs, async () => {
      if (isInterrupted()) throw new BenchFailure("Stopped, as you asked.");
      const statuses = await cluster.statuses();
      const leader = leaderOf(statuses);
      return leader === null ? noLeader() : await findObstacle({ statuses, leader });
    });
  };
  if (action === "add" && rack !== null) {
    const introduction = await planIntroduction(rack, await surveyOf(change, waitMs), boards);
    if (introduction.obstacles.length > 0) throw new BenchFailure(introduction.obstacles.join("\n"));
    await introduction.carryOut({ cluster, log, followMsMax: waitMs, isInterrupted });
  }
  let isCommitted = watchCommitment();
  await step(`${action === "add" ? "adding" : "removing"} ${listed(boards)}`, async (survey) => {
    const obstacle = await (action === "add" ? add : remove)(change, survey);
    if (obstacle !== null) isCommitted = watchCommitment();
    return obstacle ?? (isCommitted(survey) ? null : "The change is not committed yet.");
  });
  if (action === "add") return;
  await step("waiting for the services to move their data", async (survey) => {
    return (await checkServices(change, survey)).flatMap(({ pending }) => pending)[0] ?? null;
  });
}

async function add({ boards, cluster }: Change, survey: Survey): Promise<string | null> {
  const voters = boardsIn(survey, ({ role, isUp }) => role === "voter" && isUp);
  const waiting = boards.filter((board) => !voters.includes(board));
  const [lack = null] = unlisted(survey, boards);
  if (waiting.length === 0 || lack !== null) return lack;
  // All other boards ask to join by themselves, which proves that the leader can reach them.
  const barred = waiting.filter((board) => survey.leader.pinned?.includes(board) && survey.statuses.has(board));
  const refusal = barred.length === 0 ? null : await cluster.carryOut({ kind: "addMembers", boards: barred });
  return refusal ?? `${listed(waiting)} cannot vote yet. "${clientCommand("status")}" shows the progress.`;
}

async function remove(change: Change, survey: Survey): Promise<string | null> {
  const { boards, cluster } = change;
  if (!boardsIn(survey).some((board) => boards.includes(board))) return null;
  // A board may have failed since the plan was shown.
  const [obstacle] = (await planChange(change, survey)).obstacles;
  const refusal = obstacle ?? (await cluster.carryOut({ kind: "removeMembers", boards }));
  return refusal ?? `${boardOf(survey.leader.member)} has only begun the change.`;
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

async function checkServices({ ask, boards }: Change, survey: Survey) {
  const staying = boardsIn(survey).filter((board) => !boards.includes(board));
  const removal = { leaving: boards, staying, up: boardsIn(survey, ({ isUp }) => isUp) };
  try {
    return await Promise.all(removalChecks.map(async (load) => (await load()).checkRemoval(ask, removal)));
  } catch (error) {
    if (!(error instanceof QueryFailure)) throw error;
    const unknown = [`The leader does not report where the services keep their data: ${error.message}`];
    return [{ notes: [], obstacles: unknown, pending: unknown }];
  }
}

function noLeader(): string {
  return `No board leads, and only a majority can change the members. Start the boards that are down. If they are lost for good, use "${benchCommand("recover")}".`;
}
