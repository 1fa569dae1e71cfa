/** What the client beside each board is to the lock. */

import type { Bench } from "../../../../hardware/model.ts";
import type { LockEvent } from "../../../../sim/services/coordination/applications/application.ts";
import { BoardRoles } from "../board-roles.ts";
import type { BoardRole } from "../findings.ts";

const idle = "serves clients";

/** A client's own view, the most notable first. A paused holder may have lost the lock. */
const stances = [
  ["holds", "has the lock"],
  ["sleeps", "was paused"],
  ["doubts", "is in doubt"],
  ["waits", "waits"],
] as const;

export function rolesOf(events: readonly LockEvent[], bench: Bench): readonly BoardRole[] {
  const roles = new BoardRoles(bench, idle);
  const latest = new Map<string, LockEvent>();
  for (const event of events) {
    if (event.change.type === "wakes" || event.change.type === "refused") continue;
    latest.set(event.client, event);
    roles.update(event.atUs, (board) => {
      const beside = [...latest.values()].filter((each) => each.board === board);
      const [role = { words: idle, leads: false }] = stances.flatMap(([type, words]) =>
        beside
          .filter(({ change }) => change.type === type)
          .map(({ client }) => ({ words: `${client} ${words}`, leads: type === "holds" })),
      );
      return role;
    });
  }
  return roles.changes;
}
