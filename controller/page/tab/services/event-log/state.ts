/** The event log at one moment, derived from the events of a run. */

import type {
  AssignedEvent,
  EventLogEvent,
  GenerationEvent,
  PartitionEvent,
  ReplicaLogEvent,
} from "../../../../../sim/services/event-log/events.ts";

/** Records that a replica no longer has. `truncated`: it deleted them to match its leader. `lost`: its disk lost them. */
export type Removal = {
  readonly atUs: number;
  readonly board: string;
  readonly fromOffset: number;
  readonly toOffset: number;
  readonly cause: "truncated" | "lost";
};

const removalsMax = 3;

export class PartitionNow {
  roles: PartitionEvent;
  /** The latest sample of each replica, by board. */
  readonly logs = new Map<string, ReplicaLogEvent>();
  /** That of the latest leader; `null` before its first sample. */
  highWatermark: number | null = null;
  /** The latest ones, the oldest first. */
  removals: readonly Removal[] = [];
  /** Where each leader epoch begins in the log of the latest leader, in ascending order. */
  #epochs: readonly { readonly epoch: number; readonly startOffset: number }[] = [];

  constructor(roles: PartitionEvent) {
    this.roles = roles;
  }

  setRoles(roles: PartitionEvent): void {
    this.roles = roles;
    this.#readLeader();
  }

  addSample(log: ReplicaLogEvent): void {
    const before = this.logs.get(log.board);
    const removal = before === undefined ? null : this.#removalBetween(before, log);
    if (removal !== null) this.removals = [...this.removals, removal].slice(-removalsMax);
    this.logs.set(log.board, log);
    this.#readLeader();
  }

  /** The end of a replica's log. A sample may be older than the high watermark, which the whole ISR has reached. */
  endOf(board: string): number | undefined {
    const log = this.logs.get(board);
    const { leader, isr } = this.roles;
    const leaders = this.logs.get(leader ?? "");
    const isOutdated = log !== undefined && leaders !== undefined && log.atUs < leaders.atUs && isr.includes(board);
    return isOutdated ? Math.max(log.endOffset, leaders.highWatermark) : log?.endOffset;
  }

  /** The offset from which the leader lacks a replica's records. It is the end of the log if the leader has all. */
  sharedEndOf({ lastEpoch, endOffset }: ReplicaLogEvent): number {
    return Math.min(endOffset, this.#epochs.find(({ epoch }) => epoch > lastEpoch)?.startOffset ?? endOffset);
  }

  /** A replica may truncate and fetch again between two samples, so that only its last epoch shows the truncation. */
  #removalBetween(before: ReplicaLogEvent, { atUs, board, endOffset, lastEpoch }: ReplicaLogEvent): Removal | null {
    const toOffset = before.endOffset;
    const sharedEnd = this.sharedEndOf(before);
    const hasTruncated = sharedEnd < toOffset && board !== this.roles.leader;
    if (hasTruncated && (lastEpoch > before.lastEpoch || endOffset === sharedEnd)) {
      return { atUs, board, fromOffset: sharedEnd, toOffset, cause: "truncated" };
    }
    return endOffset < toOffset ? { atUs, board, fromOffset: endOffset, toOffset, cause: "lost" } : null;
  }

  #readLeader(): void {
    const { leader, leaderEpoch } = this.roles;
    const log = leader === null ? undefined : this.logs.get(leader);
    if (log === undefined) return;
    this.highWatermark = log.highWatermark;
    if (log.lastEpoch >= leaderEpoch) return;
    const inherited = this.#epochs.filter(({ epoch }) => epoch <= log.lastEpoch);
    this.#epochs = [...inherited, { epoch: leaderEpoch, startOffset: log.endOffset }];
  }
}

export type GroupNow = {
  /** `null` for a group whose clients only commit. */
  generation: GenerationEvent | null;
  /** By `nameOf` their partition. */
  readonly offsets: Map<string, number>;
  /** The partitions that present and former members read, by their own account. */
  readonly beliefs: Map<string, readonly number[]>;
};

/** As Kafka's tools name a partition. */
export function nameOf({ topic, partition }: Pick<PartitionEvent, "topic" | "partition">): string {
  return `${topic}-${partition}`;
}

export class EventLogState {
  /** By `nameOf`. */
  readonly partitions = new Map<string, PartitionNow>();
  readonly groups = new Map<string, GroupNow>();
  #events: readonly EventLogEvent[] = [];
  #count = 0;

  /** Moves to the state at `atUs`. Resumes from the previous call where it can. */
  moveTo(events: readonly EventLogEvent[], atUs: number): this {
    if (events !== this.#events || (events[this.#count - 1]?.atUs ?? 0) > atUs) {
      this.#events = events;
      this.#count = 0;
      this.partitions.clear();
      this.groups.clear();
    }
    for (let next = events[this.#count]; next !== undefined && next.atUs <= atUs; next = events[this.#count]) {
      this.#add(next);
      this.#count += 1;
    }
    return this;
  }

  #add(event: EventLogEvent): void {
    if (event.kind === "partition") {
      const partition = this.partitions.get(nameOf(event)) ?? new PartitionNow(event);
      partition.setRoles(event);
      this.partitions.set(nameOf(event), partition);
    } else if (event.kind === "replicaLog") this.partitions.get(nameOf(event))?.addSample(event);
    else if (event.kind === "generation") this.#groupOf(event.group).generation = event;
    else if (event.kind === "groupOffset") this.#groupOf(event.group).offsets.set(nameOf(event), event.offset);
    else if (event.kind === "assigned") this.#addBelief(event);
  }

  #addBelief({ client, partitions }: AssignedEvent): void {
    for (const { generation, beliefs } of this.groups.values()) {
      if (beliefs.has(client) || generation?.members.some((member) => member.client === client)) {
        beliefs.set(client, partitions);
      }
    }
  }

  #groupOf(name: string): GroupNow {
    const group = this.groups.get(name) ?? { generation: null, offsets: new Map(), beliefs: new Map() };
    this.groups.set(name, group);
    return group;
  }
}
