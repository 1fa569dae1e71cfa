import { describe, expect, test } from "vitest";
import type { LockChange } from "../../../../sim/services/coordination/applications/lock-belief.ts";
import type { SessionChange } from "../../../../sim/services/coordination/events.ts";
import { beliefAt, type CoordinationEvent, CoordinationState, dropEventsBefore } from "./state.ts";

const second = 1_000_000;
const node = "/locks/till/0000000001";

function tree(atSeconds: number, path: string, owner: string | null, exists = true): CoordinationEvent {
  const index = atSeconds * 10;
  return { atUs: atSeconds * second, kind: "tree", index, path, node: exists ? { data: "", owner } : null };
}

function session(atSeconds: number, change: SessionChange, number = 1): CoordinationEvent {
  return { atUs: atSeconds * second, kind: "session", session: number, change };
}

function opened(client: string): SessionChange {
  return { type: "opened", client, board: "pi-1", timeoutUs: 3 * second, silentUs: 0 };
}

function lock(atSeconds: number, client: string, change: LockChange): CoordinationEvent {
  return { atUs: atSeconds * second, kind: "lock", lock: "till", client, board: "pi-1", change };
}

function stateAfter(...events: readonly CoordinationEvent[]): CoordinationState {
  const state = new CoordinationState();
  for (const event of events) state.add(event);
  return state;
}

describe("sessions", () => {
  test("given a client whose reports arrive but are not confirmed, then the leader waits longer than the client believes", () => {
    const { sessions } = stateAfter(
      session(1, opened("c1")),
      session(2, { type: "reported", silentUs: 0 }),
      session(2, { type: "confirmed", silentUs: 0 }),
      session(4, { type: "reported", silentUs: 0 }),
    );
    const now = sessions.get(1) ?? expect.unreachable();
    expect([2.9, 4.1, 4.8].map((atSeconds) => beliefAt(now, atSeconds * second))).toEqual([
      "safe",
      "jeopardy",
      "expired",
    ]);
    expect(now).toMatchObject({ activeUs: 4 * second, leastLeftUs: second });
  });

  test("when the cluster ends a session, then it had no time left, unless its client closed it", () => {
    const reported = session(1, { type: "reported", silentUs: 0 });
    const expired = stateAfter(session(0, opened("c1")), reported, session(5, { type: "expired" }));
    const closed = stateAfter(session(0, opened("c1")), reported, session(2, { type: "closed" }));
    expect(expired.sessions.get(1)).toMatchObject({ leastLeftUs: 0, end: { type: "expired" } });
    expect(closed.sessions.get(1)).toMatchObject({ leastLeftUs: 2 * second, end: { type: "closed" } });
  });
});

describe("watches", () => {
  test("given a client that waits for a node, when it is deleted, then the watch has fired, and reaches the client later", () => {
    const state = stateAfter(
      tree(1, node, "c1"),
      lock(2, "c2", { type: "waits", path: node }),
      tree(5, node, "c1", false),
    );
    expect([...state.watches.values()]).toEqual([{ client: "c2", path: node, firedUs: 5 * second }]);
    state.add(lock(7, "c2", { type: "wakes", path: node }));
    expect(state.watches.size).toBe(0);
    expect(state.fired).toEqual([{ client: "c2", path: node, firedUs: 5 * second, noticedUs: 7 * second }]);
  });

  test("given a real bench, when a node is known only after a client waits for its end, then its watch has not fired", () => {
    const state = stateAfter(tree(1, "/locks", null), lock(2, "c2", { type: "waits", path: node }));
    state.add(tree(3, node, "c1"));
    expect([...state.watches.values()]).toMatchObject([{ firedUs: null }]);
  });

  test("given a tree that is lost, when a client waits for an unknown node, then its watch has not fired", () => {
    const lost = { atUs: 2 * second, kind: "treeLost", index: 20 } as const;
    const state = stateAfter(tree(1, "/locks", null), lost, lock(3, "c2", { type: "waits", path: node }));
    expect([...state.watches.values()]).toMatchObject([{ firedUs: null }]);
  });

  test("given a client that stops waiting because its session has expired, then the event has not reached it", () => {
    const state = stateAfter(
      session(1, opened("c2")),
      tree(1, node, "c1"),
      lock(2, "c2", { type: "waits", path: node }),
      tree(3, node, "c1", false),
      lock(4, "c2", { type: "wakes", path: node }),
    );
    expect([state.watches.size, state.fired]).toEqual([0, []]);
  });
});

test("when the past is forgotten, then the same nodes, live sessions, watches and holders remain", () => {
  const events = [
    session(1, opened("c1")),
    session(1, opened("c2"), 2),
    session(1, { type: "reported", silentUs: 0 }),
    session(2, { type: "reported", silentUs: 0 }),
    tree(2, node, "c1"),
    tree(2, "/locks/till/0000000002", "c2"),
    lock(3, "c1", { type: "holds", path: node, token: 7 }),
    lock(3, "c2", { type: "waits", path: node }),
    tree(4, "/gone", null),
    tree(5, "/gone", null, false),
    session(6, { type: "expired" }, 2),
    tree(9, "/later", null),
  ];
  const kept = dropEventsBefore(events, 8 * second);
  expect(kept).toHaveLength(7);
  const [whole, rest] = [stateAfter(...events), stateAfter(...kept)];
  expect(rest.nodes).toEqual(whole.nodes);
  expect(rest.watches).toEqual(whole.watches);
  expect(rest.claims).toEqual(whole.claims);
  expect([...rest.sessions.keys()]).toEqual([1]);
});
