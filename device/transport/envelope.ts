/**
 * The payloads of all topics.
 *
 * All payloads are JSON, except those between gateways (`gateway-codec.ts`). Raft payloads have one line of JSON and then
 * a line for each entry. An entry's data is copied from the log as text, so it is encoded only once.
 */

import type { Json } from "../json.ts";
import type { ReplicationKind } from "../raft/options.ts";
import type { Administration, PeerMessage, Reply, Request } from "./protocol.ts";
import type { Stamp } from "./stamp.ts";

/** The sender of a payload, its boot and the payload's sequence number. */
export type Origin = {
  readonly from: string;
  /** Increases with every start of the sender's process. With another data directory it may be lower, or the same. */
  readonly boot: number;
  /** Increases with every payload of this boot. */
  readonly seq: number;
};

/** `adrift/<cluster>/raft/<to>/<from>`. */
export type PeerEnvelope = Origin & {
  /** The number of the sender's connection to this broker. Payloads of earlier connections are outdated. */
  readonly connection: number;
  /** The time of sending on the sender's monotonic clock, in milliseconds. Used to detect delayed payloads. */
  readonly atMs: number;
  /** Omitted while the sender has no open data directory. The receiver then drops the payload. */
  readonly stamp?: Stamp | undefined;
  /** The mark of the sender's lane. The receiver returns it as `receipt` in its next payload: see `lanes/signals.ts`. */
  readonly sent?: number | undefined;
  readonly receipt?: number | undefined;
  readonly messages: readonly PeerMessage[];
};

/** `adrift/<cluster>/request/<client>` and `adrift/<cluster>/board/<id>/request/<client>`. */
export type RequestEnvelope = Origin & { readonly requests: readonly AnyRequest[] };

/** `adrift/<cluster>/reply/<client>`. */
export type ReplyEnvelope = Origin & { readonly replies: readonly Reply[] };

/** All requests. Only the controller may send those of `Administration`. */
export type AnyRequest = Request | Administration | BoardRequest;

/** A request to one board, whatever its role. */
export type BoardRequest =
  | BackupRequest
  /** Returns the board's `BoardStatus`. */
  | { readonly type: "status"; readonly client: string; readonly request: number }
  /**
   * Returns the records of its flight recorder after number `after`, as many as fit in one reply:
   * `{ "records": [...], "last": <number of the newest record> }`.
   */
  | { readonly type: "flight"; readonly client: string; readonly request: number; readonly after: number }
  /** Returns the board's `BoardTime`. Only the controller may add `set`: an earlier answer, with its own time at that moment. */
  | { readonly type: "time"; readonly client: string; readonly request: number; readonly set?: BoardTime }
  /** Makes the board blink, so that a person can find it. Returns `true` when it starts. */
  | { readonly type: "identify"; readonly client: string; readonly request: number; readonly forMs: number };

/**
 * Returns a piece of a backup's text. Only the controller may send it. The reply has `text`, and finally `sha256`.
 * It also has `isPipelined`, without which a controller of 0.7.0 sends one request at a time.
 */
export type BackupRequest = {
  readonly type: "backup";
  readonly client: string;
  readonly request: number;
  /** A random number. Its first request starts a transfer. */
  readonly transfer: number;
  readonly position: number;
  readonly bytesMax: number;
  /** The controller has all text before this position. Default: `position`. */
  readonly received?: number;
  /** Records instead of the state. */
  readonly records?: RequestedRecords;
};

/** A partition, from a board that has applied the entry at `index`. */
export type RequestedRecords = {
  readonly topic: number;
  readonly partition: number;
  readonly index: number;
  /** Further partitions, of which the board may send any. If this is present, it reports damage and continues. */
  readonly more?: readonly { readonly topic: number; readonly partition: number }[];
  /** Only the batches of this leader epoch at these offsets, which a follower may send too. */
  readonly range?: { readonly fromOffset: number; readonly endOffset: number; readonly epoch: number };
};

/** A piece of a backup has at most this size, whatever `bytesMax` is. */
export const pieceBytesMax = 64 * 1_024;

/** The limit for `RequestedRecords.more`. */
export const morePartitionsMax = 512;

/** The time of a board. Its monotonic clock is that of its flight recorder. */
export type BoardTime = {
  readonly boot: number;
  /** The monotonic clock: microseconds since some moment of this boot. */
  readonly monotonicUs: number;
  /** Microseconds since 1970. */
  readonly wallUs: number;
};

/** `adrift/<cluster>/board/<id>/status`, retained. */
export type StatusEnvelope = Origin & {
  /** The number of the board's connection to this broker, as in `PeerEnvelope`. An earlier one's will is outdated. */
  readonly connection: number;
  /** `false` in the will, which the broker publishes when the board's connection is lost. */
  readonly online: boolean;
  /** Whether this broker runs on the board itself, so that requests reach the board fastest through it. */
  readonly ownBroker?: boolean;
  /** The board's own IPv4 address on this connection, if its inbox runs on it. Others use it when its configured host fails. */
  readonly address?: string;
  /** The names of the board's state machines. A board of 0.7.0 sends it only the commands of these. */
  readonly machines?: readonly string[];
  /** The newest format of stored content that the board reads. By this, a later release can wait with a new format. */
  readonly formatMax?: number;
  /** A random number of the board's process. Omitted, like the two above, by a board that refuses to start. */
  readonly life?: number;
  /** Omitted in the will, and while the board opens its log. */
  readonly stamp?: Stamp;
  /** Present after the board has received another process's status under its own name. */
  readonly twin?: TwinNotice;
  /** Only in the last status of a board that stops itself: why it does. */
  readonly failure?: string;
  /** The board's status; `null` in the will and when the board disconnects. */
  readonly status: BoardStatus | null;
};

/** A board's answer to the status of another process with its name. */
export type TwinNotice = {
  /** That of the other process. */
  readonly life: number;
  /** The sender's claim to the name. The process with the lower one stops. */
  readonly seniority: number;
  /** Where the sender runs, for people. */
  readonly place: string;
};

/** A status names at most this many damaged partitions. */
export const damagedPartitionsMax = 16;

/** A board's published status. A simulated board reports only some of the optional fields. */
export type BoardStatus = {
  readonly member: string;
  readonly role: "opening" | "joining" | "follower" | "preCandidate" | "candidate" | "leader" | "stopped";
  readonly term: number;
  readonly leader: string | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  /** The term of the entry at `lastIndex`. */
  readonly lastTerm?: number;
  /** The voters in this board's configuration. */
  readonly voters: readonly string[];
  /** The learners in this board's configuration. */
  readonly learners: readonly string[];
  /** Boards that an operator has demoted or removed. Omitted if there are none. */
  readonly pinned?: readonly string[];
  /** The id of the cluster. Omitted until it is settled. */
  readonly founding?: string;
  /** The online boards whose data directories belong to another cluster. Omitted if there are none. */
  readonly strangers?: readonly string[];
  /** The boards that its `board.yaml` lists. It drops the payloads of all others. */
  readonly boards?: readonly string[];
  /** The boards that claim to have seen a later state of its data directory. It takes no part while there are any. */
  readonly doubtedBy?: readonly string[];
  /** A board of the cluster that has replaced its own. It takes no part, from format 11 on for good. */
  readonly replacedBy?: string;
  /** Present while it serves no client because an operator has removed it. */
  readonly isRemoved?: true;
  /** Where its log is damaged, while it waits for a majority before it erases the log. */
  readonly damage?: string;
  /** The records that new replicas have yet to copy from this board. Omitted if there are none. */
  readonly recordsToMove?: number;
  /** Partitions of which it is known to have lost records, as `orders/0`. Omitted if there are none. */
  readonly damagedPartitions?: readonly string[];
  /** Why a port last closed a client's connection, for a minute. `gateway/closing.ts` lists the causes. */
  readonly closed?: { readonly protocol: string; readonly cause: string };
  /** Where this board runs, and where a copy of it has run within the last minute. Omitted without a copy. */
  readonly copies?: readonly string[];
  /** The rest of its election timer. Only while no leader restarts that timer. */
  readonly timeoutInMs?: number;
  /** How full the board is. */
  readonly space?: Space;
  readonly replication?: ReplicationKind;
  /** When the certificate that it uses, or its authority's, expires. Omitted without keys. */
  readonly keysExpireAtMs?: number;
  /** What this process has sent to other boards. Only in the reply to a request. */
  readonly sent?: { readonly payloads: number; readonly bytes: number };
  /** The version of the board's software. */
  readonly version: string;
  /** Whether its network interface has a carrier; `null` if unknown. */
  readonly carrier: boolean | null;
};

/** The size of a board's state and its limits, in estimated bytes of heap. */
export type Space = {
  readonly stateBytes: number;
  /** The cluster's quota: the smallest `ownQuotaBytes` of the members, as far as this board has received them. */
  readonly quotaBytes: number;
  /** The quota from this board's configuration, or else from its memory. */
  readonly ownQuotaBytes: number;
};

/** `adrift/<cluster>/board/<id>/event`: one new record of the flight recorder. */
export type EventEnvelope = Origin & { readonly record: FlightRecord };

/** A record of a board's flight recorder. */
export type FlightRecord = {
  /** Increases with each record, over all boots. Numbers may be skipped at a boot. */
  readonly number: number;
  readonly boot: number;
  /** The time on the board's wall clock, in microseconds since 1970, and on its monotonic clock. */
  readonly wallUs: number;
  readonly monotonicUs: number;
  /** See `Happening` in `device/board/telemetry/happening.ts`. */
  readonly happening: Json;
};
