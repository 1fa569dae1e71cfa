/**
 * The cache elects its own leader. If another board leads Raft, every entry of the cache must be forwarded, so a busy cache
 * leader asks for Raft's leadership. Only it can find out whether it reaches all other boards, so it holds a roll call
 * first. On Raft's leader, `device/replica/handover.ts` decides on the request.
 *
 * The request is sent only if all standbys have answered the same call in time. Once this board has led Raft after a
 * request, it starts no further call under this token, so the leadership is not pulled back again and again.
 *
 * For example, pi-2 leads the cache and pi-1 leads Raft. After its 100th entry, pi-2 sends `rollCall: 100` to pi-1 and pi-3.
 * If both answer `present: 100` within 100 ms, it sends `wantsToLead` to both. If pi-3 is cut off, pi-2 requests nothing,
 * and calls again after its 200th entry.
 */

import { isCount, isText, type Json, listOr, objectOr } from "../../../json.ts";
import type { AddressedMessage, GatewayHost, GatewayMessage } from "../../gateway.ts";
import type { Candidate } from "../backend.ts";

/** A cache with fewer entries is not worth an election, and calls in vain add about 1 % to its messages. */
const entriesPerCallDefault = 100;

/**
 * Answers must arrive within the longest election timeout divided by this: 100 ms by default, which is also what
 * `handover.ts` allows for a flush. Writes pause for a few round trips during a transfer, so a slow cluster gets none.
 */
const answerTimeoutDivisor = 6;

/** Handles a message of the cache's leader on another board. Returns the answer, if it needs one. */
export function answerRollCall(host: GatewayHost, from: string, { header }: GatewayMessage): AddressedMessage | null {
  const { rollCall, wantsToLead, reached } = objectOr(header);
  if (isCount(wantsToLead)) host.requestHandover?.(from, wantsToLead, listOr(reached).filter(isText));
  return isCount(rollCall) ? messageTo(from, { present: rollCall }) : null;
}

/** The calls under one token. */
export class RollCall {
  readonly #host: GatewayHost;
  readonly #token: number;
  readonly #entriesPerCall: number;
  /**
   * The entry count from which the next call is measured. A call sets it and sends it as its id, so answers to earlier calls
   * do not match. While this board leads Raft, it follows the count. If the board leads after a request, it becomes infinite
   * for good, so that no further call is ever due.
   */
  #entries = 0;
  /** The boards that have answered the last call. They count before `#untilUs`. */
  readonly #present = new Set<string>();
  #untilUs = 0;
  #hasAsked = false;

  constructor(host: GatewayHost, token: number, entriesPerCall = entriesPerCallDefault) {
    this.#entriesPerCall = entriesPerCall;
    this.#host = host;
    this.#token = token;
  }

  message(from: string, { header }: GatewayMessage): void {
    if (objectOr(header)["present"] === this.#entries) this.#present.add(from);
  }

  /** Appends the calls or the requests that are due after this many entries. */
  drain(entries: number, candidates: readonly Candidate[], nowUs: number, messages: AddressedMessage[]): void {
    const host = this.#host;
    if (host.requestHandover === undefined) return;
    if (host.standing() === "leader") this.#entries = this.#hasAsked ? Number.POSITIVE_INFINITY : entries;
    else if (nowUs < this.#untilUs && this.#present.size === candidates.length - 1) {
      this.#untilUs = 0;
      this.#hasAsked = true;
      const reached = [...this.#present];
      for (const board of reached) messages.push(messageTo(board, { wantsToLead: this.#token, reached }));
    } else if (entries >= this.#entries + this.#entriesPerCall) {
      this.#entries = entries;
      this.#present.clear();
      this.#untilUs = nowUs + host.cluster().electionTimeoutMaxUs / answerTimeoutDivisor;
      for (const { board } of candidates.slice(1)) messages.push(messageTo(board, { rollCall: entries }));
    }
  }
}

function messageTo(to: string, header: Json): AddressedMessage {
  return { to, header, body: new Uint8Array(0) };
}
