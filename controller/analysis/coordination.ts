/** The coordination service at one moment: its tree and sessions, who has a lock, and who waits for which node. */

import { type SessionState, sessionStateOf } from "../../device/client/coordination/session.ts";
import type { LockEvent } from "../../sim/applications/application.ts";
import type { SessionChange, SessionEvent, ShownNode, TreeEvent } from "../../sim/coordination/events.ts";
import type { TreeLostEvent } from "../experiment/run-result.ts";

export type CoordinationEvent = TreeEvent | TreeLostEvent | SessionEvent | LockEvent;

/** A session, from the points of view of the leader and of its client. Each counts for how long the other was silent. */
export type SessionNow = Pick<Extract<SessionChange, { readonly type: "opened" }>, "client" | "board" | "timeoutUs"> & {
  readonly fromUs: number;
  /** When the last report was sent that the client knows to be confirmed. */
  readonly confirmedUs: number;
  /** When the leader began to count anew; `null` on real benches, whose boards do not record this. */
  readonly activeUs: number | null;
  /** The least time that the leader has ever had left before it would have ended the session. */
  readonly leastLeftUs: number;
  readonly end: { readonly atUs: number; readonly type: "closed" | "expired" } | null;
};

/** A client that waits for the end of a node. */
export type TreeWatch = {
  readonly client: string;
  readonly path: string;
  /** When the node was deleted; `null` while it exists, and on benches that do not record the tree. */
  readonly firedUs: number | null;
};

/** A watch whose client has learned that the node is gone. */
export type FiredWatch = TreeWatch & { readonly noticedUs: number };

/** Follows the service from event to event. */
export class CoordinationState {
  /** The nodes by path. */
  readonly nodes = new Map<string, ShownNode>();
  /** The sessions by number, also those that have ended. */
  readonly sessions = new Map<number, SessionNow>();
  /** The watches that have not reached their clients, by client. */
  readonly watches = new Map<string, TreeWatch>();
  /** The nodes of the clients that rely on a lock, by client. */
  readonly holders = new Map<string, string>();
  /** The clients that have died with their machines. */
  readonly dead = new Set<string>();
  /** In the order of time. */
  fired: FiredWatch[] = [];
  /** What was before is incomplete. */
  fromUs = 0;
  /** The time of the last event, and the last entry of the log that has changed the tree; 0: none, or the tree is unknown. */
  atUs = 0;
  index = 0;
  /** The first entry whose effect on the tree was not recorded; 0: no entry was, `null`: all were. */
  lost: number | null = null;

  add(event: CoordinationEvent): void {
    this.atUs = event.atUs;
    switch (event.kind) {
      case "tree":
        this.#onTree(event);
        return;
      case "treeLost":
        this.lost = event.index;
        this.index = 0;
        return;
      case "session":
        this.#onSession(event);
        return;
      case "lock":
        this.#onLock(event);
        return;
      default:
        event satisfies never;
    }
  }

  /** Forgets the sessions that ended before `atUs`, and the watches that fired. */
  forgetBefore(atUs: number): void {
    this.fromUs = atUs;
    for (const [id, { end }] of this.sessions) if (end !== null && end.atUs < atUs) this.sessions.delete(id);
    this.fired = this.fired.filter(({ noticedUs }) => noticedUs >= atUs);
  }

  #onTree({ atUs, index, path, node }: TreeEvent): void {
    this.index = index;
    if (node === null) this.nodes.delete(path);
    else this.nodes.set(path, node);
    // On a real bench, a client may wait for the end of a node before its creation is known.
    const firedUs = node === null ? atUs : null;
    for (const watch of this.watches.values()) {
      if (watch.path === path) this.watches.set(watch.client, { ...watch, firedUs });
    }
  }

  #onSession({ atUs, session: id, change }: SessionEvent): void {
    if (change.type === "opened") {
      const { client, board, timeoutUs, silentUs } = change;
      const fromUs = atUs - silentUs;
      const unknown = { activeUs: null, leastLeftUs: timeoutUs, end: null };
      this.sessions.set(id, { client, board, timeoutUs, fromUs, confirmedUs: fromUs, ...unknown });
      this.dead.delete(client);
      return;
    }
    const session = this.sessions.get(id);
    if (session === undefined) return;
    const { timeoutUs, activeUs } = session;
    const leastLeftUs = Math.max(0, Math.min(session.leastLeftUs, timeoutUs - (atUs - (activeUs ?? atUs))));
    switch (change.type) {
      case "confirmed":
        this.sessions.set(id, { ...session, confirmedUs: atUs - change.silentUs });
        return;
      case "heard":
        this.sessions.set(id, { ...session, activeUs: atUs - change.silentUs, leastLeftUs });
        return;
      case "closed":
      case "expired":
        this.sessions.set(id, { ...session, leastLeftUs, end: { atUs, type: change.type } });
        return;
      default:
        change satisfies never;
    }
  }

  #onLock({ atUs, client, change }: LockEvent): void {
    switch (change.type) {
      case "waits": {
        const isGone = this.index > 0 && !this.nodes.has(change.path);
        this.watches.set(client, { client, path: change.path, firedUs: isGone ? atUs : null });
        return;
      }
      case "wakes": {
        const watch = this.watches.get(client);
        this.watches.delete(client);
        if (watch !== undefined && !this.#hasExpired(client)) this.fired.push({ ...watch, noticedUs: atUs });
        return;
      }
      case "holds":
        this.holders.set(client, change.path);
        return;
      case "dies":
        this.dead.add(client);
        this.watches.delete(client);
        this.holders.delete(client);
        return;
      case "doubts":
      case "sleeps":
      case "releases":
      case "loses":
        this.holders.delete(client);
        return;
      case "refused":
        return;
      default:
        change satisfies never;
    }
  }

  /** Whether a client has given up its session. Then it also stops waiting, although no event has reached it. */
  #hasExpired(client: string): boolean {
    const session = [...this.sessions.values()].findLast((each) => each.client === client);
    return session !== undefined && (session.end !== null || beliefAt(session, this.atUs) === "expired");
  }
}

/** What the client of a session believes about it, if it looks at its clock. */
export function beliefAt({ confirmedUs, timeoutUs }: SessionNow, nowUs: number): SessionState {
  return sessionStateOf(nowUs - confirmedUs, timeoutUs);
}

/** How long the leader still waits for a report. On real benches, this is the least that is certain. */
export function timeLeftAt({ activeUs, confirmedUs, timeoutUs }: SessionNow, nowUs: number): number {
  return Math.max(0, timeoutUs - (nowUs - (activeUs ?? confirmedUs)));
}

/** Omits the events before `atUs`, except those that show what still exists then. */
export function withoutPast<Event extends CoordinationEvent>(events: readonly Event[], atUs: number): Event[] {
  const last = new Map<string, Event>();
  for (const event of events) if (event.atUs < atUs) last.set(subjectOf(event), event);
  const isOver = (event: CoordinationEvent): boolean =>
    event.kind === "tree"
      ? event.node === null
      : event.kind === "session" && ["closed", "expired"].some((type) => last.has(`${event.session} ${type}`));
  return events.filter((event) => event.atUs >= atUs || (last.get(subjectOf(event)) === event && !isOver(event)));
}

/** A later event with the same subject replaces the earlier one. */
function subjectOf(event: CoordinationEvent): string {
  if (event.kind === "session") return `${event.session} ${event.change.type}`;
  return event.kind === "tree" ? event.path : event.kind === "lock" ? event.client : event.kind;
}
