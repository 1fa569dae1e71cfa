/**
 * The protocol between clients and boards: requests and replies.
 *
 * A client publishes a request without knowing the leader, and the leader answers. The client repeats the request
 * unchanged until it gets an answer or the deadline passes. Sessions ensure that repeated commands are executed only
 * once (§6.3).
 */

import type { Json } from "../json.ts";
import type { LogIndex, MemberId, Message, Term, TimeUs } from "../raft/types.ts";

/** A read's consistency: `linearizable` needs a majority, `lease` relies on clocks, `stale` reads one board's state. */
export type ReadMode = "linearizable" | "lease" | "stale";

/** A client's request. `request` is its number, which a repeated request keeps. */
export type Request =
  /** Opens a session. The outcome's value is the session's number. */
  | { readonly type: "register"; readonly client: string; readonly request: number }
  /** A command for one machine, executed at most once per session and request number. */
  | {
      readonly type: "command";
      readonly client: string;
      readonly request: number;
      readonly session: number;
      /** The client no longer waits for requests below this number, so their results may be removed. */
      readonly firstPending: number;
      readonly machine: string;
      readonly command: Json;
    }
  /** A query to one machine, which changes nothing and needs no session. */
  | {
      readonly type: "query";
      readonly client: string;
      readonly request: number;
      readonly machine: string;
      readonly query: Json;
      readonly mode: ReadMode;
    };

/** An operator's request to the cluster. The reply is sent when the change has started, not when it is complete. */
export type Administration =
  /** Transfers leadership to this board (§3.10). */
  | { readonly type: "transfer"; readonly client: string; readonly request: number; readonly to: MemberId }
  /**
   * Sets the members (§4). Until the next such request, learners are not promoted and omitted boards cannot rejoin. A
   * new voter is a learner until it has caught up.
   */
  | {
      readonly type: "changeMembers";
      readonly client: string;
      readonly request: number;
      readonly voters: readonly MemberId[];
      readonly learners: readonly MemberId[];
    };

/**
 * A board without a leader sends a request to join to every board: it may be new, or have a new identity after it lost
 * its disk. The leader replies with an offer. The board accepts it by a second request that contains the offer.
 */
export type JoinRequest = {
  readonly type: "join";
  readonly from: MemberId;
  readonly to: MemberId;
  readonly offer: Offer | null;
};

/** The leader's reply to a request to join. */
export type JoinOffer = {
  readonly type: "joinOffer";
  readonly from: MemberId;
  readonly to: MemberId;
  readonly offer: Offer;
};

/** An offer to join: the leader's term, commit index and monotonic clock in microseconds when it was made. */
export type Offer = { readonly term: Term; readonly index: LogIndex; readonly atUs: TimeUs };

/** The sender has seen a later state of the data directory with which the process `life` has started. */
export type WentBack = {
  readonly type: "wentBack";
  readonly from: MemberId;
  readonly to: MemberId;
  readonly life: number;
};

/** A request of a board's own client, such as a gateway, which the board sends to the leader. */
export type ForwardedRequest = {
  readonly type: "forward";
  readonly from: MemberId;
  readonly to: MemberId;
  readonly request: Request;
};

/** The reply to a forwarded request. */
export type ForwardedReply = {
  readonly type: "forwardReply";
  readonly from: MemberId;
  readonly to: MemberId;
  readonly reply: Reply;
};

/** All messages between boards. */
export type PeerMessage = Message | JoinRequest | JoinOffer | WentBack | ForwardedRequest | ForwardedReply;

/** A board's reply to a request. */
export type Reply = {
  readonly client: string;
  readonly request: number;
  readonly outcome: Outcome;
};

/** The outcome of a request at the board that replies. */
export type Outcome =
  /** Executed, with the machine's result. */
  | { readonly kind: "ok"; readonly value: Json }
  /** The machine or the quota refused it, and nothing changed. Final: no copy of the request takes effect. */
  | { readonly kind: "refused"; readonly error: string }
  /**
   * This board cannot answer, because it does not lead (any more) or is overloaded. The client may retry. Other copies
   * of the request may still be executed.
   */
  | { readonly kind: "retry"; readonly error: string; readonly leader: string | null }
  /** The session does not exist (any more), so it is unknown whether an earlier copy of this request was executed. */
  | { readonly kind: "sessionExpired" };
