/** Recognizes the situations in which a board reaches one of its limits, from what it sends and applies. */

import { refusalErrors } from "../../device/machine/refusal.ts";
import { entriesOf, type Message, type Raft, type RaftOptions } from "../../device/raft/index.ts";
import { sizeOf } from "../../device/raft/log.ts";
import type { Reply } from "../../device/transport/protocol.ts";
import type { Situation } from "./situations.ts";

/** A board names the limit only in the text of its refusal. */
const refusals: readonly (readonly [text: string, situation: Situation])[] = [
  ["the limit is", "a command is too large"],
  ["bytes are not committed yet", "uncommitted bytes reach their limit"],
  ["too many reads", "pending reads reach their limit"],
  ["overloaded", "a client has used up its share"],
];

/** Creates the watch of a world. Only campaigns count situations, so the world receives this as a setting. */
export type WatchLimits = (options: RaftOptions, situations: Set<Situation>) => LimitWatch;

/** The value for that setting. */
export const watchLimits: WatchLimits = (options, situations) => new LimitWatch(options, situations);

/** Observes the limits of all boards. */
export class LimitWatch {
  readonly #options: RaftOptions;
  readonly #situations: Set<Situation>;

  /** Adds the situations that it recognizes to `situations`. */
  constructor(options: RaftOptions, situations: Set<Situation>) {
    this.#options = options;
    this.#situations = situations;
  }

  /** Call with each reply to a client. */
  replied({ outcome }: Reply): void {
    if (outcome.kind === "refused" && outcome.error === refusalErrors.full)
      this.#situations.add("the state reaches its quota");
    if (outcome.kind !== "retry") return;
    for (const [text, situation] of refusals) if (outcome.error.includes(text)) this.#situations.add(situation);
  }

  /** Call with each message of consensus that a board sends. */
  sent(message: Message, raft: Raft): void {
    const carried = entriesOf(message);
    if (carried === null) return;
    const [{ to }, { prevIndex, entries }] = [message, carried];
    const { appendEntriesMax, appendBytesMax, inFlightBytesMax, promotionLagEntriesMax } = this.#options;
    const lastSent = prevIndex + entries.length;
    if (lastSent >= raft.lastIndex) return;
    if (entries.length < appendEntriesMax && bytesOf(raft, prevIndex, lastSent + 1) > appendBytesMax) {
      this.#situations.add("an append reaches its limit of bytes");
    }
    const follower = raft.followers().find(({ member }) => member === to);
    if (follower?.sending !== "replicate") return;
    if (bytesOf(raft, follower.matchIndex, lastSent) >= 2 * inFlightBytesMax) {
      this.#situations.add("bytes in flight reach their limit");
    }
    if (raft.configuration.learners.includes(to) && raft.lastIndex - follower.matchIndex > promotionLagEntriesMax) {
      this.#situations.add("a learner lags too far to become a voter");
    }
  }

  /** Call when a board applies entries. */
  applied(raft: Raft): void {
    if (raft.appliedIndex < Math.min(raft.commitIndex, raft.durableIndex)) {
      this.#situations.add("a backlog is applied in several steps");
    }
    if (raft.baseIndex > raft.snapshotIndex) this.#situations.add("the log in memory reaches its limit");
  }
}

/** The size of the entries after `after` and through `through`. */
function bytesOf(raft: Raft, after: number, through: number): number {
  let bytes = 0;
  for (let index = after + 1; index <= through; index += 1) bytes += sizeOf(raft.entryAt(index) ?? undefined);
  return bytes;
}
