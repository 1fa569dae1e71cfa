/** Asks the boards of a running cluster for their status, once. */

import { setTimeout as pause } from "node:timers/promises";
import type { ConnectedClient } from "../../../device/mqtt/client.ts";
import { namesResolved } from "../../../device/mqtt/host-names.ts";
import type { Metadata } from "../../../device/removal/index.ts";
import { patient } from "../../base/patience.ts";
import type { RunningCluster } from "../cluster/access.ts";
import { type BoardRow, BoardTable, isLeading } from "../cluster/board-table.ts";
import { askMetadata } from "../cluster/redundancy.ts";
import { type ClusterOptions, withClient } from "./find-cluster.ts";
import { withLoginsTried } from "./rejected-login.ts";

/** Retained statuses arrive immediately; this leaves time for boards that report a little later. */
const listenMs = 300;

/** A running board answers within a few milliseconds. */
const answerMsMax = 1_000;

/** The present status of each board. Throws as `withClient` does. */
export function askBoards(cluster: RunningCluster, options: ClusterOptions): Promise<readonly BoardRow[]> {
  return withClient(cluster, options, (client) => rowsOf(client, cluster));
}

/** The boards, and the event log's metadata: `null` if no leader reports it. */
export type Overview = { readonly rows: readonly BoardRow[]; readonly topics: Metadata | null };

/** Like `askBoards`, with the metadata. */
export function askOverview(cluster: RunningCluster, options: ClusterOptions): Promise<Overview> {
  return withClient(cluster, options, async (client) => {
    const rows = await rowsOf(client, cluster);
    const topics = rows.some(isLeading) ? await askMetadata({ query: (call) => client.submit(call) }) : null;
    return { rows, topics: typeof topics === "string" ? null : topics };
  });
}

async function rowsOf(client: ConnectedClient, cluster: RunningCluster): Promise<readonly BoardRow[]> {
  const boards = new BoardTable({ client, ...cluster });
  await namesResolved(cluster.brokers.map(({ url }) => url));
  await pause(patient(listenMs));
  await boards.ask(patient(answerMsMax));
  return cluster.rack === null ? boards.rows() : await withLoginsTried(boards.rows(), cluster.rack);
}
