/** Finds the acknowledged records that a partition's later leader lacks, from the samples of the replicas' logs. */

import { appendTo } from "../../../../device/lists.ts";
import type { EventLogEvent, ReplicaLogEvent } from "../../../../sim/services/event-log/events.ts";
import type { Operation } from "../../../check/history/operations.ts";
import type { KnownLoss } from "../findings.ts";

/** A leader epoch. `inherited` is the last sample of its leader's log without a record of this epoch. */
type Takeover = {
  readonly board: string | null;
  readonly epoch: number;
  readonly atUs: number;
  inherited: ReplicaLogEvent | undefined;
};

/** One loss for each takeover that has caused one. No verdict rests on this: that needs the final read. */
export function lossesInTakeovers(events: readonly EventLogEvent[], sends: readonly Operation[]): readonly KnownLoss[] {
  const takeovers = takeoversOf(events);
  const lost = new Map<number, Operation[]>();
  for (const send of sends) {
    const { key, board, result: offset, completedAtUs } = send;
    if (typeof offset !== "number" || completedAtUs === null) continue;
    const all = takeovers.get(Number(key.slice(key.lastIndexOf("/") + 1))) ?? [];
    const own = all.findLast((each) => each.board === board && each.atUs <= completedAtUs);
    const knownUs = own === undefined ? null : lostAtUs(offset, own.epoch, all);
    if (knownUs !== null) appendTo(lost, knownUs, send);
  }
  return [...lost].map(([knownUs, answers]) => ({ knownUs, answers }));
}

/** When a leader took over without the record at this offset; `null` if the latest leader has it. */
function lostAtUs(offset: number, ownEpoch: number, takeovers: readonly Takeover[]): number | null {
  let lostUs: number | null = null;
  for (const { epoch, atUs, inherited } of takeovers) {
    if (epoch <= ownEpoch || inherited === undefined) continue;
    if (inherited.endOffset <= offset) lostUs ??= Math.max(atUs, inherited.atUs);
    // After an unclean election, the former leader can return with the record.
    else if (inherited.lastEpoch === ownEpoch) lostUs = null;
  }
  return lostUs;
}

/** By partition, in the order of their epochs. */
function takeoversOf(events: readonly EventLogEvent[]): ReadonlyMap<number, readonly Takeover[]> {
  const takeovers = new Map<number, Takeover[]>();
  const logs = new Map<string, ReplicaLogEvent>();
  for (const event of events) {
    if (event.kind !== "partition" && event.kind !== "replicaLog") continue;
    const { atUs, partition } = event;
    const latest = takeovers.get(partition)?.at(-1);
    if (event.kind === "replicaLog") {
      logs.set(`${partition} ${event.board}`, event);
      if (latest?.board !== event.board || event.lastEpoch >= latest.epoch) continue;
      if (event.endOffset !== latest.inherited?.endOffset) latest.inherited = event;
    } else if (event.leaderEpoch !== latest?.epoch) {
      const { leader: board, leaderEpoch: epoch } = event;
      appendTo(takeovers, partition, { board, epoch, atUs, inherited: logs.get(`${partition} ${board}`) });
    }
  }
  return takeovers;
}
