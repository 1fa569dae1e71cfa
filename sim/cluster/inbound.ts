/**
 * What the boards of a world receive from brokers. Messages of a sender's earlier boots are dropped; all others are added
 * to the fingerprint, and reported to the invariants.
 */

import type { Raft } from "../../device/raft/index.ts";
import { membersOf } from "../../device/raft/index.ts";
import type { Random } from "../../device/random.ts";
import type { Status } from "../../device/replica/host.ts";
import { boardOf } from "../../device/transport/message-codec.ts";
import type { Administration, PeerMessage, Request } from "../../device/transport/protocol.ts";
import type { Stamp } from "../../device/transport/stamp.ts";
import type { Bench } from "../../hardware/model.ts";
import type { Invariants } from "../checks/invariants.ts";
import type { Fingerprint } from "../kernel/fingerprint.ts";
import type { GatewayPayload } from "../network/network-types.ts";
import { carelessRequestAfter } from "./careless-client.ts";
import { mixMessage } from "./message-fingerprint.ts";
import type { SimBoard } from "./sim-board.ts";
import type { Turns } from "./turns.ts";

/** The world of the boards. */
export type InboundSettings = {
  readonly bench: Bench;
  readonly boards: readonly SimBoard[];
  readonly invariants: Invariants;
  readonly fingerprint: Fingerprint;
  /** Removes the last entries of some appends; `null`: none. */
  readonly appends: Random | null;
  /** Also sends some linearizable reads to a follower (§6.4). */
  readonly readsAtFollowers: boolean;
  readonly hasCarelessClient: boolean;
  /** `null`: boards handle each input alone. */
  readonly turns: Turns | null;
};

/** Passes what arrives on to the boards. */
export class Inbound {
  readonly #settings: InboundSettings;
  readonly #boards: readonly SimBoard[];
  /** By receiver and sender: the latest boot from which a message arrived. */
  readonly #boots: Uint32Array;
  /** By receiver and sender: the number of the latest message between their gateways. */
  readonly #gatewayNumbers = new Map<number, number>();

  constructor(settings: InboundSettings) {
    this.#settings = settings;
    this.#boards = settings.boards;
    this.#boots = new Uint32Array(settings.boards.length * settings.boards.length);
  }

  /** A board that starts does not know the boots of the others. */
  boardStarted({ index }: SimBoard): void {
    const count = this.#boards.length;
    this.#boots.fill(0, index * count, (index + 1) * count);
  }

  peerMessage(to: number, from: number, message: PeerMessage, boot: number, stamp?: Stamp): void {
    const { turns } = this.#settings;
    const receiver = this.#boards[to];
    if (turns === null || receiver === undefined) this.#passMessage(to, from, message, boot, stamp);
    else turns.input(receiver, () => this.#passMessage(to, from, message, boot, stamp));
  }

  /** Drops repeated and overtaken messages, as a real board does. */
  gatewayMessage(to: number, from: number, { protocol, number, message }: GatewayPayload, boot: number): void {
    const { turns, fingerprint } = this.#settings;
    const [receiver, sender] = [this.#boards[to], this.#boards[from]];
    const place = to * this.#boards.length + from;
    if (receiver === undefined || sender === undefined || boot < (this.#boots[place] ?? 0)) return;
    if (number <= (this.#gatewayNumbers.get(place) ?? 0)) return;
    this.#gatewayNumbers.set(place, number);
    fingerprint.mixNumber(message.body.length);
    const pass = (): void => receiver.ports?.driver.message(protocol, sender.name, message);
    if (turns === null) {
      pass();
      receiver.arm();
    } else turns.input(receiver, pass);
  }

  request(board: number, via: number, request: Request | Administration): void {
    const { turns } = this.#settings;
    const receiver = this.#boards[board];
    if (turns === null || receiver === undefined) this.#passRequest(board, via, request);
    else turns.input(receiver, () => this.#passRequest(board, via, request));
  }

  #passMessage(to: number, from: number, message: PeerMessage, boot: number, stamp?: Stamp): void {
    const { appends, fingerprint, invariants } = this.#settings;
    const place = to * this.#boards.length + from;
    if (boot < (this.#boots[place] ?? 0)) return;
    this.#boots[place] = boot;
    const receiver = this.#boards[to];
    const received = appends === null ? message : shortenAppend(message, receiver?.replica?.raft ?? null, appends);
    mixMessage(fingerprint, received);
    invariants.received(received);
    receiver?.receive(received, stamp);
  }

  #passRequest(board: number, via: number, request: Request | Administration): void {
    this.#settings.fingerprint.mixNumber(request.request);
    const receiver = this.#boards[board];
    if (receiver === undefined) return;
    const isRead = request.type === "query" && request.mode !== "stale";
    if (isRead) this.#settings.invariants.readArrived(receiver, request);
    receiver.request(request, via);
    if (isRead && this.#settings.readsAtFollowers && request.request % readsPerFollowerRead === 0) {
      this.#readAtFollower(board, request, via);
    }
    // The reply goes to the other client, which ignores it.
    const careless = this.#settings.hasCarelessClient ? carelessRequestAfter(request, receiver.name) : null;
    if (careless !== null) receiver.request(careless, via);
  }

  #readAtFollower(leader: number, request: Extract<Request, { type: "query" }>, via: number): void {
    const boards = this.#boards;
    const other = boards[(leader + 1 + (request.request % (boards.length - 1))) % boards.length];
    if (other?.state !== "running") return;
    this.#settings.invariants.readArrived(other, request);
    other.request(request, via);
  }

  /**
   * Handles a board's status or will. Only the broker of its own inbox counts: another broker may just have lost its
   * cable to the board, and a reader that believed it would forget a leader that still reaches the other boards.
   */
  status(reader: number, broker: number, board: number, status: Status | null, boot: number): void {
    const { bench } = this.#settings;
    if (bench.brokers[broker]?.name !== bench.boards[board]?.inbox) return;
    const sender = this.#boards[board];
    if (sender === undefined || boot < (this.#boots[reader * this.#boards.length + board] ?? 0)) return;
    const receiver = this.#boards[reader];
    if (status === null) receiver?.boardGone(sender.name);
    else if (receiver !== undefined) this.#passQuota(receiver, sender);
  }

  #passQuota({ name, replica }: SimBoard, sender: SimBoard): void {
    if (replica === null) return;
    replica.quotaReported(sender.name, sender.quotaBytes);
    const { quota, raft } = replica;
    if (quota === null || raft === null || quota.bytes <= sender.quotaBytes) return;
    if (!membersOf(raft.configuration).some((member) => boardOf(member) === sender.name)) return;
    const detail = `it allows ${quota.bytes} bytes, ${sender.name} has reported ${sender.quotaBytes}`;
    this.#settings.invariants.report("the smallest quota applies", name, detail);
  }
}

const readsPerFollowerRead = 3;

/**
 * Removes the last entries of some appends and answers to fetches: any prefix is valid too. This tests followers at positions in the
 * middle of their logs, which a leader would rarely choose.
 */
function shortenAppend(message: PeerMessage, receiver: Raft | null, random: Random): PeerMessage {
  if ((message.type !== "append" && message.type !== "fetchReply") || message.entries.length === 0) return message;
  // The most delicate position: just before entries of an earlier leader, which the receiver must not acknowledge or commit.
  const hasOldTail = receiver !== null && receiver.lastTerm < message.term && receiver.lastIndex > message.prevIndex;
  if (hasOldTail && random.chance(1, 3)) return { ...message, entries: [] };
  if (!random.chance(1, 16)) return message;
  return { ...message, entries: message.entries.slice(0, random.between(0, message.entries.length)) };
}
