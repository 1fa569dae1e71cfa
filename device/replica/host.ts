/** The interfaces between a replica and its host, which is a simulated or a real board. */

import type { Applied } from "../machine/host.ts";
import type { Entry, MemberId, RaftEvent, Save, Snapshot } from "../raft/index.ts";
import type { Damage, TornTail } from "../storage/index.ts";
import type { PeerMessage, Reply } from "../transport/protocol.ts";
import type { BoardId } from "./identity.ts";

/** A monotonic clock for timeouts and a wall clock for the cluster's time. */
export type Clock = {
  monotonicUs(): number;
  wallMs(): number;
};

/**
 * Identifies the route by which a request arrived and its reply is sent: a number of at least 0, opaque to the replica.
 * It uses negative numbers itself, for requests that boards forward.
 */
export type Via = number;

/** Sends messages. No method may call the replica before it returns. */
export type Wire = {
  /** Sends a message to a board's inbox. It may be lost. */
  send(board: BoardId, message: PeerMessage): void;
  reply(via: Via, reply: Reply): void;
  /** Subscribes to clients' requests, or unsubscribes. Only a leader accepts them. */
  takeRequests(wanted: boolean): void;
  publishStatus(status: Status): void;
  /** Receives the replies to the requests that this board passed to `Replica.forward`. Left out: it has no such client. */
  forwardReply?(reply: Reply): void;
};

/** A board's current state in the cluster. */
export type Status = {
  readonly member: MemberId;
  readonly role: "opening" | "joining" | "follower" | "preCandidate" | "candidate" | "leader" | "stopped";
  readonly term: number;
  readonly leader: MemberId | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
};

/** Events of a replica, for logs, screens and recorders. */
export type ReplicaEvent =
  | RaftEvent
  /** Storage is open. `tornTail`: incomplete records after a power cut, which were removed. */
  | {
      readonly type: "opened";
      readonly member: MemberId;
      readonly lastIndex: number;
      readonly tornTail: TornTail | null;
    }
  /** The disk is damaged, so this board no longer votes with it. */
  | { readonly type: "damaged"; readonly damage: Damage }
  /** The disk was empty or abandoned: this board starts over under a new identity. */
  | { readonly type: "reborn"; readonly member: MemberId }
  | { readonly type: "joining"; readonly member: MemberId; readonly board: BoardId }
  | { readonly type: "compacted"; readonly index: number }
  /** The replica stopped permanently. `invariant`: the one that was violated, if that is the reason. */
  | { readonly type: "stopped"; readonly reason: string; readonly invariant: string | null };

/** Observes the steps of a replica that matter for correctness. Must not call the replica. */
export type Observer = {
  event(event: ReplicaEvent): void;
  saving(save: Save): void;
  saved(saveId: number): void;
  restored(snapshot: Snapshot): void;
  /** `applied` is `null` for entries that are not commands. */
  applied(entry: Entry, applied: Applied | null): void;
  compacted(snapshot: Snapshot): void;
  /** A board has turned out to belong to another cluster of the same name. */
  stranger?(board: BoardId): void;
  /** The board begins to wait, because another one claims that its data directory has lost a later state. */
  doubted?(detail: string): void;
  /** As the leader, this board counts from now on how long a session is silent. It was silent for `silentUs` by then. */
  sessionActive?(session: number, silentUs: number): void;
};
