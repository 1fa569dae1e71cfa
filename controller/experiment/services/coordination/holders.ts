/** Which clients relied on a lock, and when. */

import { indexOfZxid } from "../../../../device/machine/tree/index.ts";
import type { LockEvent } from "../../../../sim/services/coordination/applications/application.ts";
import { seconds } from "../../../base/words.ts";

/** A period in which a client relied on a lock. */
export type HolderSpan = Pick<LockEvent, "lock" | "client" | "board"> & {
  /** The client's node in the tree, and the change that created it: the fencing token. */
  readonly path: string;
  readonly token: number;
  readonly fromUs: number;
  readonly toUs: number;
  /** What ended it; `null` if the run ended first. */
  readonly end: "doubts" | "sleeps" | "releases" | "loses" | "dies" | null;
};

/** A token as people read it: the entry of the log that created the holder's node. The order stays the same. */
export function shortToken(czxid: number): number {
  return indexOfZxid(czxid);
}

/** The periods, sorted by start time. */
export function holdersOf(events: readonly LockEvent[], endUs: number): readonly HolderSpan[] {
  const spans: HolderSpan[] = [];
  /** By client: the index of its open period in `spans`. */
  const open = new Map<string, number>();
  for (const { atUs, lock, client, board, change } of events) {
    switch (change.type) {
      case "holds": {
        open.set(client, spans.length);
        const { path, token } = change;
        spans.push({ lock, client, board, path, token, fromUs: atUs, toUs: endUs, end: null });
        break;
      }
      case "doubts":
      case "sleeps":
      case "releases":
      case "loses":
      case "dies": {
        const place = open.get(client) ?? -1;
        const span = spans[place];
        if (span !== undefined) spans[place] = { ...span, toUs: atUs, end: change.type };
        open.delete(client);
        break;
      }
      case "waits":
      case "wakes":
      case "refused":
        break;
      default:
        change satisfies never;
    }
  }
  return spans;
}

/** Describes the first moment at which two clients relied on the same lock; `null` if there is none. */
export function findTwoHolders(spans: readonly HolderSpan[]): string | null {
  const latest = new Map<string, HolderSpan>();
  for (const span of spans) {
    const before = latest.get(span.lock);
    if (before !== undefined && before.toUs > span.fromUs && before.client !== span.client) {
      const forUs = Math.min(before.toUs, span.toUs) - span.fromUs;
      return (
        `From ${seconds(span.fromUs)} on, both ${before.client} (token ${shortToken(before.token)}) and ${span.client} (token ${shortToken(span.token)}) ` +
        `relied on the lock "${span.lock}", for ${seconds(forUs)}.`
      );
    }
    if (before === undefined || span.toUs > before.toUs) latest.set(span.lock, span);
  }
  return null;
}
