/** Follows which boards have the roles of a service, such as `holder`, in the events of a run in real time. */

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
