/** Checks the boards' answers to clients: the same on every board, executed once, and never stale. */

import type { Applied, AppliedOutcome } from "../../device/machine/host.ts";
import { decodeCommand } from "../../device/machine/log-command.ts";
import type { SessionRequest } from "../../device/machine/sessions.ts";
import type { Entry, LogIndex } from "../../device/raft/index.ts";
import type { Reply } from "../../device/transport/protocol.ts";
import { forgetOldest } from "../kernel/forget-oldest.ts";
import type { BrokenInvariant } from "./violation.ts";

/** A command that a board applied, and its outcome. */
export type AppliedCommand = { readonly entry: Entry; readonly outcome: AppliedOutcome };

/**
 * A reply that carries the outcome of the board's latest command answers the request that this command came from. Other
 * replies have an outcome object of their own.
 */
export function checkReply({ client, request, outcome }: Reply, latest: AppliedCommand): BrokenInvariant | null {
  const { entry } = latest;
  const command =
    outcome === latest.outcome && entry.kind === "command" ? decodeCommand(entry.data, entry.index) : null;
  if (command === null || command.kind === "upkeep") return null;
  if (command.client === client && (command.kind === "register" || command.request === request)) return null;
  const detail = `request ${request} of ${client} got the answer to entry ${entry.index}, a request of ${command.client}`;
  return { invariant: "a client gets the answer to its own request", detail };
}

/** The answers of all boards of one world. */
export class AnswerChecks {
  /** The outcome of the entry at each index, on the first board that applied it. */
  readonly #outcomes = new Map<LogIndex, string>();
  /** By session: the index at which each request took effect. */
  readonly #executed = new Map<number, Map<number, LogIndex>>();
  /** By session: the first request for which the client still waits. */
  readonly #firstPending = new Map<number, number>();
  /** By board and request: the cluster's commit index when the read arrived. */
  readonly #reads = new Map<string, LogIndex>();

  /** A request of a session takes effect once (§6.3), and every board gives the same answer to it. */
  applied(entry: Entry, applied: Applied): BrokenInvariant | null {
    const { index } = entry;
    const text = summaryOf(applied);
    const other = this.#outcomes.get(index);
    if (other !== undefined && other !== text) {
      const [here, there] = firstDifference(text, other);
      const detail = `the result of entry ${index} has "${here}" here, but "${there}" on another board`;
      return { invariant: "the same log gives the same answers", detail, entries: [index] };
    }
    if (other === undefined) {
      this.#outcomes.set(index, text);
      const command = entry.kind === "command" ? decodeCommand(entry.data, entry.index) : null;
      if (command?.kind === "command" && this.#isRefusedWrongly(command, applied)) {
        const detail = `it refused request ${command.request} of a client, in entry ${index}`;
        return { invariant: "a request for which its client waits is executed", detail, entries: [index] };
      }
    }
    return applied.kind === "executed" ? this.#checkExecutedOnce(index, applied.session, applied.request) : null;
  }

  /** Records a read of the latest state: its answer may not be older than what is committed now. */
  readArrived(board: string, request: string, committedIndex: LogIndex): void {
    const key = `${board} ${request}`;
    if (!this.#reads.has(key)) this.#reads.set(key, committedIndex);
    forgetOldest(this.#reads, readsKept);
  }

  /** Checks an answer against the entries that the board has applied (§6.4). */
  answered(board: string, request: string, appliedIndex: LogIndex): BrokenInvariant | null {
    const key = `${board} ${request}`;
    const committedIndex = this.#reads.get(key);
    if (committedIndex === undefined) return null;
    this.#reads.delete(key);
    if (appliedIndex >= committedIndex) return null;
    const detail = `it answered a read without entry ${committedIndex}, which was committed before the read arrived`;
    return { invariant: "a read sees what was committed before it", detail, entries: [committedIndex] };
  }

  /** Removes a refused read. A repeated request is a new read. */
  forget(board: string, request: string): void {
    this.#reads.delete(`${board} ${request}`);
  }

  /** Removes the reads of a board that restarted: it will not answer them. */
  rebooted(board: string): void {
    for (const key of this.#reads.keys()) if (key.startsWith(`${board} `)) this.#reads.delete(key);
  }

  /** Removes outcomes of entries before `index`. */
  trimTo(index: LogIndex): void {
    for (const old of this.#outcomes.keys()) {
      if (old >= index) break;
      this.#outcomes.delete(old);
    }
  }

  /** A request is stale only if a command of its session has shown that the client no longer waits for it. */
  #isRefusedWrongly({ session, request, firstPending }: SessionRequest, applied: Applied): boolean {
    const known = Math.max(firstPending, this.#firstPending.get(session) ?? 0);
    // The least recently active session comes first, so that it is forgotten first.
    this.#firstPending.delete(session);
    this.#firstPending.set(session, known);
    forgetOldest(this.#firstPending, sessionsKept);
    return applied.kind === "stale" && request >= known;
  }

  #checkExecutedOnce(index: LogIndex, session: number, request: number): BrokenInvariant | null {
    let requests = this.#executed.get(session);
    if (requests === undefined) {
      requests = new Map();
      this.#executed.set(session, requests);
      forgetOldest(this.#executed, sessionsKept);
    }
    const first = requests.get(request);
    if (first !== undefined && first !== index) {
      const detail = `one request of a client took effect in entry ${first}, and again in entry ${index}`;
      return { invariant: "exactly once", detail, entries: [first, index] };
    }
    requests.set(request, index);
    forgetOldest(requests, requestsKept);
    return null;
  }
}

const readsKept = 10_000;
const sessionsKept = 4_096;
const requestsKept = 64;

function summaryOf({ kind, outcome }: Applied): string {
  const value = outcome.kind === "ok" ? outcome.value : null;
  return `${kind} ${outcome.kind} ${typeof value === "object" ? JSON.stringify(value) : value}`;
}

/** The first words in which two summaries differ, or else the whole summaries. */
function firstDifference(one: string, other: string): readonly [string, string] {
  const wordsOf = (summary: string): readonly string[] => summary.split(/["{}[\],: ]+/);
  const [ones, others] = [wordsOf(one), wordsOf(other)];
  const at = ones.findIndex((word, place) => word !== others[place]);
  return [ones[at] ?? one, others[at] ?? other];
}
