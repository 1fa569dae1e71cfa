/** The state of the coordination service at one moment: its tree, sessions, lock holders and watches. */

import { type SessionState, sessionStateOf } from "../../../../device/client/coordination/session.ts";
import { appendTo } from "../../../../device/lists.ts";
import type { LockEvent } from "../../../../sim/services/coordination/applications/application.ts";
import type {
  SessionChange,
  SessionEvent,
  ShownNode,
  TreeEvent,
} from "../../../../sim/services/coordination/events.ts";

/** A real bench's tree is too large to record. It is unknown from the entry `index` until the next `TreeEvent`. */
type TreeLostEvent = { readonly atUs: number; readonly kind: "treeLost"; readonly index: number };

/** Any event of the coordination service. */
export type CoordinationEvent = TreeEvent | TreeLostEvent | SessionEvent | LockEvent;

/** A session as the leader and its client see it. Each side measures how long the other has been silent. */
export type SessionNow = Pick<Extract<SessionChange, { readonly type: "opened" }>, "client" | "board" | "timeoutUs"> & {
  readonly fromUs: number;
  /** The send time of the last report that the client knows was confirmed. */
  readonly confirmedUs: number;
  /** When the leader last restarted the timeout; `null` on real benches, whose boards do not record this. */
  readonly activeUs: number | null;
  /** The closest that the session has come to expiring: the least time ever left on the leader's timeout. */
  readonly leastLeftUs: number;
  readonly end: { readonly atUs: number; readonly type: "closed" | "expired" } | null;
  /** How many of its client's nodes were deleted at the moment of its end. */
  readonly deletedNodes: number;
};

/** A client that waits for a node to be deleted. */
export type TreeWatch = {
  readonly client: string;
  readonly path: string;
  /** When the node's deletion was first observed; `null` while it exists, and on benches that do not record the tree. */
  readonly firedUs: number | null;
};

/** A watch whose client has learned that the node is gone. */
export type FiredWatch = TreeWatch & { readonly noticedUs: number };

/** A client's belief that it has a lock. `doubts` and `sleeps`: it does not rely on the lock, but has not given it up. */
export type Claim = { readonly path: string; readonly token: number; readonly belief: "holds" | "doubts" | "sleeps" };

/** Tracks the state of the service, event by event. */
export class CoordinationState {
  /** The nodes by path. */
  readonly nodes = new Map<string, ShownNode>();
  /** The sessions by id, including those that have ended. */
  readonly sessions = new Map<number, SessionNow>();
  /** By client: the watch whose event has not reached it yet. */
  readonly watches = new Map<string, TreeWatch>();
  /** By client, until it releases its lock, notices that it is lost, or dies. */
  readonly claims = new Map<string, Claim>();
  /** The clients that have died with their machines. */
  readonly dead = new Set<string>();
  /** The paths that were ever deleted. On a real bench, any other absent node may exist, and be recorded a moment later. */
  readonly deleted = new Set<string>();
  /** In the order of time. */
  readonly fired: FiredWatch[] = [];
  /** The time of the last event, and the last log entry that changed the tree (0 if none, or the tree is unknown). */
  atUs = 0;
  index = 0;
  /** The first entry whose effect on the tree was not recorded; 0 if none was recorded, `null` if all were. */
  lost: number | null = null;
  /** By path, until its deletion is recorded: the places in `fired` of the clients that noticed it before the controller. */
  readonly #noticedEarly = new Map<string, number[]>();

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

  #onTree({ atUs, index, path, node }: TreeEvent): void {
    this.index = index;
    this.lost = null;
    if (node === null) this.#deleteNode(path, atUs);
    else this.nodes.set(path, node);
    // On a real bench, a client's watch on a node may be recorded before the node's creation.
    const firedUs = node === null ? atUs : null;
    for (const watch of this.watches.values()) {
      if (watch.path === path) this.watches.set(watch.client, { ...watch, firedUs });
    }
  }

  #deleteNode(path: string, atUs: number): void {
    for (const [id, session] of this.sessions) {
      if (session.end?.atUs !== atUs || session.client !== this.nodes.get(path)?.owner) continue;
      this.sessions.set(id, { ...session, deletedNodes: session.deletedNodes + 1 });
    }
    this.nodes.delete(path);
    this.deleted.add(path);
    for (const place of this.#noticedEarly.get(path) ?? []) {
      const watch = this.fired[place];
      if (watch !== undefined) this.fired[place] = { ...watch, firedUs: watch.noticedUs };
    }
    this.#noticedEarly.delete(path);
  }

  #onSession({ atUs, session: id, change }: SessionEvent): void {
    if (change.type === "opened") {
      const { client, board, timeoutUs, silentUs } = change;
      const fromUs = atUs - silentUs;
      const unknown = { activeUs: null, leastLeftUs: timeoutUs, end: null, deletedNodes: 0 };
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
      case "reported":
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
        const isGone = this.deleted.has(change.path) && !this.nodes.has(change.path);
        this.watches.set(client, { client, path: change.path, firedUs: isGone ? atUs : null });
        return;
      }
      case "wakes": {
        const watch = this.watches.get(client);
        this.watches.delete(client);
        if (watch === undefined || this.#hasExpired(client)) return;
        if (watch.firedUs === null) appendTo(this.#noticedEarly, watch.path, this.fired.length);
        this.fired.push({ ...watch, noticedUs: atUs });
        return;
      }
      case "holds":
        this.claims.set(client, { path: change.path, token: change.token, belief: change.type });
        return;
      case "doubts":
      case "sleeps": {
        const claim = this.claims.get(client);
        if (claim !== undefined) this.claims.set(client, { ...claim, belief: change.type });
        return;
      }
      case "dies":
        this.dead.add(client);
        this.watches.delete(client);
        this.claims.delete(client);
        return;
      case "releases":
      case "loses":
        this.claims.delete(client);
        return;
      case "refused":
        return;
      default:
        change satisfies never;
    }
  }

  /** Whether a client has given up its session. Such a client stops waiting even though no watch event reached it. */
  #hasExpired(client: string): boolean {
    const session = [...this.sessions.values()].findLast((each) => each.client === client);
    return session !== undefined && (session.end !== null || beliefAt(session, this.atUs) === "expired");
  }
}

/** The state after all of these events. */
export function stateAfter(events: readonly CoordinationEvent[]): CoordinationState {
  const state = new CoordinationState();
  for (const event of events) state.add(event);
  return state;
}

/** The session's state as its client would judge it at `nowUs`. */
export function beliefAt({ confirmedUs, timeoutUs }: SessionNow, nowUs: number): SessionState {
  return sessionStateOf(nowUs - confirmedUs, timeoutUs);
}

/** How much longer the leader will wait for a report. On real benches, this is a lower bound. */
export function timeLeftAt({ activeUs, confirmedUs, timeoutUs }: SessionNow, nowUs: number): number {
  return Math.max(0, timeoutUs - (nowUs - (activeUs ?? confirmedUs)));
}

/** Omits the events before `atUs`, except those that show what still exists then. */
export function dropEventsBefore(events: readonly CoordinationEvent[], atUs: number): CoordinationEvent[] {
  const last = new Map<string, CoordinationEvent>();
  for (const event of events.filter((each) => each.atUs < atUs)) {
    last.set(subjectOf(event), event);
    if (event.kind === "tree") last.delete("treeLost");
  }
  const isOver = (event: CoordinationEvent): boolean =>
    event.kind === "tree"
      ? event.node === null
      : event.kind === "session" && ["closed", "expired"].some((type) => last.has(`${event.session} ${type}`));
  return events.filter((event) => event.atUs >= atUs || (last.get(subjectOf(event)) === event && !isOver(event)));
}

/** A later event with the same subject replaces the earlier one. */
function subjectOf(event: CoordinationEvent): string {
  if (event.kind === "session") return `${event.session} ${event.change.type}`;
  if (event.kind !== "lock") return event.kind === "tree" ? event.path : event.kind;
  // These need the event with which the client got its lock.
  return ["doubts", "sleeps"].includes(event.change.type) ? `${event.client} is away` : event.client;
}
