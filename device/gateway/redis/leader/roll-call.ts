/**
 * A busy leader of the cache asks for Raft's leadership. Only it can find out whether it reaches all other boards, so it
 * calls them first. Earlier releases do not answer. `device/replica/handover.ts` decides.
 */

import { isCount, isText, type Json, listOr, objectOr } from "../../../json.ts";
import type { AddressedMessage, GatewayHost, GatewayMessage } from "../../gateway.ts";
import type { Candidate } from "../backend.ts";

/** A cache with fewer entries is not worth an election, and calls in vain add about 1 % to its messages. */
const entriesPerCallDefault = 100;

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
  /** The number of entries at the last call. Infinite once a request has succeeded, so that there is no second move. */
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
      this.#untilUs = nowUs + host.cluster().electionTimeoutMaxUs / 6;
      for (const { board } of candidates.slice(1)) messages.push(messageTo(board, { rollCall: entries }));
    }
  }
}

function messageTo(to: string, header: Json): AddressedMessage {
  return { to, header, body: new Uint8Array(0) };
}
