/**
 * A session in the tree. Its ephemeral nodes, and so its locks, exist until it is closed or expires.
 *
 * The leader ends a session when it has received no report of it for the timeout. The client judges by its own clock, from
 * the time at which it sent the last report that was confirmed. So it stops relying on its locks before the leader can
 * give them to others, also while it is cut off.
 */

import { listOr } from "../../json.ts";
import type { Random } from "../../random.ts";
import type { Recipe } from "./recipe.ts";
import { stepResultsOf, treeCommand, treeQuery } from "./tree-call.ts";

/**
 * - `safe`: no other client can have a lock of this session.
 * - `jeopardy`: the session may soon expire. The client must stop acting on its locks, unless it becomes safe again.
 * - `expired`: the locks are lost. Final.
 */
export type SessionState = "safe" | "jeopardy" | "expired";

/** Judges a session by the time since the last confirmed report was sent. */
export function sessionStateOf(silentUs: number, timeoutUs: number): SessionState {
  if (silentUs < (timeoutUs * 2) / 3) return "safe";
  // The rest of the timeout allows for clocks of different speeds.
  return silentUs < (timeoutUs * 9) / 10 ? "jeopardy" : "expired";
}

/** Settings of a session. */
export type SessionSettings = {
  readonly timeoutMs: number;
  /** The client's monotonic clock. */
  readonly nowUs: () => number;
  readonly random: Random;
  /** Called when the leader has confirmed a report that was sent `silentUs` ago. */
  readonly onConfirmed?: (session: number, silentUs: number) => void;
};

/** Opens a session. Returns why it failed as a string. */
export function* openSession(settings: SessionSettings): Recipe<Session | string> {
  const { timeoutMs, nowUs, random } = settings;
  const sentUs = nowUs();
  const opened = yield treeCommand([{ op: "open", timeoutMs, password: secretOf(random), identities: [] }]);
  if (opened.type !== "ok") return opened.error;
  const [{ session } = {}] = stepResultsOf(opened.result);
  if (typeof session !== "number") return "The cluster opened no session.";
  return new Session(session, sentUs, settings);
}

/** An open session, as its client sees it. */
export class Session {
  readonly id: number;
  readonly #timeoutUs: number;
  readonly #nowUs: () => number;
  readonly #onConfirmed: SessionSettings["onConfirmed"];
  /** When the last report was sent that the leader has confirmed. */
  #confirmedUs: number;
  #hasEnded = false;

  /** `openedUs`: when the request to open the session was sent. */
  constructor(id: number, openedUs: number, { timeoutMs, nowUs, onConfirmed }: SessionSettings) {
    this.id = id;
    this.#timeoutUs = 1_000 * timeoutMs;
    this.#confirmedUs = openedUs;
    this.#nowUs = nowUs;
    this.#onConfirmed = onConfirmed;
  }

  /** The state now, even if the process has just continued after a pause. */
  get state(): SessionState {
    return this.#hasEnded ? "expired" : sessionStateOf(this.#nowUs() - this.#confirmedUs, this.#timeoutUs);
  }

  /** Reports the session to the leader until it has expired. */
  *keepAlive(): Recipe<void> {
    while (this.state !== "expired") {
      const sentUs = this.#nowUs();
      const report = yield treeQuery({ op: "active", sessions: [this.id] });
      if (report.type === "ok") this.#onReport(sentUs, listOr(report.result).length === 0);
      const nextUs = sentUs + this.#timeoutUs / reportsPerTimeout;
      yield { kind: "pause", durationUs: Math.max(0, nextUs - this.#nowUs()) };
    }
  }

  /** Calls `onChange` with each new state, up to `expired`. */
  *observe(onChange: (state: SessionState) => void): Recipe<void> {
    for (let known: SessionState = "safe"; known !== "expired";) {
      const { state } = this;
      if (state !== known) onChange(state);
      known = state;
      yield { kind: "pause", durationUs: this.#timeoutUs / checksPerTimeout };
    }
  }

  /** Closes the session, which deletes its ephemeral nodes. If no board answers, it expires later. */
  *close(): Recipe<void> {
    const wasExpired = this.state === "expired";
    this.end();
    if (!wasExpired) yield treeCommand([{ op: "close", session: this.id }]);
  }

  /** Notes that the cluster has ended the session. */
  end(): void {
    this.#hasEnded = true;
  }

  #onReport(sentUs: number, isActive: boolean): void {
    // A client that has given up its locks must not believe again that it has them.
    if (!isActive || this.state === "expired") {
      this.end();
      return;
    }
    this.#confirmedUs = Math.max(this.#confirmedUs, sentUs);
    this.#onConfirmed?.(this.id, this.#nowUs() - this.#confirmedUs);
  }
}

const reportsPerTimeout = 5;
const checksPerTimeout = 50;

/** 128 random bits as hexadecimal digits. */
function secretOf(random: Random): string {
  const part = (): string => random.between(0, 0x1_0000_0000).toString(16).padStart(8, "0");
  return part() + part() + part() + part();
}
