/** Connects a change of members to a running cluster. */

import type { ConnectedClient } from "../../../../device/mqtt/client.ts";
import { namesResolved } from "../../../../device/mqtt/host-names.ts";
import { controllerName } from "../../../../device/transport/topics.ts";
import type { RunningCluster } from "../../cluster/access.ts";
import { BoardTable } from "../../cluster/board-table.ts";
import { Operator } from "../../cluster/operator.ts";
import { rackHosts } from "../../cutters/hosts/command-host.ts";
import { type ClusterOptions, withClient } from "../../running/find-cluster.ts";
import type { Change } from "./change.ts";

/** Connects as the controller, and to a rack also over SSH, for the time of `work`. */
export async function withChange<Result>(
  target: RunningCluster,
  options: ClusterOptions,
  wanted: Pick<Change, "action" | "boards" | "log" | "waitMs" | "idleMs">,
  work: (change: Change) => Promise<Result>,
): Promise<Result> {
  const use = async (client: ConnectedClient) => {
    const { brokers } = target;
    const table = new BoardTable({ client, ...target });
    const operator = new Operator(client, table);
    await namesResolved(brokers.map(({ url }) => url));
    const rack = target.rack?.bench.boards.some(({ address }) => address !== null)
      ? { ...target.rack, brokers, hosts: rackHosts(target.rack.bench, target.rack.folder) }
      : null;
    const change: Change = {
      ...wanted,
      rack,
      cluster: {
        statuses: () => table.ask(),
        carryOut: (request) => operator.carryOut(request),
        query: (call) => client.submit(call),
      },
      async submit(call) {
        const outcome = await client.submit({ kind: "command", ...call });
        return outcome.type === "ok" ? null : outcome.error;
      },
    };
    return await work(change).finally(() => rack?.hosts.close());
  };
  return await withClient(target, options, use, { name: controllerName });
}
