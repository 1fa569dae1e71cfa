/** Follows which boards have the roles of a service, such as `holder`, in the events of a bench in real time. */

import type { RunEvent } from "../experiment/run-result.ts";
import type { Role } from "../services/service.ts";

/** The roles of one run. */
export class Roles {
  readonly #roles: readonly (readonly [name: string, role: Role])[];
  /** By role: the sighting with the highest rank so far. */
  readonly #latest = new Map<string, NonNullable<ReturnType<Role["sighting"]>>>();

  constructor(roles: Readonly<Record<string, Role>> = {}) {
    this.#roles = Object.entries(roles);
  }

  /** Takes an event of the service. */
  add(event: RunEvent): void {
    for (const [name, role] of this.#roles) {
      const seen = role.sighting(event);
      if (seen !== null && seen.rank >= (this.#latest.get(name)?.rank ?? 0)) this.#latest.set(name, seen);
    }
  }

  readonly boardOf = (role: string): string | null => this.#latest.get(role)?.board ?? null;
}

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
