/** Which kind of replication running boards use, and what to do if they differ. */

import type { BoardStatus } from "../../../device/transport/envelope.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import type { Replication } from "../../../hardware/model.ts";
import { benchCommand } from "../../base/advice.ts";
import { listed } from "../../base/words.ts";

/** A board's kind of replication. The default is push. */
export function replicationIn({ replication = "push" }: BoardStatus): Replication {
  return replication;
}

/** Which boards use which kind, and the remedy; `null` if all use the same. */
export function mixedReplication(
  statuses: readonly BoardStatus[],
): { readonly what: string; readonly cure: string } | null {
  if (new Set(statuses.map(replicationIn)).size <= 1) return null;
  const each = (["pull", "push"] as const).map((kind) => {
    const boards = statuses.filter((status) => replicationIn(status) === kind).map(({ member }) => boardOf(member));
    return `${listed(boards)} ${boards.length === 1 ? "uses" : "use"} ${kind}`;
  });
  return {
    what: `only boards of the same kind work together, but ${each.join("; ")}`,
    cure:
      `Write "raft: { replication: pull }" or "push" in bench.yaml and run "${benchCommand("deploy")}", ` +
      "or set it in each board.yaml and restart the changed boards. They keep their data.",
  };
}

/** Why these boards cannot run an experiment that needs `wanted`; `null` if they can. */
export function whyNotReplicating(statuses: readonly BoardStatus[], wanted: Replication): string | null {
  const mixed = mixedReplication(statuses);
  if (mixed !== null) return `The boards differ in their replication: ${mixed.what}. ${mixed.cure}`;
  const [actual = wanted] = statuses.map(replicationIn);
  if (actual === wanted) return null;
  return (
    `This run needs ${wanted} replication, but the boards use ${actual}, and a run cannot change that. Add ` +
    `"--replication ${actual}", or write "raft: { replication: ${wanted} }" in bench.yaml and run "${benchCommand("deploy")}".`
  );
}
