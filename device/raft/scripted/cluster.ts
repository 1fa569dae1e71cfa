/**
 * Several consensus cores in one process, driven step by step by a test.
 *
 * Every board has its own clock, which only `advance`, `timeout` and `heartbeat` move. Messages wait in one queue until
 * they are delivered or dropped. Saves are durable immediately, or on boards with slow disks by `saved`. The transcript
 * records every input and its effects.
 */

import type { Target } from "../configuration.ts";
import {
  describeConfiguration,
  describeEntry,
  describeEvent,
  describeHardState,
  describeMessage,
  describeRead,
  describeSave,
  nameMessage,
} from "../describe.ts";
import type { Effects } from "../effects.ts";
import { defaultRaftOptions, type RaftOptions } from "../options.ts";
import { type Proposed, Raft } from "../raft.ts";
import { rules } from "../rules.ts";
import type { MemberId, Message, Random } from "../types.ts";
import { type Board, createBoard, withData } from "./board.ts";
import { type ClusterSettings, steadyTimeouts } from "./cluster-settings.ts";
import { type MemberView, memberView } from "./member-view.ts";
import { commandsOf, MemoryDisk, withPart } from "./memory-disk.ts";
import { fits, type MessageFilter } from "./message-filter.ts";
import { wrap } from "./wrap.ts";

/** A queued message, numbered in the order of sending. */
export type Sent = { readonly number: number; readonly message: Message };

/** A scripted cluster. */
export class Cluster {
  readonly options: RaftOptions;
  readonly boards: ReadonlyMap<MemberId, Board>;
  /** Messages that were sent and are neither delivered nor dropped. */
  queue: Sent[] = [];
  /** The queued message that a board is handling. `null` between deliveries, unless that board has thrown. */
  arriving: Message | null = null;

  readonly #settings: ClusterSettings;
  readonly #isolated = new Set<MemberId>();
  readonly #randoms = new Map<MemberId, Random>();
  #lines: string[] = [];
  #silent = false;
  #sent = 0;

  constructor(settings: ClusterSettings) {
    this.#settings = settings;
    this.#silent = settings.recorded === false;
    // Clocks stand still between steps, so a batch would never become due.
    this.options = { ...defaultRaftOptions, batchIntervalUs: 0, ...settings.options };
    const { initial } = settings;
    const ids = settings.boards ?? [...new Set([...initial.voters, ...initial.votersOutgoing, ...initial.learners])];
    this.boards = new Map(ids.map((id) => [id, this.#createBoard(id)]));
  }

  /** The transcript so far, ending with a line feed. */
  get transcript(): string {
    return `${this.#lines.join("\n").trim()}\n`;
  }

  /** The boards that are cut off. */
  get isolated(): ReadonlySet<MemberId> {
    return this.#isolated;
  }

  /** Adds an explanation to the transcript. */
  explain(text: string): void {
    this.#write("", ...wrap(text, 110).map((line) => `# ${line}`));
  }

  /** Runs `action` without writing it to the transcript. */
  withoutTranscript(action: () => void): void {
    const before = this.#silent;
    this.#silent = true;
    action();
    this.#silent = before;
  }

  board(id: MemberId): Board {
    const board = this.boards.get(id);
    if (board === undefined) throw new RangeError(`There is no board ${id} in this cluster.`);
    return board;
  }

  raft(id: MemberId): Raft {
    return this.board(id).raft;
  }

  /** The state of a board's core as plain data, so that a failing assertion shows which fields differ. */
  member(id: MemberId): MemberView {
    return memberView(this.raft(id));
  }

  // Time

  /** Advances a board's clock and ticks it once. */
  advance(id: MemberId, milliseconds: number): void {
    const board = this.board(id);
    this.#input(`${milliseconds} ms pass on ${id}`);
    this.#tickAt(board, board.now + milliseconds * 1000);
  }

  /** Advances a board's clock until its election timer runs out. */
  timeout(id: MemberId): void {
    const board = this.board(id);
    this.#input(`${id}'s election timer runs out`);
    // A candidate has an earlier deadline for repeating its requests, and so has a board that fetches. A board with a busy
    // disk has none.
    const { role } = board.raft;
    const isAsking = role === "preCandidate" || role === "candidate" || this.options.replication === "pull";
    const next = board.raft.nextDeadline();
    const isOver = isAsking || next === Number.POSITIVE_INFINITY;
    this.#tickAt(board, isOver ? board.now + this.options.electionTimeoutMaxUs : Math.max(board.now, next));
  }

  /** Advances a leader's clock by one heartbeat interval. */
  heartbeat(id: MemberId): void {
    const board = this.board(id);
    this.#input(`${id}'s heartbeat is due`);
    this.#tickAt(board, board.now + this.options.heartbeatUs);
  }

  /** Makes `id` leader without writing to the transcript. Then all commit indexes are equal and the queue is empty. */
  elect(id: MemberId): void {
    this.withoutTranscript(() => {
      const slow = [...this.boards.values()].filter(({ isSlow }) => isSlow);
      for (const board of slow) board.isSlow = false;
      for (const board of this.boards.values()) {
        if (board.id !== id && board.running) this.#tickAt(board, board.now + this.options.electionTimeoutMinUs);
      }
      // Drop requests that other boards repeated meanwhile, so that none of them wins.
      for (const type of ["preVote", "vote"] as const) this.drop({ type });
      this.timeout(id);
      this.settle();
      this.heartbeat(id);
      this.settle();
      for (const board of slow) board.isSlow = true;
    });
    if (this.raft(id).role !== "leader") throw new Error(`${id} was not elected: it is ${this.raft(id).role}.`);
  }

  // Messages

  /** The queued messages that match the filter. */
  messages(filter: MessageFilter = {}): readonly Message[] {
    return this.queue.filter(({ message }) => fits(message, filter)).map(({ message }) => message);
  }

  /** Delivers the queued messages, but not the replies to them. */
  deliver(filter: MessageFilter = {}): void {
    for (const sent of this.#take(filter)) this.#deliver(sent);
  }

  /** Delivers messages, including replies, until no matching one is left. */
  settle(filter: MessageFilter = {}): void {
    let rounds = 0;
    for (let taken = this.#take(filter); taken.length > 0; taken = this.#take(filter)) {
      for (const sent of taken) this.#deliver(sent);
      rounds += 1;
      if (rounds > 1000) throw new Error("The boards still send messages after 1000 rounds.");
    }
  }

  /** Like `settle`, only for messages between these boards. */
  settleAmong(ids: readonly MemberId[]): void {
    let found = true;
    while (found) {
      const taken = this.#takeWhere(({ from, to }) => ids.includes(from) && ids.includes(to));
      for (const sent of taken) this.#deliver(sent);
      found = taken.length > 0;
    }
  }

  /** Delivers the message at this position of the queue. */
  deliverAt(place: number): void {
    const sent = this.queue[place];
    if (sent === undefined) return;
    this.queue.splice(place, 1);
    this.#deliver(sent);
  }

  /** Drops the queued messages. */
  drop(filter: MessageFilter = {}): void {
    for (const { number, message } of this.#lose(this.#take(filter)))
      this.#input(`lost: #${number} ${nameMessage(message)}`);
  }

  /** Delivers a message written by the test: a late or repeated one, or one from a board that does not exist. */
  inject(message: Message): void {
    this.#settings.onAction?.({ kind: "inject", message });
    this.#input(`arrives: ${describeMessage(message)}`);
    this.#act(message.to, (raft) => raft.step(message));
    this.#settings.onMessage?.(message, false);
  }

  /** Cuts a board off: all messages from and to it are lost until `heal`. */
  isolate(id: MemberId): void {
    this.#input(`${id} is cut off`);
    this.#isolated.add(id);
    this.#settings.onAction?.({ kind: "isolate", node: id });
    this.#lose(this.#takeWhere(({ from, to }) => from === id || to === id));
  }

  /** Heals all cables. */
  heal(): void {
    this.#input("all cables are healed");
    this.#settings.onAction?.({ kind: "heal" });
    this.#isolated.clear();
  }

  // Disks and crashes

  /** Completes the oldest save of a board with a slow disk. */
  saved(id: MemberId): void {
    const board = this.board(id);
    const next = board.disk.pending[0];
    if (next === undefined) return;
    this.#settings.onAction?.({ kind: "flush", node: id });
    this.#input(`save ${next.id} of ${id} is durable`);
    this.#complete(board);
  }

  /** Crashes a board. Its pending saves are lost. */
  crash(id: MemberId): void {
    const board = this.board(id);
    this.#input(`${id} crashes`);
    this.#settings.onAction?.({ kind: "crash", node: id });
    board.running = false;
    board.disk.pending = [];
  }

  /** Restarts a board from its durable state. */
  restart(id: MemberId): void {
    const board = this.board(id);
    this.#settings.onAction?.({ kind: "restart", node: id });
    board.raft = this.#createRaft(id, board.disk, board.now);
    board.state = board.disk.state;
    board.running = true;
    const { hardState } = board.disk;
    this.#input(
      `${id} restarts with ${describeHardState(hardState)}, log up to ${board.raft.lastIndex}/${board.raft.lastTerm}`,
    );
    this.#drain(board);
  }

  // Requests

  propose(id: MemberId, data: string): Proposed {
    this.#settings.onAction?.({ kind: "write", node: id, value: data });
    return this.#request(id, `propose "${data}" to ${id}`, (raft) => raft.propose(data));
  }

  changeMembers(id: MemberId, target: Target, autoLeave = true): Proposed {
    const { voters, learners } = target;
    const wanted = `voters ${voters.join(" ")}${learners.length > 0 ? `, learners ${learners.join(" ")}` : ""}`;
    return this.#request(id, `ask ${id} to change the members to ${wanted}`, (raft) =>
      raft.changeMembers(target, autoLeave),
    );
  }

  leaveJoint(id: MemberId): Proposed {
    return this.#request(id, `ask ${id} to leave the joint configuration`, (raft) => raft.leaveJoint());
  }

  read(id: MemberId, read: number, useLease = false): string | null {
    this.#input(`read ${read} at ${id}${useLease ? ", by lease" : ""}`);
    return this.#refusable(id, (raft) => raft.read(read, useLease));
  }

  transfer(id: MemberId, target: MemberId): string | null {
    this.#input(`ask ${id} to transfer leadership to ${target}`);
    return this.#refusable(id, (raft) => raft.transfer(target));
  }

  forgetLeader(id: MemberId, leader: MemberId): void {
    this.#input(`report to ${id} that ${leader} is gone`);
    this.#act(id, (raft) => raft.forgetLeader(leader));
  }

  /** Takes a snapshot of a board's applied state and compacts its log. */
  compact(id: MemberId, trailing = 0, stateBytes = Number.POSITIVE_INFINITY): void {
    const board = this.board(id);
    const snapshot = board.raft.compact(board.raft.appliedIndex, trailing, stateBytes);
    board.disk.compact(snapshot, board.state.join(";"), trailing);
    this.#input(`${id} takes a snapshot as of ${snapshot.index}/${snapshot.term} and keeps ${trailing} entries below`);
    this.#drain(board);
  }

  /** Writes the state of every board to the transcript. */
  status(): void {
    this.#input("status");
    for (const { id, raft, running } of this.boards.values()) {
      if (!running) {
        this.#effect(id, "is down");
        continue;
      }
      this.#effect(
        id,
        `${raft.role} in term ${raft.term}, log up to ${raft.lastIndex}/${raft.lastTerm}, commit ${raft.commitIndex}, ${describeConfiguration(raft.configuration)}`,
      );
      for (const { member, matchIndex, sending } of raft.followers()) {
        this.#effect(id, `  ${member}: ${sending}, matches up to ${matchIndex}`);
      }
    }
  }

  #createBoard(id: MemberId): Board {
    const disk = new MemoryDisk(this.#settings.disks?.[id]);
    return createBoard(this.#createRaft(id, disk, 0), disk, this.#settings.slowDisks?.includes(id) ?? false);
  }

  #createRaft(id: MemberId, disk: MemoryDisk, now: number): Raft {
    const given = this.#settings.rules ?? rules;
    return new Raft({
      id,
      initial: this.#settings.initial,
      hardState: disk.hardState,
      log: disk.log,
      options: this.options,
      random: this.#randomOf(id),
      now,
      rules: typeof given === "function" ? given(id) : given,
    });
  }

  /** Returns the board's generator. It continues after a restart, so that numbers are not repeated. */
  #randomOf(id: MemberId): Random {
    const random = this.#randoms.get(id) ?? this.#settings.random?.(id) ?? steadyTimeouts(id);
    this.#randoms.set(id, random);
    return random;
  }

  #tickAt(board: Board, now: number): void {
    this.#settings.onAction?.({ kind: "wait", node: board.id, us: now - board.now });
    board.now = now;
    this.#act(board.id, (raft) => raft.tick(now));
  }

  #request(id: MemberId, input: string, ask: (raft: Raft) => Proposed): Proposed {
    this.#input(input);
    let proposed: Proposed = { ok: false, reason: "this board is down" };
    this.#act(id, (raft) => {
      proposed = ask(raft);
      if (!proposed.ok) this.#effect(id, `refuses: ${proposed.reason}`);
    });
    return proposed;
  }

  #refusable(id: MemberId, ask: (raft: Raft) => string | null): string | null {
    let refused: string | null = "this board is down";
    this.#act(id, (raft) => {
      refused = ask(raft);
      if (refused !== null) this.#effect(id, `refuses: ${refused}`);
    });
    return refused;
  }

  #act(id: MemberId, action: (raft: Raft) => void): void {
    const board = this.board(id);
    if (!board.running) return;
    action(board.raft);
    this.#drain(board);
  }

  #drain(board: Board): void {
    for (let effects = board.raft.drain(); effects !== null; effects = board.raft.drain())
      this.#carryOut(board, effects);
  }

  #carryOut(board: Board, effects: Effects): void {
    const { id, disk } = board;
    for (const event of effects.events) {
      board.events.push(event);
      this.#effect(id, describeEvent(event, id));
    }
    if (effects.save !== null) this.#effect(id, `saves (${effects.save.id}): ${describeSave(effects.save)}`);
    for (const message of effects.send) this.#send(message);
    for (const part of effects.parts) {
      const message = withData(board, part, this.#settings.partBytes);
      if (message !== null) this.#send(message);
    }
    for (const message of effects.held) {
      if (board.isSlow) this.#effect(id, `holds until save ${effects.heldUntil}: ${describeMessage(message)}`);
    }
    if (effects.save !== null || effects.held.length > 0) {
      disk.pending.push({ save: effects.save, id: effects.save?.id ?? effects.heldUntil, held: effects.held });
    }
    for (const part of effects.save?.parts ?? []) {
      board.incoming = withPart(board.incoming, part);
      if (part.isLast) board.state = commandsOf(board.incoming);
    }
    if (effects.restore !== null) {
      this.#effect(id, `restores its state machine as of ${effects.restore.index}`);
    }
    for (const entry of effects.apply) {
      board.applied.push(entry);
      if (entry.kind === "command") board.state.push(entry.data);
      this.#effect(id, `applies ${describeEntry(entry)}`);
    }
    for (const result of effects.reads) {
      board.reads.push(result);
      this.#effect(id, describeRead(result));
    }
    while (!board.isSlow && disk.pending.length > 0) this.#complete(board);
  }

  /** Completes the oldest save and sends the messages that were held for it. */
  #complete(board: Board): void {
    const saved = board.disk.complete();
    if (saved === undefined) return;
    const waiting = [saved];
    while (board.disk.pending[0]?.save === null && board.disk.pending[0].id === saved.id) {
      const next = board.disk.complete();
      if (next !== undefined) waiting.push(next);
    }
    for (const { held } of waiting) for (const message of held) this.#send(message);
    board.raft.saved(saved.id);
    this.#drain(board);
  }

  #send(message: Message): void {
    this.#settings.onAction?.({ kind: "send", message });
    this.#sent += 1;
    const isLost = this.#isolated.has(message.from) || this.#isolated.has(message.to);
    this.#effect(message.from, `sends #${this.#sent} ${describeMessage(message)}${isLost ? " (lost)" : ""}`);
    if (isLost) this.#settings.onMessage?.(message, true);
    else this.queue.push({ number: this.#sent, message });
  }

  #deliver({ number, message }: Sent): void {
    this.#settings.onAction?.({ kind: "deliver", message });
    this.#input(`deliver #${number} ${nameMessage(message)}`);
    const board = this.boards.get(message.to);
    if (board === undefined || !board.running) {
      this.#effect(message.to, "is down");
      this.#settings.onMessage?.(message, true);
      return;
    }
    const lines = this.#lines.length;
    this.arriving = message;
    this.#act(message.to, (raft) => raft.step(message));
    this.arriving = null;
    this.#settings.onMessage?.(message, false);
    const isQuestion = message.type === "vote" || message.type === "preVote";
    if (isQuestion && this.#lines.length === lines) this.#effect(message.to, "ignores it: it has a leader");
  }

  #lose(lost: readonly Sent[]): readonly Sent[] {
    for (const { message } of lost) this.#settings.onAction?.({ kind: "drop", message });
    return lost;
  }

  #take(filter: MessageFilter): readonly Sent[] {
    return this.#takeWhere((message) => fits(message, filter));
  }

  #takeWhere(isTaken: (message: Message) => boolean): readonly Sent[] {
    const taken = this.queue.filter(({ message }) => isTaken(message));
    this.queue = this.queue.filter(({ message }) => !isTaken(message));
    return taken;
  }

  #input(text: string): void {
    this.#write(`> ${text}`);
  }

  #effect(id: MemberId, text: string): void {
    this.#write(`    ${id} ${text}`);
  }

  #write(...lines: readonly string[]): void {
    if (!this.#silent) this.#lines.push(...lines);
  }
}
