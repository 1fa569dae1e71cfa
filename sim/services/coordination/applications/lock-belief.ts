/** What one client believes about its lock, and when. */

import type { SessionState } from "../../../../device/client/coordination/session.ts";
import type { Fence } from "../../../../device/client/key-value-call.ts";

/** A change of what a client believes about the lock, or of what it does with it. */
export type LockChange =
  /** It starts to watch the preceding node, or that node is gone. Only then does it check the lock again. */
  | { readonly type: "waits" | "wakes"; readonly path: string }
  /** It has the lock with this node, whose `czxid` is the fencing token. Repeated after a doubt or a pause. */
  | { readonly type: "holds"; readonly path: string; readonly token: number }
  /** It stops relying on the lock, since the cluster no longer confirms its session. */
  | { readonly type: "doubts" }
  /** Its process is paused, so that it cannot notice anything. */
  | { readonly type: "sleeps" }
  /** The boards refused a write, because its lock no longer exists. */
  | { readonly type: "refused" }
  /** It gives the lock up, notices that it is lost, or dies with its machine. */
  | { readonly type: "releases" | "loses" | "dies" };

/** Follows one client from lock to lock, and emits each change. */
export class LockBelief {
  readonly #emit: (change: LockChange) => void;
  #fence: Fence | null = null;
  /** Whether it relies on the lock now. */
  #isSure = false;

  constructor(emit: (change: LockChange) => void) {
    this.#emit = emit;
  }

  /** The lock that the client believes it holds; `null` if none. */
  get fence(): Fence | null {
    return this.#fence;
  }

  acquired(fence: Fence): void {
    this.#fence = fence;
    this.#rely(fence);
  }

  /** Called when the client has checked its session. */
  judged(state: SessionState): void {
    if (this.#fence === null) return;
    if (state === "expired") this.ended("loses");
    else if (state === "jeopardy" && this.#isSure) this.#stopRelying("doubts");
    else if (state === "safe" && !this.#isSure) this.#rely(this.#fence);
  }

  paused(): void {
    if (this.#isSure) this.#stopRelying("sleeps");
  }

  /** Clients without a lock can die, too. */
  died(): void {
    this.#fence = null;
    this.#stopRelying("dies");
  }

  ended(type: "releases" | "loses"): void {
    if (this.#fence === null) return;
    this.#fence = null;
    this.#stopRelying(type);
  }

  #rely({ path, czxid }: Fence): void {
    this.#isSure = true;
    this.#emit({ type: "holds", path, token: czxid });
  }

  #stopRelying(type: "doubts" | "sleeps" | "releases" | "loses" | "dies"): void {
    this.#isSure = false;
    this.#emit({ type });
  }
}
