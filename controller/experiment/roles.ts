/** Follows which boards have the roles of a service, such as `holder`, in the events of a run. */

import type { BenchAction } from "../base/bench-action.ts";
import type { AnyEvent } from "./services/findings.ts";
import type { FaultTarget, Service } from "./services/service.ts";

/** The roles of one run. */
export class Roles {
  /** A real bench knows this only once its clients have connected. */
  areClientsBesideBoards: boolean;
  readonly #targets: ReadonlyMap<string, FaultTarget>;
  readonly #eventKinds: readonly string[];
  /** By role: the sighting with the highest rank so far. Its board is `null` from when the role ended with a process. */
  readonly #latest = new Map<string, { readonly board: string | null; readonly rank: number }>();

  /** @param service That of the workload, if it has one. */
  constructor(service: Pick<Service, "targets" | "eventKinds"> | undefined, areClientsBesideBoards: boolean) {
    this.#targets = new Map(Object.entries(service?.targets ?? {}));
    this.#eventKinds = service?.eventKinds ?? [];
    this.areClientsBesideBoards = areClientsBesideBoards;
  }

  /** Takes any event of the run. */
  add(event: AnyEvent): void {
    if (!this.#eventKinds.includes(event.kind)) return;
    for (const [name, target] of this.#targets) {
      const seen = target.sighting(event);
      const { board, rank } = this.#latest.get(name) ?? { rank: 0 };
      if (seen !== null && (board === null ? seen.rank > rank : seen.rank >= rank)) this.#latest.set(name, seen);
    }
  }

  /** Takes each action on the bench. */
  note(action: BenchAction): void {
    if (action.kind !== "kill" && action.kind !== "powerOff") return;
    for (const [name, { board, rank }] of this.#latest) {
      if (board === action.board && this.#targets.get(name)?.endsWithProcess)
        this.#latest.set(name, { board: null, rank });
    }
  }

  has(role: string): boolean {
    return this.#targets.has(role);
  }

  /** Whether the role is that of a client beside a board, and the run has no such clients. */
  lacksClient(role: string): boolean {
    return this.#targets.get(role)?.isOfClient === true && !this.areClientsBesideBoards;
  }

  boardOf(role: string): string | null {
    return this.#latest.get(role)?.board ?? null;
  }
}
