/** Follows which boards have the roles of services, such as `holder`, on a live bench. */

import type { RunEvent } from "../../experiment/run-result.ts";
import type { Role } from "../../services/service.ts";

/** The roles of all services on a bench that users' own clients use. Its events come from the log, in order. */
export class LiveRoles {
  /** By role and subject: the board of the latest sighting. */
  readonly #latest = new Map<string, Map<string, string>>();

  /** Takes an event of the service with these roles. */
  add(roles: Readonly<Record<string, Role>>, event: RunEvent): void {
    for (const [name, role] of Object.entries(roles)) {
      const seen = role.sighting(event);
      if (seen !== null) this.#latest.set(name, new Map(this.#latest.get(name)).set(seen.subject ?? "", seen.board));
    }
  }

  /** The boards that have a role, by subject. */
  readonly boardsOf = (role: string): ReadonlyMap<string, string> => this.#latest.get(role) ?? new Map();
}
