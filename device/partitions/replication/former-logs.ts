/** The logs on a board's disk that are no longer its replicas. */

import { type Board, isStaying, type TopicsView } from "../../machine/topics/index.ts";
import { logOf } from "../log/names.ts";
import type { PartitionsHost } from "../partitions.ts";
import { parseName } from "./replica.ts";
import type { ReplicationRules } from "./rules.ts";

/** Deletes those that are known to be redundant, and sets the others aside. */
export class FormerLogs {
  readonly #host: PartitionsHost;
  readonly #rules: ReplicationRules;
  readonly #onGone: () => void;
  /** The logs of `dropped` since the last `clear`. */
  readonly #redundant = new Set<string>();
  /** From the decision about a log until its files are gone. A step that fails is repeated by the next `clear`. */
  readonly #leaving = new Map<string, "toSetAside" | "settingAside" | "toDelete">();

  constructor(host: PartitionsHost, rules: ReplicationRules, onGone: () => void) {
    this.#host = host;
    this.#rules = rules;
    this.#onGone = onGone;
  }

  /** Whether a log's files are on their way out. It cannot become a replica meanwhile. */
  isLeaving(name: string): boolean {
    return this.#leaving.has(name);
  }

  /** Notes that a reassignment has dropped a replica while this board was registered. */
  dropped(name: string): void {
    this.#redundant.add(name);
  }

  /** Takes the next step for each log that is no replica. A draining board keeps the records of all topics that exist. */
  clear(view: TopicsView, board: Board, isReplica: (name: string) => boolean): void {
    for (const { name, sizeBytes } of this.#host.logs.all.values()) {
      if (isReplica(name) || this.#leaving.has(name)) continue;
      const hasRecords = sizeBytes > 0 && view.topic(parseName(name)?.[0] ?? -1) !== undefined;
      if (hasRecords && !isStaying(board)) continue;
      const mayDelete = !hasRecords || this.#rules.mayDeleteFormerReplica(this.#redundant.has(name));
      this.#leaving.set(name, mayDelete ? "toDelete" : "toSetAside");
    }
    this.#redundant.clear();
    for (const [name, step] of this.#leaving) {
      if (step === "toDelete") this.#delete(name);
      else if (step === "toSetAside") this.#setAside(name);
    }
  }

  #setAside(name: string): void {
    this.#leaving.set(name, "settingAside");
    this.#host.setAside(
      (file) => logOf(file) === name,
      ({ ok }) => this.#leaving.set(name, ok ? "toDelete" : "toSetAside"),
    );
  }

  #delete(name: string): void {
    this.#host.logs.remove(name, ({ ok }) => {
      if (ok && this.#leaving.delete(name)) this.#onGone();
    });
  }
}
