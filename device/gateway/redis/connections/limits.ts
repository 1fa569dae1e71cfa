/** The bounds on what clients can make a board hold for them. */

import { requestBytesMax } from "../resp/index.ts";

const mebibyte = 1_024 * 1_024;

/** What each stored argument, key, channel or received chunk counts beside its length. */
export const overheadBytes = 48;

/** What each item of an unsent array counts: its place, and a short key that the cache has deleted since. */
export const listedBytes = 32;

/** What each watched key counts beside its name: it is an entry of four collections, one of which is its own. */
export const watchBytes = 7 * overheadBytes;

/** The limits of one connection, unless stated otherwise. */
export const limits = {
  /** The requests that are handled before the next connection has its turn. */
  shareRequests: 128,
  /** Further requests wait while so many replies are held, or so many bytes are unsent. */
  heldReplies: 1_024,
  unsentBytes: 65_536,
  /** Also while so many bytes of its messages wait for the log. */
  publishedBytes: mebibyte,
  /** Reading stops at so many unhandled bytes. */
  unreadBytes: 65_536,
  /** The same, while the client does not read: some libraries send a whole pipeline before they read its first reply. */
  pipelineBytes: 16 * mebibyte,
  /** A request such as `CONFIG GET` or `CLIENT SETNAME`, which is handled in one step. */
  serverRequestBytes: 16_384,
  transactionBytes: requestBytesMax,
  watchedBytes: mebibyte,
  subscriptions: 10_000,
  channelBytes: 1_024,
  /** The patterns of all connections, since each `PUBLISH` tries them all. */
  patternBytes: 65_536,
  /** A subscriber with more unsent messages is closed. */
  messageBytes: 8 * mebibyte,
  /** The requests, transactions, watches, subscriptions and unsent arrays of all connections. Above this, the largest is closed. */
  totalBytes: 64 * mebibyte,
  /** The replies to all clients that have read nothing for `stalledUs`. Above this, the largest is closed. */
  stalledBytes: 64 * mebibyte,
  stalledUs: 2_000_000,
  /** The steps of `Glob.filter` for `PUBSUB CHANNELS`, which cannot pause. */
  searchSteps: 20,
} as const;

/** What a list of binary strings counts. */
export function sizeOf(texts: readonly string[]): number {
  let bytes = 0;
  for (const text of texts) bytes += overheadBytes + text.length;
  return bytes;
}
