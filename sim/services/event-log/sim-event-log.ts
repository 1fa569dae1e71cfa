/** The event log of a simulated bench: its gateways, the checks of all partitions and groups, and the targets of faults. */

import type { StoringHost } from "../../../device/gateway/gateway.ts";
import { KafkaGateway, type KafkaOptions, type KafkaSettings } from "../../../device/gateway/kafka/index.ts";
import { kafka } from "../../../device/gateway/kafka/protocol.ts";
import { type Board, TopicsMachine, type TopicsView } from "../../../device/machine/topics/index.ts";
import { defaultReplicationSettings, nameOf, type PartitionsHost } from "../../../device/partitions/index.ts";
import type { NodeName } from "../../../hardware/model.ts";
import type { LivenessFailure } from "../../checks/violation.ts";
import type { ServiceGateway } from "../../cluster/board-ports.ts";
import type { SimBoard } from "../../cluster/sim-board.ts";
import type { SimClient } from "../../cluster/sim-client.ts";
import type { BoardFault, RunUntil, ServicePart, ServiceWorld } from "../service.ts";
import type { BoardRecord, CheckContext } from "./checks/context.ts";
import { GroupChecks } from "./checks/group-checks.ts";
import { leadStep, readStep } from "./checks/lead-and-read.ts";
import { PartitionChecks } from "./checks/partition-checks.ts";
import { demandRecovery, isStranded, membersOf } from "./checks/recovery.ts";
import { WatchedGroups } from "./checks/watched-groups.ts";
import { type Watch, WatchedPartitions } from "./checks/watched-partitions.ts";
import type { EventLogEvent } from "./events.ts";
import { LogSampler } from "./log-sampler.ts";
import { MetadataRecorder } from "./metadata-recorder.ts";
import type { EventLogRules } from "./rules.ts";

/** What a campaign changes on the boards. Plain data. */
export type BoardSettings = {
  readonly lagMaxMs: number;
  /** With frequent maintenance, compaction completes within one fault. */
  readonly maintenanceMs: number;
  readonly initialDelayMs: number;
  /** With little memory, reads go to the disk. */
  readonly memoryBytesMax: number;
};

/** The targets of faults. All concern partition 0. */
export const targets = { leader: "partition-leader", follower: "partition-follower", consumer: "consumer" };

/** The event log of one world. */
export class SimEventLog implements ServicePart, Watch {
  readonly gateway: ServiceGateway;
  readonly needsAllBoards = true;
  readonly partitions = new Map<string, PartitionChecks>();
  isResting = false;
  readonly #world: ServiceWorld<EventLogEvent>;
  /** The number of replicas with which the clients create their topic. */
  readonly #replicas: number;
  readonly #rules: EventLogRules;
  readonly #campaign: BoardSettings | undefined;
  readonly #context: CheckContext;
  readonly #groups: GroupChecks;
  readonly #recorder: MetadataRecorder | undefined;
  readonly #sampler: LogSampler | undefined;
  readonly #records = new Map<NodeName, BoardRecord>();
  /** The partitions of each board whose process has opened its logs. */
  readonly #running = new Map<NodeName, WatchedPartitions>();
  readonly #targets = new Map<string, NodeName>();
  /** The last entry that any board has applied, and the boards in the metadata after it. */
  #index = 0;
  #boards: TopicsView["boards"] = [];
  /** The most that any board's clock has run fast. */
  #driftPpmMax = 0;

  constructor(
    world: ServiceWorld<EventLogEvent>,
    port: KafkaSettings,
    replicas: number,
    rules: EventLogRules,
    campaign?: BoardSettings,
  ) {
    this.#world = world;
    this.#replicas = Math.min(replicas, world.boards.length);
    this.#rules = rules;
    this.#campaign = campaign;
    this.#recorder = world.emit && new MetadataRecorder(() => world.queue.nowUs, world.emit);
    this.#sampler = world.emit && new LogSampler(world.queue, world.emit);
    this.#groups = new GroupChecks(world.report, (log) => this.partitions.get(log)?.hasLostCommitted === true);
    this.gateway = { protocol: kafka.name, create: (host) => new KafkaGateway(host, port, this.#optionsOf(host)) };
    this.#context = {
      report: world.report,
      nowUs: () => world.queue.nowUs,
      elapsedMsMax: (sinceUs) => Math.ceil(((world.queue.nowUs - sinceUs) * (1 + this.#driftPpmMax / 1e6)) / 1_000),
      board: (number) => this.#boards[number - 1],
      recordOf: (board) => this.recordOf(board),
      logOf: ({ name, boot }, log) => {
        const host = this.recordOf(name).hasBadDisk ? undefined : this.#running.get(name)?.host;
        return host !== undefined && boot.startsWith(`${host.boot}/`) ? host.logs.all.get(log) : undefined;
      },
    };
  }

  recordOf(board: string): BoardRecord {
    const known = this.#records.get(board);
    const record = known ?? {
      endedUs: -1,
      diskLostUs: -1,
      disk: null,
      hasBadDisk: false,
      aheadMsMin: Infinity,
      aheadMsMax: -Infinity,
      fetchedWithEpoch: 0,
    };
    this.#records.set(board, record);
    return record;
  }

  readonly nowUs: Watch["nowUs"] = () => this.#world.queue.nowUs;

  readonly settled: Watch["settled"] = (board, replica) => this.#sampler?.sample(board, replica);

  /** Records an event of a client. */
  note(event: EventLogEvent): void {
    if (event.kind === "assigned" && event.partitions.includes(0)) this.#targets.set(targets.consumer, event.board);
    this.#world.emit?.(event);
  }

  applied(board: SimBoard, index: number): void {
    const host = board.replica?.machines;
    if (index <= this.#index || !host) return;
    this.#index = index;
    this.#recorder?.applied(host, index);
    const [topics, groups] = [host.machines.get("topics"), host.machines.get("groups")];
    if (topics instanceof TopicsMachine) this.#follow(board.name, topics);
    if (!(groups instanceof WatchedGroups) || groups.accepted?.index !== index) return;
    for (const step of groups.accepted.steps) this.#groups.accepted(board.name, step);
  }

  faulted({ name }: SimBoard, fault: BoardFault): void {
    if (fault.kind === "drift") this.#driftPpmMax = Math.max(this.#driftPpmMax, fault.driftPpm);
    if (fault.kind !== "crash" && fault.kind !== "powerCut") return;
    this.#running.delete(name);
    this.recordOf(name).endedUs = this.#world.queue.nowUs;
  }

  boardOf(target: string): NodeName | null {
    return this.#targets.get(target) ?? null;
  }

  isLost(): boolean {
    const { boards } = this.#world;
    // A topic cannot be created with more replicas than the cluster has members.
    if (this.partitions.size === 0) return (membersOf(boards, boards) ?? boards).length < this.#replicas;
    const members = membersOf(boards, this.#boards);
    return members !== null && [...this.partitions.values()].some((checks) => isStranded(checks, members));
  }

  harmed({ name }: SimBoard): void {
    this.recordOf(name).hasBadDisk = true;
  }

  isInSync(): boolean {
    const isRegistered = ({ name, boot }: Board): boolean => boot.startsWith(`${this.#running.get(name)?.host.boot}/`);
    const all = [...this.partitions.values()];
    return (
      this.#boards.every(isRegistered) &&
      all.every(({ partition }) => partition.isr.length === partition.replicas.length)
    );
  }

  leadAndRead({ name }: SimBoard, client: Pick<SimClient, "submit">): readonly (() => boolean)[] {
    const board = this.#boards.find((each) => each.name === name);
    return [...this.partitions.values()].flatMap((checks) => {
      if (board === undefined || !checks.partition.replicas.includes(board.number)) return [];
      const leader = () => this.#running.get(this.#context.board(checks.partition.leader ?? 0)?.name ?? "");
      return [leadStep(checks, board, client), readStep(checks, leader)];
    });
  }

  demandProgress(_healed: readonly SimBoard[], runUntil: RunUntil): LivenessFailure | null {
    const members = () => membersOf(this.#world.boards, this.#boards);
    return demandRecovery({ partitions: [...this.partitions.values()], members, running: this.#running }, runUntil);
  }

  /** On a campaign's slow network, the heartbeats of the boards overlap, so that a read is always pending. */
  rest(): void {
    this.isResting = this.#campaign !== undefined;
  }

  #follow(board: string, view: TopicsView): void {
    const previous = this.#boards;
    this.#boards = view.boards;
    const changed = view.boards
      .filter(({ epoch, isFenced }, place) => epoch !== previous[place]?.epoch || isFenced !== previous[place].isFenced)
      .map(({ number }) => number);
    for (const [name, { id }] of this.partitions) if (view.topic(id.topic) === undefined) this.partitions.delete(name);
    for (const topic of view.topics()) {
      for (const [number, partition] of topic.partitions.entries()) {
        const known = this.partitions.get(nameOf(topic.id, number));
        if (partition.partitionEpoch === known?.partition.partitionEpoch) continue;
        const checks = known ?? new PartitionChecks(this.#context, topic, number, partition);
        this.partitions.set(checks.name, checks);
        checks.applied(board, topic.settings, partition, changed);
        if (number > 0) continue;
        const { leader, isr } = partition;
        this.#aim(targets.leader, leader ?? undefined);
        this.#aim(
          targets.follower,
          isr.findLast((each) => each !== leader),
        );
      }
    }
  }

  /** While no board has a role, its target stays the latest one that had it. */
  #aim(target: string, number = 0): void {
    const board = this.#context.board(number);
    if (board !== undefined) this.#targets.set(target, board.name);
  }

  #optionsOf({ board }: StoringHost): KafkaOptions {
    const rules = this.#rules;
    const campaign = this.#campaign;
    return {
      logs: {
        rules,
        ...(campaign && { memoryBytesMax: campaign.memoryBytesMax }),
        onBatch: (log, batch, isNew) => {
          const checks = this.partitions.get(log.name);
          if (isNew) checks?.appended(board, log, batch);
          else checks?.content.copied(board, log, batch);
        },
      },
      groups: { rules, ...(campaign && { limits: { initialDelayMs: campaign.initialDelayMs } }) },
      createPartitions: (host) => this.#createPartitions(host),
    };
  }

  #createPartitions(host: PartitionsHost): WatchedPartitions {
    const record = this.recordOf(host.board);
    if ((record.disk ?? host.disk) !== host.disk) record.diskLostUs = this.#world.queue.nowUs;
    record.disk = host.disk;
    const { lagMaxMs, maintenanceMs } = this.#campaign ?? defaultReplicationSettings;
    const partitions = new WatchedPartitions(
      host,
      { ...defaultReplicationSettings, lagMaxMs, maintenanceMs, rules: this.#rules },
      this,
    );
    this.#running.set(host.board, partitions);
    return partitions;
  }
}
