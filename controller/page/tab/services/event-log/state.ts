/** The event log at one moment, derived from the events of a run. */

import type {
  AssignedEvent,
  EventLogEvent,
  GenerationEvent,
  GroupOffsetEvent,
  PartitionEvent,
  ReplicaLogEvent,
} from "../../../../../sim/services/event-log/events.ts";
import { logOf } from "../../../../../sim/services/event-log/log-recorder.ts";
import { showName } from "../../../../check/history/history.ts";
import type { Film } from "../../../film/film.ts";
import { type Answer, answersUntil } from "../answers.ts";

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
  /** The logs at one moment, by board. Set by `align`. */
  readonly logs = new Map<string, ReplicaLogEvent>();
  /** That of the latest leader; `null` before its first sample. Set by `align`. */
  highWatermark: number | null = null;
  /** The latest offset that a group has stored. */
  commit: GroupOffsetEvent | null = null;
  /** The latest ones, the oldest first. */
  removals: readonly Removal[] = [];
  /** Where each leader epoch begins in the log of the latest leader, in ascending order. */
  #epochs: readonly { readonly epoch: number; readonly startOffset: number }[] = [];
  /** The latest sample of each replica, by board. They are of different moments. */
  readonly #samples = new Map<string, ReplicaLogEvent>();
  /** That of the latest leader's latest sample. */
  #sampledWatermark: number | null = null;
  /** Since when the leader has kept every record that it acknowledged. */
  #leaderSinceUs: number;

  constructor(roles: PartitionEvent) {
    this.roles = roles;
    this.#leaderSinceUs = roles.atUs;
  }

  setRoles(roles: PartitionEvent): void {
    if (roles.leaderEpoch !== this.roles.leaderEpoch) this.#leaderSinceUs = roles.atUs;
    this.roles = roles;
    this.#readLeader();
  }

  addSample(log: ReplicaLogEvent): void {
    const before = this.#samples.get(log.board);
    const removal = before === undefined ? null : this.#removalBetween(before, log);
    if (removal !== null) this.removals = [...this.removals, removal].slice(-removalsMax);
    if (removal?.board === this.roles.leader) this.#leaderSinceUs = log.atUs;
    this.#samples.set(log.board, log);
    this.#readLeader();
  }

  /**
   * Advances each sample as far as later facts prove, so that all logs are of one moment.
   *
   * @param answers This partition's acknowledgements so far.
   * @param isAcksAll Whether they are given only below the high watermark.
   */
  align(answers: readonly Answer[], isAcksAll: boolean): void {
    const { leader, leaderEpoch, isr } = this.roles;
    for (const [board, sample] of this.#samples) {
      // A former leader that is cut off still stores records.
      const later = answers.filter((each) => each.board === board && each.fromUs > sample.atUs && !sample.isExact);
      this.logs.set(board, { ...sample, endOffset: Math.max(sample.endOffset, endAfter(later)) });
    }
    this.highWatermark = this.#sampledWatermark;
    const own = this.#samples.get(leader ?? "");
    if (own === undefined || own.isExact) return;
    // Records of this epoch can only have come from this leader.
    const copies = [...this.#samples.values()].filter((each) => each.lastEpoch === leaderEpoch && each.atUs > own.atUs);
    const answered = endAfter(answers.filter(({ board, toUs }) => board === leader && toUs >= this.#leaderSinceUs));
    const endOffset = Math.max(own.endOffset, answered, ...copies.map((each) => each.endOffset));
    const read = this.commit !== null && this.commit.atUs > own.atUs ? Math.min(this.commit.offset, endOffset) : 0;
    const watermarks = [own, ...copies].map((each) => each.highWatermark);
    const highWatermark = Math.max(read, isAcksAll ? answered : 0, ...watermarks);
    const lastEpoch = endOffset > own.endOffset ? leaderEpoch : own.lastEpoch;
    this.highWatermark = highWatermark;
    this.logs.set(own.board, { ...own, endOffset, highWatermark, lastEpoch });
    for (const log of isr.flatMap((board) => this.logs.get(board) ?? [])) {
      // A replica that has lost records stays in the ISR until the controller notices.
      const hasLost = this.removals.some(
        (each) => each.cause === "lost" && each.board === log.board && each.atUs === log.atUs,
      );
      if (log.endOffset >= highWatermark || hasLost) continue;
      this.logs.set(log.board, { ...log, endOffset: highWatermark, lastEpoch });
    }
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
    const log = leader === null ? undefined : this.#samples.get(leader);
    if (log === undefined) return;
    this.#sampledWatermark = log.highWatermark;
    if (log.lastEpoch >= leaderEpoch) return;
    const inherited = this.#epochs.filter(({ epoch }) => epoch <= log.lastEpoch);
    this.#epochs = [...inherited, { epoch: leaderEpoch, startOffset: log.endOffset }];
  }
}

/** The least end of a log that has these records. */
function endAfter(answers: readonly Answer[]): number {
  return answers.reduce((end, { result }) => Math.max(end, result + 1), 0);
}

export type GroupNow = {
  /** `null` for a group whose clients only commit. */
  generation: GenerationEvent | null;
  /** By `nameOf` their partition. */
  readonly offsets: Map<string, number>;
  /** The partitions that present and former members read, by their own account. */
  readonly beliefs: Map<string, readonly number[]>;
};

export function isAcksAll(film: Film | undefined): boolean {
  return film?.summary.figures?.find(({ name }) => name === "acks")?.value === "all";
}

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

  /** Moves to the state at `atUs`. Resumes from the previous call where it can. `film` has the producers' answers. */
  moveTo(events: readonly EventLogEvent[], atUs: number, film?: Film): this {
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
    const answers = Map.groupBy(film === undefined ? [] : answersUntil(film, atUs, { op: "send" }), ({ key }) => key);
    for (const partition of this.partitions.values()) {
      const log = showName(logOf(partition.roles.topic, partition.roles.partition));
      partition.align(answers.get(log) ?? [], isAcksAll(film));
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
    else if (event.kind === "groupOffset") this.#addCommit(event);
    else if (event.kind === "assigned") this.#addBelief(event);
    else if (event.kind === "topicDeleted") this.#deleteTopic(event.topic);
    else if (event.kind === "groupDeleted") this.groups.delete(event.group);
    else if (event.kind === "offsetDeleted") this.groups.get(event.group)?.offsets.delete(nameOf(event));
  }

  #deleteTopic(topic: string): void {
    for (const [name, { roles }] of this.partitions) if (roles.topic === topic) this.partitions.delete(name);
  }

  #addCommit(event: GroupOffsetEvent): void {
    this.#groupOf(event.group).offsets.set(nameOf(event), event.offset);
    const partition = this.partitions.get(nameOf(event));
    if (partition !== undefined) partition.commit = event;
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
