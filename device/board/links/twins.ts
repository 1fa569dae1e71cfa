/**
 * Detects another process that runs under this board's name, usually from a cloned SD card, and decides which of the two stops.
 * Otherwise one member could vote twice in a term. Each process puts a random number, its `life`, into its statuses. On a status
 * with its own name and another life, it answers with a notice that names that life and states its own seniority.
 *
 * A process stops only after the other has answered it, so a status that a broker retains from a dead process stops nothing. Both
 * compare the same values, so they agree on which one stays: the one whose cluster is not replaced, then the one with a
 * leader, then the one that more boards count as a member, then the older one. See decision 0048.
 *
 * For example, pi-2 has followed a leader for an hour when a clone of its card boots. The clone sees pi-2's status and, having no
 * leader, holds off from the other boards for 250 ms. The two exchange notices, and the clone stops as the junior. The original
 * keeps running, and reports the places of both processes in its status for a minute.
 */

import { randomInt } from "node:crypto";
import { networkInterfaces } from "node:os";
import { type ClusterIdentity, lineageFormat } from "../../cluster-identity.ts";
import { directoryRules } from "../../replica/data-directory/rules.ts";
import type { BoardStatus, StatusEnvelope, TwinNotice } from "../../transport/envelope.ts";

/** Settings of `Twins`. */
export type TwinsSettings = {
  /** Milliseconds on the board's own monotonic clock. */
  readonly nowMs: () => number;
  readonly status: () => BoardStatus;
  readonly founding: () => ClusterIdentity | null;
  /** The statuses of the other boards that are online. */
  readonly others: () => readonly BoardStatus[];
  readonly publishStatus: () => void;
  /** Another process runs at that place. If this one `mustStop`, the other one stays. */
  readonly onTwin: (place: string, mustStop: boolean) => void;
};

/** How long a new process waits for the answer of one that a broker shows as online. */
const answerMs = 250;
/** A running process repeats its status within this time. */
const nextStatusMs = 2_000;
/** A supervisor restarts the stopped copy much more often than this. */
const reportMs = 60_000;
/** More than any age in milliseconds. */
const seniorityOfSupporter = 2 ** 42;
/** More than that of all supporters. */
const seniorityOfFollower = 2 ** 48;

/** One process's view of others with its name. */
export class Twins {
  /** Identifies this process in its statuses. */
  readonly life = randomInt(2 ** 47);
  /** The answer to the latest other process. Its seniority stays as it was at first, so that both compare the same numbers. */
  notice: TwinNotice | null = null;
  readonly #settings: TwinsSettings;
  readonly #startedMs: number;
  /** `null` until the first sign of another process; infinite once this one must stop. */
  #waitsUntilMs: number | null = null;
  /** The latest process that has answered this one. */
  #proven: { readonly life: number; readonly place: string; readonly atMs: number } | null = null;

  constructor(settings: TwinsSettings) {
    this.#settings = settings;
    this.#startedMs = settings.nowMs();
  }

  /** Whether this process may exchange messages with other boards. */
  get takesPart(): boolean {
    return this.#waitsUntilMs === null || this.#settings.nowMs() >= this.#waitsUntilMs;
  }

  /** See `BoardStatus.copies`. */
  get copies(): readonly string[] | null {
    if (this.notice === null || this.#proven === null) return null;
    return this.#settings.nowMs() - this.#proven.atMs < reportMs ? [this.notice.place, this.#proven.place] : null;
  }

  /** Call with each status under this board's name. */
  note(envelope: StatusEnvelope, isRetained: boolean): void {
    const { life, online, twin } = envelope;
    if (life === undefined || life === this.life || !online) return;
    const { publishStatus, onTwin } = this.#settings;
    const status = this.#settings.status();
    const nowMs = this.#settings.nowMs();
    if (status.leader === null) this.#waitsUntilMs ??= nowMs + answerMs;
    if (status.role === "opening" && status.damage === undefined) {
      // The claim depends on the data directory, so this process answers a later status.
      if (twin?.life === this.life) this.#waitsUntilMs = nowMs + nextStatusMs;
      return;
    }
    if (isRetained || life === this.#proven?.life) return;
    if (this.notice?.life !== life) {
      const seniority = Math.floor(nowMs - this.#startedMs) + claimOf(status, this.#settings.others());
      this.notice = { life, seniority, place: placeOfProcess() };
      publishStatus();
    }
    if (twin?.life !== this.life) return;
    this.#proven = { life, place: twin.place, atMs: nowMs };
    const bySuccession = compareClusters(this.#settings.founding(), envelope);
    const mustStop = (bySuccession || this.notice.seniority - twin.seniority || this.life - life) < 0;
    if (mustStop) this.#waitsUntilMs = Number.POSITIVE_INFINITY;
    else publishStatus();
    onTwin(twin.place, mustStop);
  }
}

/** 1 if the own cluster has replaced the other process's, -1 for the reverse, and otherwise 0. */
function compareClusters(own: ClusterIdentity | null, { stamp, formatMax = 0 }: StatusEnvelope): number {
  // Both processes must come to the same result. Only boards of format 8, such as 0.7.0, let a restored disk win by its identity alone.
  if (stamp === undefined || formatMax !== lineageFormat) return 0;
  if (own !== null && directoryRules.replaces(own, stamp.founding)) return 1;
  return stamp.founding !== null && directoryRules.replaces(stamp.founding, own) ? -1 : 0;
}

/** A data directory that the other boards count as their member beats an older process with any other directory. */
function claimOf(
  { member, leader, founding, doubtedBy, damage, replacedBy }: BoardStatus,
  others: readonly BoardStatus[],
): number {
  if (doubtedBy !== undefined || damage !== undefined || replacedBy !== undefined) return 0;
  const supporters = others.filter(
    (other) => other.founding === founding && [...other.voters, ...other.learners].includes(member),
  );
  return (1 + supporters.length) * seniorityOfSupporter + (leader === null ? 0 : seniorityOfFollower);
}

/** Copies of an SD card share their host name and often their address, but not their hardware. */
function placeOfProcess(): string {
  const found = addresses().find(({ internal, family }) => !internal && family === "IPv4");
  return `process ${process.pid}${found === undefined ? "" : ` on ${found.address} (${found.mac})`}`;
}

function addresses() {
  try {
    return Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  } catch {
    // A sandbox may forbid the question.
    return [];
  }
}
