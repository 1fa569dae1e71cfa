/**
 * The core for both kinds of host. One keeps its state itself and adds it to the `parts` of the effects, as a board does. The
 * other passes its whole state to `compact`, and receives the leader's in `restore`. All members must be of one kind.
 * Pull replication needs the first kind of host.
 */

import * as core from "../index.ts";
import { ChunkReceiver, refusalsIn, withOffsets } from "./chunk-receiver.ts";
import { ChunkSender } from "./chunk-sender.ts";
import { completeConfiguration, completeEntry } from "./configuration.ts";
import { defaultRaftOptions, type RaftOptions } from "./options.ts";
import type {
  Configuration,
  Effects,
  Entry,
  Message,
  Snapshot,
  SnapshotPart,
  Unchecked,
  WholeSnapshot,
} from "./types.ts";

/** Settings and recovered state with which a core starts. */
export type RaftSettings = Omit<core.RaftSettings, "initial" | "log" | "options" | "rules"> & {
  /** The configuration with which the cluster was created. It never changes and is the same on every board. */
  readonly initial: Configuration;
  /** The recovered snapshot, and entries in order without a gap. They may include entries that the snapshot covers. */
  readonly log: { readonly snapshot: Snapshot | null; readonly entries: readonly Entry[] };
  readonly options: RaftOptions;
  /** Default: the correct rules. */
  readonly rules?: core.Rules;
};

/** Hides the type of the core's effects, since `Raft` returns one more kind of event. */
class Core extends core.Raft {
  override drain(): Unchecked {
    return super.drain();
  }
}

/** One member's consensus core. */
export class Raft extends Core {
  readonly #sender: ChunkSender;
  readonly #receiver: ChunkReceiver;
  /** Whether a chunk has arrived since the start. All replies to snapshots are then replies to chunks. */
  #receivesChunks = false;
  readonly #heartbeatUs: core.DurationUs;
  readonly #pulls: boolean;
  /** The time last set. */
  #now: core.TimeUs;

  /** Throws a `RangeError` that names the setting if an option is invalid. */
  constructor(settings: RaftSettings) {
    const options = { ...defaultRaftOptions, ...settings.options };
    const recovered = settings.log.snapshot;
    const snapshot = recovered && { ...recovered, configuration: completeConfiguration(recovered.configuration) };
    super({
      ...settings,
      initial: completeConfiguration(settings.initial),
      log: { snapshot, entries: settings.log.entries.map(completeEntry) },
      options,
      rules: settings.rules ?? core.rules,
    });
    this.#heartbeatUs = options.heartbeatUs;
    this.#pulls = options.replication === "pull";
    this.#now = settings.now;
    this.#sender = new ChunkSender(this, options.snapshotChunkBytes);
    this.#receiver = new ChunkReceiver(this, options.snapshotBytesMax);
    if (typeof snapshot?.data === "string") this.#sender.latest = { ...snapshot, data: snapshot.data };
  }

  /** Sets the current time. Call it, or `tick`, before every other input. */
  override setTime(now: core.TimeUs): void {
    super.setTime(now);
    this.#now = now;
  }

  /** When `tick` must next be called if there is no other input before. Finite, also while the core only waits for a save. */
  override nextDeadline(): core.TimeUs {
    const deadline = super.nextDeadline();
    return Number.isFinite(deadline) ? deadline : this.#now + this.#heartbeatUs;
  }

  /** Handles a received message. It may be late, repeated or out of order, but its sender must be genuine. */
  override step(message: Message): void {
    if (message.to !== this.id) return;
    if (message.type === "append") super.step({ ...message, entries: message.entries.map(completeEntry) });
    else if (message.type === "snapshot") this.#stepSnapshot(message);
    else if (message.type !== "snapshotReply") super.step(message);
    else if (message.offset !== undefined) super.step(this.#sender.onReply(message));
    else super.step({ ...message, part: message.part, heldParts: message.heldParts });
  }

  /** Takes a whole snapshot as of `index`, which is applied, and compacts the log. Keeps `trailing` entries below it. */
  override compact(index: core.LogIndex, data: string, trailing: number): WholeSnapshot;
  /**
   * Records that the host takes a snapshot of its machines as of `index`, and compacts the log. Keeps up to `trailing`
   * entries below it for slow followers, as far as they are not larger than the state.
   */
  override compact(index: core.LogIndex, trailing: number, stateBytes: number): core.Snapshot;
  override compact(index: core.LogIndex, second: string | number, third: number): core.Snapshot {
    if (typeof second === "number") {
      this.#sender.latest = null;
      return super.compact(index, second, third);
    }
    if (this.#pulls) {
      throw new RangeError(
        "Whole snapshots need push replication. With pull, call compact(index, trailing, stateBytes).",
      );
    }
    const trailing = Math.max(third, index - this.#sender.neededAfter);
    this.#sender.latest = { ...super.compact(index, trailing, Number.MAX_SAFE_INTEGER), data: second };
    return this.#sender.latest;
  }

  /** Returns the effects since the last call; `null` if there are none. */
  override drain(): Effects | null {
    const effects: core.Effects | null = super.drain();
    const { latest } = this.#sender;
    // The types of `Effects` promise `data` also to hosts of parts, which never read it.
    const unchanged: Unchecked = effects;
    if (latest === null && !this.#receivesChunks) return unchanged;
    const sent = this.#sender.takeEnded();
    if (effects === null) return sent.length === 0 ? null : { ...noEffects, events: sent };
    const { save, send, held, parts, events } = effects;
    const received = save?.snapshot ? { ...save.snapshot, data: save.parts.at(-1)?.data ?? "" } : null;
    return {
      ...effects,
      save: save && { ...save, snapshot: received },
      send: [...withOffsets(send), ...this.#sender.chunksFor(parts)],
      held: withOffsets(held),
      parts: [],
      restore: received,
      events: [...events.filter(({ type }) => type !== "snapshotSent"), ...sent, ...refusalsIn([...send, ...held])],
    };
  }

  #stepSnapshot(message: SnapshotPart): void {
    const { part, isLast, offset, size } = message;
    const complete = { ...message, configuration: completeConfiguration(message.configuration) };
    if (offset === undefined) {
      super.step({ ...complete, part, isLast });
      return;
    }
    this.#receivesChunks = true;
    const before = this.snapshotIndex;
    const joined = this.#receiver.onChunk({ ...complete, offset, size });
    super.step(joined);
    const { snapshotIndex: index, snapshotTerm: term, configuration, data } = joined;
    if (this.snapshotIndex !== before) this.#sender.latest = { index, term, configuration, data };
  }
}

const noEffects = { save: null, send: [], parts: [], held: [], heldUntil: 0, restore: null, apply: [], reads: [] };
