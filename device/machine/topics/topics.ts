/**
 * The machine `topics`: boards, topics and the roles in each partition. With Raft's leader, it is Kafka's controller.
 * Records are replicated outside Raft, but all boards must agree on each partition's leader and in-sync replicas (ISR). So
 * these change only through the log: boards register, a board whose heartbeats stop is fenced, and partition leaders request
 * changes of their ISR.
 *
 * Each new leader gets a higher leader epoch, and a request for an ISR counts only if it names the partition's current
 * epoch. Leaders come from the ISR or the eligible leader replicas (ELR), which have all committed records. The exceptions
 * are an unclean election, and the return of the last leader when both sets are empty.
 *
 * For example, board 1 leads a partition with the ISR [1, 2, 3], and its heartbeats stop. The entry that fences it also
 * shrinks the ISR to [2, 3] and elects board 2. A delayed request of board 1 for the ISR [1] has an old partition epoch, and
 * changes nothing.
 */

import { isCount, isList, isObject, type Json, objectOr } from "../../json.ts";
import type { ApplyContext, Footprint, Machine, MachineResult, Upkeep } from "../machine.ts";
import {
  type AdminCommand,
  checkCommand,
  type DeclaredChanges,
  type Drain,
  drainFormat,
  type ElectionKind,
  formatOf,
  type IsrChange,
  isTopicName,
  type PartitionPair,
  type Register,
  type TopicsCommand,
  type TopicsRefusal,
} from "./command.ts";
import { elect, electOnRequest, type Loss, newPartition, withIsr, without } from "./elections.ts";
import { withoutRemoved } from "./format-7.ts";
import { place, type Wanted, whyNotPlaced } from "./placement.ts";
import { completeReassignment, isPartialCopy, reassign } from "./reassignment.ts";
import { type TopicsRules, topicsRules } from "./rules.ts";
import { defaultTopicSettings } from "./settings.ts";
import { itemsOf, parseItem, withoutReassignments } from "./snapshot.ts";
import {
  type Board,
  type BoardNumber,
  declaredLimits,
  type Identity,
  isStaying,
  type Partition,
  replicationFactorOf,
  type Topic,
  type TopicId,
  type TopicsView,
  topicsLimits,
} from "./state.ts";

const heapBytesPer = { board: 400, topic: 700, partition: 500, declared: 100 };

/** The metadata on one board. */
export class TopicsMachine implements Machine, TopicsView {
  readonly name = "topics";
  readonly itemsPerPartMax = 64;

  readonly footprint: Footprint = {
    sizeBytes: () =>
      this.#boards.length * heapBytesPer.board +
      this.#topics.size * heapBytesPer.topic +
      this.#partitionCount * heapBytesPer.partition +
      this.#declaredBytes,
    fit: (command, roomBytes) => {
      const growthBytes = this.#growthOf(command as TopicsCommand);
      return growthBytes === 0 || growthBytes <= roomBytes ? { command, growthBytes } : null;
    },
  };

  /** A session is a board's epoch. Its command is the list of the epochs to fence. */
  readonly upkeep: Upkeep = {
    isNeeded: () => this.#boards.some((board) => !board.isFenced),
    timeouts: () =>
      this.#boards.filter((board) => !board.isFenced).map((board) => [board.epoch, board.timeoutMs] as const),
    activeIn: (question) => {
      const epoch = epochOfHeartbeat(question);
      return epoch === null ? null : this.#isLiveEpoch(epoch) ? [epoch] : [];
    },
    commandFor: (expired) => (expired.length === 0 ? null : expired),
    apply: (epochs) =>
      this.#fence(this.#boards.filter((board) => isList(epochs) && epochs.includes(board.epoch) && !board.isFenced)),
  };

  readonly #rules: TopicsRules;
  #revision = 0;
  /** Set by the first registration, or never. */
  #identity: Identity | null = null;
  /** See `Register.holdsElr`. Never reset. */
  #holdsElr = false;
  /** A board's place is its number minus one. Boards are never removed. */
  #boards: readonly Board[] = [];
  readonly #topics = new Map<TopicId, Topic>();
  readonly #ids = new Map<string, TopicId>();
  #partitionCount = 0;
  #declaredBytes = 0;

  constructor(rules: TopicsRules = topicsRules) {
    this.#rules = rules;
  }

  get revision(): number {
    return this.#revision;
  }

  get identity(): Identity | null {
    return this.#identity;
  }

  get boards(): readonly Board[] {
    return this.#boards;
  }

  board(number: BoardNumber): Board | undefined {
    return this.#boards[number - 1];
  }

  boardNamed(name: string): Board | undefined {
    return this.#boards.find((board) => board.name === name);
  }

  topics(): Iterable<Topic> {
    return this.#topics.values();
  }

  topic(id: TopicId): Topic | undefined {
    return this.#topics.get(id);
  }

  topicNamed(name: string): Topic | undefined {
    return this.#topics.get(this.#ids.get(name) ?? -1);
  }

  check(command: Json): string | null {
    return checkCommand(command);
  }

  formatOf(command: Json): number {
    return formatOf(command);
  }

  stateFormat(): number {
    const hasFactors = [...this.topics()].some(({ replicationFactor }) => replicationFactor !== undefined);
    if (hasFactors || this.#boards.some(({ isDraining }) => isDraining)) return drainFormat;
    if (this.#holdsElr) return 6;
    return this.#identity !== null || this.#declaredBytes > 0 ? 4 : 3;
  }

  /** What the command `elect` would make of a partition now; `undefined` if that does not exist. */
  election(kind: ElectionKind, [id, number]: PartitionPair): ReturnType<typeof electOnRequest> | undefined {
    const topic = this.topic(id);
    const partition = topic?.partitions[number];
    return topic && partition && electOnRequest(partition, kind, topic.settings, this.#isLive, this.#rules);
  }

  /** Why a command that has passed `check` would be refused now; otherwise `null`. Serves Kafka's `validate_only`. */
  whyRefused(command: TopicsCommand): TopicsRefusal | null {
    if (command.op === "register") return this.#whyNotRegistered(command);
    if ("topic" in command && !this.#topics.has(command.topic))
      return { refused: "unknownTopic", message: "The topic does not exist." };
    if (command.op !== "create" && command.op !== "addPartitions") return null;
    const refusal = command.op === "create" ? this.#whyNotNamed(command.name) : null;
    if (refusal !== null) return refusal;
    const wanted = this.#wantedBy(command);
    if (wanted.count >= 1) return whyNotPlaced(wanted, this.#boards);
    return {
      refused: "invalidPartitions",
      message: `The number of partitions must be more than ${command.partitions - wanted.count}.`,
    };
  }

  /** The value of the result is a `TopicsAnswer`. The entry's index serves as every new id and epoch. */
  apply(json: Json, { index }: ApplyContext): MachineResult {
    const error = checkCommand(json);
    if (error !== null) return { ok: false, error };
    const command = json as TopicsCommand;
    const refusal = this.whyRefused(command);
    if (refusal !== null) return { ok: true, value: refusal };
    if (command.op === "register") this.#register(command, index);
    else if (command.op === "remove") this.#remove(command.boards, command.reassigns === true);
    else if ("boards" in command) this.#drain(command);
    else if (command.op === "changeIsr") for (const change of command.changes) this.#changeIsr(change);
    else if (command.op === "elect") for (const pair of command.partitions) this.#elect(command.kind, pair);
    else if (command.op !== "producerId") this.#administer(command, index);
    return { ok: true, value: { id: index } };
  }

  /**
   * `{"op": "describe"}` returns the items of a snapshot in format 3, and with `"reassignments": true` also the fields of
   * format 8. The other query is a `Heartbeat`.
   */
  query(question: Json): MachineResult {
    if (isObject(question) && question["op"] === "describe") {
      const topics = Array.from(this.topics(), (topic) => withDeclared(topic, {}));
      const items = [...itemsOf(null, this.#boards, topics)];
      return { ok: true, value: question["reassignments"] === true ? items : items.map(withoutReassignments) };
    }
    const epoch = epochOfHeartbeat(question);
    if (epoch === null)
      return { ok: false, error: 'A query of "topics" is {"op": "describe"} or {"op": "heartbeat", "epoch": N}.' };
    return { ok: true, value: this.#isLiveEpoch(epoch) };
  }

  snapshot(): Iterable<Json> {
    return itemsOf(this.#identity, this.#boards, [...this.#topics.values()], this.#holdsElr);
  }

  restore(json: Json): void {
    const item = parseItem(json);
    if ("cluster" in item) this.#identity = item;
    else if ("holdsElr" in item) this.#holdsElr = true;
    else if ("boards" in item) this.#setBoards(item.boards);
    else this.#put({ ...item, partitions: [...(this.topic(item.id)?.partitions ?? []), ...item.partitions] });
  }

  #administer(command: Exclude<AdminCommand, { op: "producerId" | "elect" }>, index: number): void {
    const topic =
      command.op === "create"
        ? { id: index, name: command.name, settings: { ...defaultTopicSettings, ...command.settings }, partitions: [] }
        : this.topic(command.topic);
    if (topic === undefined) return;
    if (command.op === "delete") {
      this.#topics.delete(topic.id);
      this.#ids.delete(topic.name);
      this.#partitionCount -= topic.partitions.length;
      this.#declaredBytes -= declaredBytesOf(topic);
      this.#identity &&= { ...this.#identity, lastDeletion: index };
      this.#revision += 1;
    } else if (command.op !== "create" && command.op !== "addPartitions") {
      const settings = { ...(command.op === "amend" ? topic.settings : defaultTopicSettings), ...command.settings };
      const declared = { ...(command.op === "amend" ? topic.declared : {}), ...command.declared };
      this.#change(withDeclared({ ...topic, settings }, declared), (partition) =>
        withIsr(partition, partition.isr, settings),
      );
    } else {
      const added = place(this.#wantedBy(command), this.#boards).map((replicas) =>
        newPartition(replicas, topic.settings, this.#isLive),
      );
      const extended = { ...topic, partitions: [...topic.partitions, ...added] };
      this.#put(command.op === "create" ? withDeclared(extended, command.declared ?? {}) : extended);
    }
  }

  #elect(kind: ElectionKind, pair: PartitionPair): void {
    const topic = this.topic(pair[0]);
    const next = this.election(kind, pair);
    if (topic === undefined || typeof next !== "object") return;
    this.#put({ ...topic, partitions: topic.partitions.map((each, number) => (number === pair[1] ? next : each)) });
  }

  #register(
    { board: name, boot, disk, timeoutMs, damaged, members, cluster, holdsElr }: Register,
    epoch: number,
  ): void {
    this.#holdsElr ||= holdsElr === true;
    if (this.#boards.length === 0 && cluster !== undefined) this.#identity = { cluster, lastDeletion: 0 };
    const boards = [...this.#boards];
    for (const member of [...members, name]) {
      if (boards.some((board) => board.name === member)) continue;
      boards.push({ name: member, number: boards.length + 1, epoch: 0, isFenced: true, boot: "", disk: "", timeoutMs });
    }
    const before = boards.find((board) => board.name === name);
    if (before === undefined) return;
    const registered = { name, number: before.number, epoch, isFenced: false, boot, disk, timeoutMs };
    boards[before.number - 1] = before.isDraining ? { ...registered, isDraining: true } : registered;
    this.#setBoards(boards);
    const damagedKeys = new Set(damaged.map((pair) => pair.join()));
    const lossOf = ({ id, settings }: Topic, partition: number): Loss => {
      if (before.epoch === 0) return "nothing";
      if (before.disk !== disk) return "disk";
      const isIntact = before.boot === boot || this.#rules.survivesRestart(settings);
      return isIntact && !damagedKeys.has(`${id},${partition}`) ? "nothing" : "tail";
    };
    for (const topic of this.#topics.values())
      this.#change(topic, (partition, number) =>
        without(partition, before.number, lossOf(topic, number), topic.settings, this.#holdsElr),
      );
  }

  #fence(silent: readonly Board[]): void {
    if (silent.length === 0) return;
    this.#setBoards(this.#boards.map((board) => (silent.includes(board) ? { ...board, isFenced: true } : board)));
    for (const topic of this.#topics.values())
      this.#change(topic, (partition) =>
        silent.reduce(
          (next, board) => without(next, board.number, "nothing", topic.settings, this.#holdsElr),
          partition,
        ),
      );
  }

  #drain({ op, boards }: Drain): void {
    this.#markBoards(
      ({ number, isRemoved }) => boards.includes(number) && !isRemoved,
      op === "drain" ? { isDraining: true } : {},
    );
    this.#reassignAll();
  }

  #remove(numbers: readonly BoardNumber[], reassigns: boolean): void {
    this.#markBoards(({ number, isFenced }) => numbers.includes(number) && isFenced, { isRemoved: true });
    if (reassigns) this.#reassignAll();
    else for (const topic of this.#topics.values()) this.#change(topic);
  }

  #markBoards(isChosen: (board: Board) => boolean, mark: Pick<Board, "isDraining" | "isRemoved">): void {
    const marked = ({ isDraining: _, ...board }: Board): Board => ({ ...board, ...mark });
    this.#setBoards(this.#boards.map((board) => (isChosen(board) ? marked(board) : board)));
  }

  #reassignAll(): void {
    for (const topic of this.#topics.values())
      this.#change({ ...topic, replicationFactor: replicationFactorOf(topic) });
  }

  /** Omits members that may not enter. The partition's epoch rises all the same, which is the answer to the leader. */
  #changeIsr(change: IsrChange): void {
    const topic = this.topic(change.topic);
    const partition = topic?.partitions[change.partition];
    if (topic === undefined || partition?.partitionEpoch !== change.partitionEpoch) return;
    const admitted = change.isr.filter(([number, epoch]) => {
      const board = this.board(number);
      return partition.isr.includes(number) || (board !== undefined && this.#rules.mayEnterIsr(board, epoch));
    });
    const isr = admitted.map(([number]) => number);
    const before = change.completes ? completeReassignment(partition, this.#isLive) : partition;
    if (!isr.some((number) => before.isr.includes(number) && before.replicas.includes(number))) return;
    const { leader, leaderEpoch } = partition;
    const staysLeader = leader !== null && isr.includes(leader) && before.replicas.includes(leader);
    const resigned = staysLeader ? {} : { leader: null, leaderEpoch: leaderEpoch + 1 };
    const next = withIsr({ ...before, ...resigned }, isr, topic.settings);
    const partitions = [...topic.partitions];
    partitions[change.partition] = elect(next, topic.settings, this.#isLive, this.#rules);
    this.#put({ ...topic, partitions });
  }

  /** Changes each partition of a topic, elects leaders where they are missing, and moves replicas where that is due. */
  #change(topic: Topic, change: (partition: Partition, number: number) => Partition = (partition) => partition): void {
    const elected = (partition: Partition): Partition => {
      const mayLead = (board: BoardNumber): boolean =>
        this.#isLive(board) && !isPartialCopy(partition, board, this.#boards);
      return elect(partition, topic.settings, mayLead, this.#rules);
    };
    const moved = (partition: Partition, turn: number): Partition =>
      topic.replicationFactor === undefined
        ? withoutRemoved(partition, topic.settings, this.#boards, turn)
        : reassign(partition, this.#rules.wantedReplicas(topic, partition), this.#boards, turn);
    const partitions = topic.partitions.map((partition, number) =>
      elected(moved(elected(change(partition, number)), topic.id + number)),
    );
    this.#put({ ...topic, partitions });
  }

  #put(topic: Topic): void {
    this.#partitionCount += topic.partitions.length - (this.topic(topic.id)?.partitions.length ?? 0);
    this.#declaredBytes += declaredBytesOf(topic) - declaredBytesOf(this.topic(topic.id));
    this.#topics.set(topic.id, topic);
    this.#ids.set(topic.name, topic.id);
    this.#revision += 1;
  }

  #setBoards(boards: readonly Board[]): void {
    this.#boards = boards;
    this.#revision += 1;
  }

  readonly #isLive = (number: BoardNumber): boolean => this.board(number)?.isFenced === false;

  #isLiveEpoch(epoch: number): boolean {
    return this.#boards.some((board) => board.epoch === epoch && !board.isFenced);
  }

  #wantedBy(command: Extract<AdminCommand, { op: "create" | "addPartitions" }>): Wanted {
    const topic = command.op === "create" ? undefined : this.topic(command.topic);
    const existing = topic?.partitions ?? [];
    // A topic that remembers its replication factor gets the missing replicas later.
    const replicasMax = topic?.replicationFactor === undefined ? Infinity : this.#boards.filter(isStaying).length;
    const replicas =
      command.op === "create" ? command.replicas : Math.min(topic ? replicationFactorOf(topic) : 0, replicasMax);
    return {
      first: this.#partitionCount,
      count: command.partitions - existing.length,
      replicas,
      assignment: command.assignment,
    };
  }

  #whyNotNamed(name: string): TopicsRefusal | null {
    if (!isTopicName(name)) {
      const message = `A topic's name must have 1 to ${topicsLimits.nameLength} letters, digits, ".", "_" or "-", and must not be "." or "..".`;
      return { refused: "invalidName", message };
    }
    if (this.#ids.has(name)) return { refused: "topicExists", message: `Topic '${name}' already exists.` };
    if (this.#topics.size < topicsLimits.topics) return null;
    return { refused: "limit", message: `A cluster may have ${topicsLimits.topics} topics. Delete one first.` };
  }

  #whyNotRegistered({ board, epoch, members }: Register): TopicsRefusal | null {
    const current = this.boardNamed(board)?.epoch ?? 0;
    if (epoch !== current) return { refused: "staleEpoch", message: `The board's epoch is ${current}, not ${epoch}.` };
    if (new Set([board, ...members, ...this.#boards.map(({ name }) => name)]).size <= topicsLimits.boards) return null;
    return {
      refused: "limit",
      message: `The event log allows ${topicsLimits.boards} names of boards. Reuse the name of a removed board.`,
    };
  }

  /** Boards and changed settings count as no growth: a full cluster needs failover, and a shorter retention. */
  #growthOf(command: TopicsCommand): number {
    if (command.op !== "create" && command.op !== "addPartitions") return 0;
    const count = Math.min(Math.max(0, this.#wantedBy(command).count), topicsLimits.partitions);
    return (
      count * heapBytesPer.partition + (command.op === "create" ? heapBytesPer.topic + declaredBytesOf(command) : 0)
    );
  }
}

/** The topic with exactly these declarations, without those that are `null` or beyond the limit. */
function withDeclared({ declared: _, ...topic }: Topic, declared: DeclaredChanges): Topic {
  const entries = Object.entries(declared).flatMap(([name, text]) => (text === null ? [] : [[name, text] as const]));
  if (entries.length === 0) return topic;
  return { ...topic, declared: Object.fromEntries(entries.slice(0, declaredLimits.count)) };
}

function declaredBytesOf({ declared }: { readonly declared?: DeclaredChanges } = {}): number {
  return Object.values(declared ?? {}).reduce((sum, text) => sum + heapBytesPer.declared + (text?.length ?? 0), 0);
}

function epochOfHeartbeat(question: Json): number | null {
  const { op, epoch } = objectOr(question);
  return op === "heartbeat" && isCount(epoch) ? epoch : null;
}
