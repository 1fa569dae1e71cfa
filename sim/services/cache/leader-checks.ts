/** Checks what one leader of the cache replies, and when, against the log. */

import type { Execution } from "../../../device/gateway/redis/observer.ts";
import { isError } from "../../../device/gateway/redis/resp/index.ts";
import type { CacheSettings } from "../../../device/gateway/redis/settings.ts";
import type { Item } from "../../../device/machine/cache/index.ts";
import type { LogChecks } from "./log-checks.ts";

type Wrong = (invariant: string, detail: string) => void;

/** What was true when a command was executed. */
type Executed = {
  /** Whether the log still had the leader's node. */
  readonly isLeader: boolean;
  /** The last batch with a change that the reply shows, as far as the checks can determine. */
  readonly batch: number;
  /** The item in the log, if the reply says that its key is gone. A repeated `SET` may store its value again, as another write. */
  readonly gone: Item | undefined;
};

/** The checks of one token. */
export class LeaderChecks {
  readonly token: number;
  /** The keys for which a request to the origin is running. */
  readonly #requested = new Set<string>();
  /** For each key of database 0: the number of the origin's last result that a `DEL` or `SET` has outdated. */
  readonly #outdated = new Map<string, number>();
  readonly #settings: CacheSettings;
  readonly #log: LogChecks;
  readonly #wrong: Wrong;
  readonly #executed = new WeakMap<Execution, Executed>();
  /** The batch of the last `SET` or `INCR` of each key of database 0. */
  readonly #writes = new Map<string, number>();
  /** The changes with a reply, by their batch, and their sum. Without the batches that the log had at the last reply. */
  readonly #acknowledged = new Map<number, number>();
  #atRisk = 0;

  constructor(token: number, settings: CacheSettings, log: LogChecks, wrong: Wrong) {
    this.token = token;
    this.#settings = settings;
    this.#log = log;
    this.#wrong = wrong;
  }

  /** @param originRequests How many requests the origin has received. It appends that number to each result. */
  executed(execution: Execution, originRequests: number): void {
    const { database, requests, reply, batch, ownChanges } = execution;
    const [name, key = ""] = database === 0 && requests.length === 1 ? (requests[0] ?? []) : [];
    if (ownChanges > 0 && (name === "SET" || name === "INCR")) this.#writes.set(key, batch);
    if ((name === "DEL" || name === "SET") && !isError(reply)) this.#outdated.set(key, originRequests);
    const stored = name === "FETCH" && ownChanges > 0 ? Number(String(reply).split(" ")[1]) : Number.NaN;
    if (stored <= (this.#outdated.get(key) ?? 0)) {
      this.#wrong(
        "FETCH keeps no result from before a write",
        `it stored a value for the key "${key}" that it had fetched before that key was last written`,
      );
    }
    this.#executed.set(execution, {
      isLeader: this.#log.leader?.token === this.token,
      batch: Math.max(batch, name === "GET" ? (this.#writes.get(key) ?? 0) : 0),
      gone: name === "GET" && reply === null ? this.#log.item(0, key) : undefined,
    });
  }

  released(execution: Execution): void {
    if (this.#settings.mode === "majority") this.#checkCommitted(execution);
    else this.#checkLag(execution);
  }

  originRequested(key: string, phase: "started" | "ended"): void {
    const wasRunning = this.#requested.delete(key);
    if (phase === "ended") return;
    if (wasRunning) this.#wrong("the work for a key does not run twice at once", key);
    this.#requested.add(key);
  }

  #checkCommitted(execution: Execution): void {
    const { isLeader = false, batch = 0, gone } = this.#executed.get(execution) ?? {};
    const [name, key = ""] = execution.requests[0] ?? [];
    const reply = `it answered the command ${name} ${key}`;
    if (batch > this.#log.batchOf(this.token)) {
      this.#wrong("no reply precedes the commit of its change", `${reply} from a change that the log did not have yet`);
    } else if (!isLeader) {
      this.#wrong("a deposed leader gives no reply", `${reply} although it no longer led the cache`);
    } else if (typeof gone?.expiresAtMs === "number" && gone.write === this.#log.item(0, key)?.write) {
      this.#wrong("an expired key stays gone", `${reply} as if the key had expired, but the log still has it`);
    }
  }

  /** If the leader were lost now, these changes would be. */
  #checkLag({ batch, ownChanges }: Execution): void {
    const { lagMax } = this.#settings;
    if (lagMax === "none" || ownChanges === 0) return;
    this.#acknowledged.set(batch, (this.#acknowledged.get(batch) ?? 0) + ownChanges);
    this.#atRisk += ownChanges;
    for (const [each, changes] of this.#acknowledged) {
      if (each > this.#log.batchOf(this.token)) continue;
      this.#acknowledged.delete(each);
      this.#atRisk -= changes;
    }
    if (this.#atRisk <= lagMax) return;
    const detail = `${this.#atRisk} acknowledged changes are not in the log, and the limit is ${lagMax}`;
    this.#wrong("a leader loses at most lagMax changes", detail);
  }
}
