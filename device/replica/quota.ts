/**
 * The quota: a leader does not log commands that would make the state larger than the smallest board can hold.
 *
 * It logs a refusal in their place. A reply alone would not be final, because another copy of the request may have been
 * executed, or may reach a leader when there is room again. In the log, the session table decides which copy counts (§6.3).
 */

import type { MachineHost } from "../machine/host.ts";
import type { SessionCommand } from "../machine/log-command.ts";
import { refusalOf } from "../machine/refusal.ts";
import { type LogIndex, membersOf, type Raft, type Term } from "../raft/index.ts";
import { boardOf } from "../transport/message-codec.ts";
import type { BoardId } from "./identity.ts";
import type { ReplicaOptions } from "./options.ts";

/** What to log for a request, and how much that may add to the state. */
export type Admitted = { readonly entry: SessionCommand; readonly growthBytes: number };

/** The answers that a session may always keep, unless the limit for all sessions together is lower. */
const sessionAnswerBytesFree = 16 * 1_024;

/** JSON text takes at most about this many times its length in the heap, as a list of empty objects does. */
const growthPerByteMax = 24;

/** Decides which commands a leader logs. */
export class Quota {
  readonly #raft: Raft;
  readonly #machines: MachineHost;
  readonly #options: Pick<ReplicaOptions, "quotaBytes" | "answerBytesMax">;
  readonly #reported: ReadonlyMap<BoardId, number>;
  /** The term in which this board last admitted a command. The following fields are reset when it changes. */
  #term: Term = 0;
  /** The end of the log before the first command of that term. */
  #inheritedIndex: LogIndex = 0;
  /** The possible growth by entries that are not applied yet, by index, and its sum. */
  readonly #reserved = new Map<LogIndex, number>();
  #reservedBytes = 0;

  /** `reported`: the quotas of other boards, as far as they are known. */
  constructor(raft: Raft, machines: MachineHost, options: ReplicaOptions, reported: ReadonlyMap<BoardId, number>) {
    this.#raft = raft;
    this.#machines = machines;
    this.#options = options;
    this.#reported = reported;
  }

  /** The smallest quota of this board and the other members. */
  get bytes(): number {
    let bytes = this.#options.quotaBytes;
    for (const member of membersOf(this.#raft.configuration)) {
      bytes = Math.min(bytes, this.#reported.get(boardOf(member)) ?? bytes);
    }
    return bytes;
  }

  /**
   * Returns the entry for a valid command. `null`: that depends on entries which are not applied yet, so the client must
   * retry.
   */
  admit(entry: SessionCommand): Admitted | null {
    const raft = this.#raft;
    if (raft.role !== "leader") return { entry, growthBytes: 0 };
    this.#startOverInNewTerm();
    if (this.#keepsTooManyAnswers(entry)) return { entry: refusalOf(entry, "answers"), growthBytes: 0 };
    const roomBytes = Math.max(0, this.bytes - this.#machines.sizeBytes());
    const fitted = this.#machines.fit(entry.machine, entry.command, roomBytes);
    const growthBytes = fitted?.growthBytes ?? 0;
    if (growthBytes > 0 && growthBytes + this.#reservedBytes > roomBytes) return null;
    if (fitted?.command === entry.command) return { entry, growthBytes };
    // An earlier leader may have confirmed a deletion that makes room.
    if (raft.appliedIndex < this.#inheritedIndex) return null;
    return { entry: fitted === null ? refusalOf(entry, "full") : { ...entry, command: fitted.command }, growthBytes };
  }

  /** Call when an admitted entry is in the log. Its growth counts until it is applied. */
  reserve(index: LogIndex, growthBytes: number): void {
    if (growthBytes === 0) return;
    this.#reserved.set(index, growthBytes);
    this.#reservedBytes += growthBytes;
  }

  /** Call after an entry was applied. */
  applied(index: LogIndex): void {
    this.#reservedBytes -= this.#reserved.get(index) ?? 0;
    this.#reserved.delete(index);
  }

  #keepsTooManyAnswers({ session, firstPending }: SessionCommand): boolean {
    const { answers } = this.#machines;
    const { answerBytesMax } = this.#options;
    if (answers.totalBytes() <= answerBytesMax) return false;
    return answers.bytesFrom(session, firstPending) > Math.min(sessionAnswerBytesFree, answerBytesMax);
  }

  /** Reserves room for the entries of earlier leaders by their length, since decoding all of them could take long. */
  #startOverInNewTerm(): void {
    const raft = this.#raft;
    if (raft.term === this.#term) return;
    this.#term = raft.term;
    this.#inheritedIndex = raft.lastIndex;
    this.#reserved.clear();
    this.#reservedBytes = 0;
    for (let index = raft.appliedIndex + 1; index <= raft.lastIndex; index += 1) {
      const entry = raft.entryAt(index);
      if (entry?.kind === "command") this.reserve(index, entry.data.length * growthPerByteMax);
    }
  }
}
