/** `adrift members`: lists, adds and removes the members of a running cluster. */

import { drainingBoards } from "../../../device/removal/index.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import { clientCommand, rackCommand } from "../../base/advice.ts";
import { confirms } from "../../base/answer.ts";
import { BenchFailure } from "../../base/bench.ts";
import { patient } from "../../base/patience.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { alignedRows } from "../../base/words.ts";
import type { RunningCluster } from "../../bench/cluster/access.ts";
import { leaderOf } from "../../bench/cluster/agreement.ts";
import { isLeading, namesWithOtherKeys } from "../../bench/cluster/board-table.ts";
import { onlineStatuses } from "../../bench/cluster/misplaced-data.ts";
import { otherKeysAdvice } from "../../bench/cluster/other-keys.ts";
import { toleranceOf, withSharedBrokers } from "../../bench/cluster/redundancy.ts";
import { findCluster } from "../../bench/running/find-cluster.ts";
import { askBoards, askOverview } from "../../bench/running/overview.ts";
import { type Change, planChange, surveyOf } from "../../bench/setup/members/change.ts";
import { withChange } from "../../bench/setup/members/connect.ts";
import { type FullSurvey, membersIn, votersText } from "../../bench/setup/members/plan.ts";
import type { ClientOptions } from "../client/options.ts";

/** The command's first argument. */
export type MembersAction = "list" | Change["action"];

/** The options of the command line. `wait` is in milliseconds. */
export type MembersOptions = ClientOptions & { readonly wait: number; readonly dryRun?: true; readonly yes?: true };

/** Runs the command. A change that has begun, but is not complete, ends with `unknown`. */
export async function members(
  shell: Shell,
  action: MembersAction,
  named: readonly string[],
  options: MembersOptions,
): Promise<ExitStatus> {
  if ((action === "list") !== (named.length === 0)) {
    throw new UserError(action === "list" ? '"list" takes no boards.' : `Name the boards to ${action}.`);
  }
  const target = await findCluster(shell, options);
  if (action === "list") return await list(shell, target, options);
  if ((options.as ?? controllerName) !== controllerName) {
    throw new UserError(`Only the key of ${controllerName} may change the members. Leave out --as.`);
  }
  const log = (sentence: string): void => shell.err.write(`${sentence}\n`);
  const request = { action, boards: [...new Set(named)], log, waitMs: options.wait };
  return await withChange(target, options, request, async (change) => {
    const survey = await surveyOf(change, patient(options.timeout)).catch(async (error: unknown) => {
      const rows = error instanceof BenchFailure ? await askBoards(target, options) : [];
      const otherKeys = namesWithOtherKeys(rows);
      if (otherKeys.length === 0 || rows.some(isLeading)) throw error;
      throw new BenchFailure(`No board with these keys leads, so nothing was changed. ${otherKeysAdvice(otherKeys)}`);
    });
    return await changeMembers(shell, change, survey, options);
  });
}

async function list({ out, err }: Shell, target: RunningCluster, options: MembersOptions): Promise<ExitStatus> {
  const { rows, topics } = await askOverview(target, options);
  const statuses = onlineStatuses(rows);
  const survives = toleranceOf(statuses, topics, target.rack?.bench);
  const draining = topics === null ? [] : drainingBoards(topics);
  const leading = leaderOf(statuses);
  const source = leading ?? [...statuses.values()].toSorted((one, other) => other.lastIndex - one.lastIndex)[0];
  const otherKeys = namesWithOtherKeys(rows);
  if (source === undefined) {
    const none = `No board of ${target.cluster} answers. Start the boards.`;
    throw new BenchFailure(otherKeys.length > 0 ? otherKeysAdvice(otherKeys) : none);
  }
  const all = membersIn({ statuses, leader: source });
  const leader = leading && boardOf(leading.member);
  const cells = all.map(({ board, member, role, isUp }) => {
    const absence = otherKeys.includes(board) ? "other keys" : "down";
    const state = board === leader ? "leads" : isUp ? "follows" : statuses.has(board) ? "takes no part" : absence;
    return [board, member ?? "-", role, draining.includes(board) ? `${state}, draining` : state];
  });
  const table = alignedRows([["BOARD", "MEMBER", "ROLE", "STATE"], ...cells], () => false).map((line) =>
    line.trimEnd(),
  );
  if (options.json === true)
    out.write(`${JSON.stringify({ cluster: target.cluster, leader, members: all, draining, otherKeys, survives })}\n`);
  else out.write(`${table.join("\n")}\n${votersText(source.voters.map(boardOf), survives)}.\n`);
  if (otherKeys.length > 0) err.write(`${otherKeysAdvice(otherKeys)}\n`);
  if (leader !== null) return exitStatus.done;
  err.write(
    `No board leads, so this list from ${boardOf(source.member)} may be outdated. See "${clientCommand("status")}".\n`,
  );
  return exitStatus.failed;
}

async function changeMembers(
  shell: Shell,
  change: Change,
  survey: FullSurvey,
  options: MembersOptions,
): Promise<ExitStatus> {
  const { plan, carryOut } = await planChange(change, survey);
  const survives = {
    before: withSharedBrokers(plan.survives.before, plan.before, change.rack?.bench),
    after: withSharedBrokers(plan.survives.after, plan.after, change.rack?.bench),
  };
  const out = options.json === true ? shell.err : shell.out;
  out.write(
    [
      `Now:   ${votersText(plan.before, survives.before)}.`,
      `After: ${votersText(plan.after, survives.after)}.`,
      ...plan.notes,
      "",
    ].join("\n"),
  );

  function end(outcome: keyof typeof statusOf, ...lines: readonly string[]): ExitStatus {
    (statusOf[outcome] === exitStatus.done ? out : shell.err).write(`${lines.join("\n")}\n`);
    if (options.json === true) shell.out.write(`${JSON.stringify({ outcome, ...plan, survives })}\n`);
    return statusOf[outcome];
  }

  if (plan.obstacles.length > 0) return end("refused", ...plan.obstacles, "Nothing was changed.");
  if (options.dryRun === true) return end("planned", "Nothing was changed (--dry-run).");
  if (options.yes !== true && !(await confirms(shell))) return end("refused", "Nothing was changed.");
  const interruption = shell.noteInterruption();
  try {
    await carryOut(() => interruption.isRequested);
  } catch (error) {
    if (!(error instanceof BenchFailure)) throw error;
    const cancel =
      change.action === "add" ? [] : [`Or cancel it with "${clientCommand("members", "add", ...change.boards)}".`];
    return end("incomplete", error.message, "The change is not complete. Repeat the command to continue.", ...cancel);
  }
  if (change.action === "add") return end("done", "Done.");
  const next =
    change.rack === null ? [] : [`"${rackCommand("deploy")}" then takes it out of the other boards' settings.`];
  return end("done", afterRemoval, ...next);
}

const statusOf = {
  done: exitStatus.done,
  planned: exitStatus.done,
  refused: exitStatus.failed,
  incomplete: exitStatus.unknown,
};

const afterRemoval =
  "Done. A removed board keeps its data, but serves no clients. Unless it runs a broker that the others need, stop it, and take it out of the bench's file.";
