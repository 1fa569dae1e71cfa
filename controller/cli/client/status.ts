/** `adrift status`: prints the status of the boards of a running cluster. */

import { appendTo } from "../../../device/lists.ts";
import { drainingBoards } from "../../../device/removal/index.ts";
import { painter } from "../../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import type { RunningCluster } from "../../bench/cluster/access.ts";
import { isLeading, namesWithOtherKeys } from "../../bench/cluster/board-table.ts";
import { onlineStatuses } from "../../bench/cluster/misplaced-data.ts";
import { drainProblem, type Problem, problemsOf } from "../../bench/cluster/problems.ts";
import { toleranceOf, toleranceText } from "../../bench/cluster/redundancy.ts";
import { mixedReplication } from "../../bench/cluster/replication.ts";
import { findCluster } from "../../bench/running/find-cluster.ts";
import { askOverview, type Overview } from "../../bench/running/overview.ts";
import { spaceOf, tableOf } from "./board-text.ts";
import type { ClientOptions } from "./options.ts";

/** Prints the table. Exits with `done` if an online board leads, otherwise with `failed`. */
export async function status(shell: Shell, options: ClientOptions): Promise<ExitStatus> {
  const cluster = await findCluster(shell, options);
  const overview = await askOverview(cluster, options);
  print(overview, cluster, shell, options);
  return overview.rows.some(isLeading) ? exitStatus.done : exitStatus.failed;
}

function print(
  { rows, topics }: Overview,
  { cluster, rack }: RunningCluster,
  { out, err }: Shell,
  options: ClientOptions,
): void {
  const statuses = [...onlineStatuses(rows).values()];
  const mixed = mixedReplication(statuses);
  const warning = mixed === null ? "" : `The boards differ in their replication: ${mixed.what}.\n${mixed.cure}\n`;
  const problems = [...problemsOf(rows), ...(topics === null ? [] : drainingBoards(topics).map(drainProblem))];
  const survives = toleranceOf(onlineStatuses(rows), topics, rack?.bench);
  if (options.json === true) {
    for (const text of textsOf(problems)) err.write(text);
    if (mixed !== null) err.write(warning);
    out.write(`${JSON.stringify({ cluster, boards: rows, problems, survives }, null, 2)}\n`);
    return;
  }
  const hasOtherKeys = namesWithOtherKeys(rows).length > 0;
  if (!hasOtherKeys && rows.every(({ presence }) => presence === "unknown")) {
    err.write(`The brokers answer, but no board of ${cluster} has ever reported its status there.\n`);
    return;
  }
  out.write(`${tableOf(rows, painter(out.isColoured), out.columns).join("\n")}\n`);
  const space = spaceOf(rows);
  if (space !== null) out.write(`${space}\n`);
  if (survives !== null) out.write(`The cluster ${toleranceText(survives)}.\n`);
  if (mixed !== null) err.write(warning);
  else if (statuses[0]?.replication === "pull") out.write("The boards use pull replication.\n");
  for (const text of textsOf(problems)) err.write(text);
  if (!rows.some(isLeading)) err.write(`No board ${hasOtherKeys ? "with these keys " : ""}leads.\n`);
}

/** Boards with the same problem share one text. */
function textsOf(problems: readonly Problem[]): readonly string[] {
  const boards = new Map<string, string[]>();
  for (const { board, what, cure } of problems) appendTo(boards, `${what}.\n${cure}\n`, board);
  return [...boards].map(([text, names]) => `${names.join(", ")}: ${text}`);
}
