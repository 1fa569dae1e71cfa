/**
 * Paces the messages that carry one large command.
 *
 * All messages of a board share its connection to a broker. A megabyte for each follower, sent at once, would delay the
 * heartbeats behind it for longer than an election timeout. Retries, whose timeouts suit small messages, would add more
 * copies, also under each new leader. So large messages are sent one at a time, small ones overtake them, and a copy of
 * a recent one is dropped. Raft tolerates all three.
 */

import type { Json } from "../../json.ts";
import { acknowledgementOf, confirmedRoundOf, isFromLeader, startedRoundOf } from "../../raft/messages.ts";
import type { BoardId } from "../../replica/identity.ts";
import type { PeerMessage } from "../../transport/protocol.ts";

/** Above the size of an append or a gateway's command that batches small writes. */
const largeBytesMin = 320 * 1_024;

/** How long the next message waits for a sign that the previous one has arrived. 100 Mbit/s need a quarter of that. */
const arrivalMsMax = 500;

/** An unanswered message counts as lost after this time, so that its next copy is sent. */
const answerMsMax = 1_000;

/**
 * Followers that forward at the same moment would keep the leader from reading their replies, and it would step down.
 * So each board delays its first large command by this time for each board before it. Later ones follow the order of
 * commits.
 */
const staggerMs = 150;

/** A command counts as a first one after this long without any. */
const burstGapMs = 3_000;

type LargeMessage = Extract<PeerMessage, { readonly type: "append" | "fetchReply" | "forward" }>;

type Transfer = { readonly board: BoardId; readonly message: LargeMessage; readonly dueMs: number };

type SentTransfer = Transfer & {
  readonly atMs: number;
  /** The latest round that its receiver may have got before it. */
  readonly roundBefore: number;
  /** The first new round behind it; `null` before that. Its reply does not wait for the follower's disk. */
  round: number | null;
};

/** The large messages of one board. It needs no timer, since heartbeats call it often enough. */
export class LargeMessages {
  readonly #send: (board: BoardId, message: PeerMessage) => void;
  readonly #nowMs: () => number;
  readonly #position: number;
  /** The last large command that this board has forwarded. */
  #forwarded: Pick<Transfer, "board" | "dueMs"> | null = null;
  /** The round in the latest message that had one. */
  #round = 0;
  /** The transfers that were not sent yet, the oldest first. The limits of Raft and of the gateway bound them. */
  #waiting: Transfer[] = [];
  /** The transfers that were sent, until they are answered or count as lost. */
  #unanswered: SentTransfer[] = [];
  /** The last one of `#unanswered`, until it has arrived. */
  #underWay: SentTransfer | null = null;

  /** `position`: the number of boards before this one in the list of all boards. */
  constructor(send: (board: BoardId, message: PeerMessage) => void, nowMs: () => number, position: number) {
    this.#position = position;
    this.#send = send;
    this.#nowMs = nowMs;
  }

  /** Sends a message: a small one at once, a large one in its turn. */
  send(board: BoardId, message: PeerMessage): void {
    this.#advance();
    const round = "term" in message ? startedRoundOf(message) : 0;
    if (round > 0) this.#round = round;
    if (isLarge(message)) {
      const isCopy = (known: Transfer): boolean => isSame(known.message, message);
      if (!this.#waiting.some(isCopy) && !this.#unanswered.some(isCopy)) this.#add(board, message);
      this.#advance();
      return;
    }
    // With pull, messages repeat a round. Only a new one shows that the transfer before it has arrived.
    if (this.#underWay?.board === board && round > this.#underWay.roundBefore) this.#underWay.round ??= round;
    this.#send(board, message);
  }

  /** Call with each message from another board. */
  received(reply: PeerMessage): void {
    if (this.#unanswered.length === 0 && this.#waiting.length === 0) return;
    const isOpen = ({ message }: Transfer): boolean => !isAnswer(reply, message);
    this.#waiting = this.#waiting.filter(isOpen);
    this.#unanswered = this.#unanswered.filter(isOpen);
    if (this.#underWay !== null && (!isOpen(this.#underWay) || isBehind(reply, this.#underWay))) this.#underWay = null;
    this.#advance();
  }

  #add(board: BoardId, message: LargeMessage): void {
    const nowMs = this.#nowMs();
    const isInBurst = this.#forwarded?.board === board && nowMs - this.#forwarded.dueMs < burstGapMs;
    const delayMs = message.type === "forward" && !isInBurst ? this.#position * staggerMs : 0;
    const dueMs = nowMs + delayMs;
    if (message.type === "forward") this.#forwarded = { board, dueMs };
    this.#waiting.push({ board, message, dueMs });
  }

  #advance(): void {
    if (this.#unanswered.length === 0 && this.#waiting.length === 0) return;
    const nowMs = this.#nowMs();
    this.#unanswered = this.#unanswered.filter(({ atMs }) => nowMs - atMs < answerMsMax);
    if (this.#underWay !== null && nowMs - this.#underWay.atMs < arrivalMsMax) return;
    const next = nowMs >= (this.#waiting[0]?.dueMs ?? nowMs) ? this.#waiting.shift() : undefined;
    this.#underWay = next === undefined ? null : { ...next, atMs: nowMs, roundBefore: this.#round, round: null };
    if (this.#underWay === null) return;
    this.#unanswered.push(this.#underWay);
    this.#send(this.#underWay.board, this.#underWay.message);
  }
}

function isLarge(message: PeerMessage): message is LargeMessage {
  if (message.type === "append" || message.type === "fetchReply") {
    // A large entry is alone in its message.
    const [entry] = message.entries;
    return entry?.kind === "command" && entry.data.length >= largeBytesMin;
  }
  if (message.type !== "forward" || message.request.type !== "command") return false;
  return estimatedBytesOf(message.request.command) >= largeBytesMin;
}

function estimatedBytesOf(value: Json | undefined): number {
  if (typeof value === "string") return 8 + value.length;
  if (typeof value !== "object" || value === null) return 8;
  let bytes = 8;
  for (const item of Object.values(value)) bytes += estimatedBytesOf(item);
  return bytes;
}

function isSame(one: LargeMessage, other: LargeMessage): boolean {
  if (one.to !== other.to) return false;
  if (one.type !== "forward") {
    return other.type !== "forward" && one.term === other.term && one.prevIndex === other.prevIndex;
  }
  return other.type === "forward" && isSameRequest(one.request, other.request);
}

/** Whether `reply` answers a message, or shows that its term has ended. */
function isAnswer(reply: PeerMessage, message: LargeMessage): boolean {
  if (message.type === "forward") {
    return reply.type === "forwardReply" && reply.from === message.to && isSameRequest(reply.reply, message.request);
  }
  if (!("term" in reply)) return false;
  if (isFromLeader(reply) && reply.term > message.term) return true;
  if (reply.from !== message.to || reply.term !== message.term) return false;
  const acknowledged = acknowledgementOf(reply);
  if (acknowledged !== null) return acknowledged.index > message.prevIndex;
  return reply.type === "appendRejected" && reply.prevIndex === message.prevIndex;
}

/** Whether `reply` confirms a round that followed a transfer. */
function isBehind(reply: PeerMessage, { message, round }: SentTransfer): boolean {
  return "term" in reply && reply.from === message.to && round !== null && confirmedRoundOf(reply) >= round;
}

type RequestId = { readonly client: string; readonly request: number };

function isSameRequest(one: RequestId, other: RequestId): boolean {
  return one.client === other.client && one.request === other.request;
}
