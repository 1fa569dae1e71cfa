/** Finds out whether a majority works without this board. Only then may the board give up its data: see decision 0052. */

import type { MemberId } from "../../raft/index.ts";
import type { PeerMessage } from "../../transport/protocol.ts";
import type { ReplicaSettings } from "../settings.ts";

/**
 * Asks the leader for a session, which expires unused. The board acknowledges nothing meanwhile. So an answer proves that a
 * majority of the others has that entry, and all before it.
 */
export class MajorityProbe {
  /** When `wake` must next be called. */
  nextAtUs: number;
  readonly #settings: ReplicaSettings;
  readonly #member: MemberId;
  /** Differs from that of every earlier probe, whose answer may still arrive. */
  readonly #request: number;

  constructor(settings: ReplicaSettings, member: MemberId) {
    this.#settings = settings;
    this.#member = member;
    this.nextAtUs = settings.clock.monotonicUs();
    this.#request = settings.random.fork(`probe ${this.nextAtUs}`).between(1, 0x4000_0000);
  }

  /** Repeats the request to all boards, if that is due. */
  wake(nowUs: number): void {
    if (nowUs < this.nextAtUs) return;
    const { board, boards, wire } = this.#settings;
    this.postpone(nowUs);
    const request = { type: "register", client: board, request: this.#request } as const;
    for (const to of boards) if (to !== board) wire.send(to, { type: "forward", from: this.#member, to, request });
  }

  postpone(nowUs: number): void {
    this.nextAtUs = nowUs + this.#settings.options.raft.electionTimeoutMinUs;
  }

  isConfirmedBy(message: PeerMessage): boolean {
    if (message.type !== "forwardReply") return false;
    const { client, request, outcome } = message.reply;
    const { board, memberRules } = this.#settings;
    return client === board && request === this.#request && memberRules.mayGiveUpData(outcome.kind === "ok");
  }
}

/** Whether a message may be a probe. It counts even from an outdated data directory, since it promises nothing. */
export function isProbe(message: PeerMessage): boolean {
  return message.type === "forward" && message.request.type === "register";
}
