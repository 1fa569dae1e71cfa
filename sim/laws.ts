/** The replaceable rules of a board. A mutant replaces one of them. */

import type { RestoreRules } from "../device/backup/rules.ts";
import { createFirstMachines } from "../device/machine/first-machines.ts";
import type { Machine } from "../device/machine/machine.ts";
import type { SessionRules } from "../device/machine/sessions.ts";
import type { Rules } from "../device/raft/index.ts";
import type { RemovalRules } from "../device/removal/rules.ts";
import type { MemberRules } from "../device/replica/members.ts";
import { correctRules } from "../device/replica/settings.ts";
import type { UpkeepRules } from "../device/replica/upkeep.ts";
import type { Replication } from "../hardware/model.ts";

/** A set of rules; `lawful` is the correct one. */
export type Laws = {
  /**
   * Creates the rules of consensus (`device/raft/rules.ts`) at each start of a board, because a mutant may keep state.
   */
  readonly rules: () => Rules;
  /** The rules of client sessions (`device/machine/sessions.ts`). */
  readonly sessionRules: SessionRules;
  /** The rules of membership (`device/replica/members.ts`). */
  readonly memberRules: MemberRules;
  /** The leader's rules for the timeouts of sessions (`device/replica/upkeep.ts`). */
  readonly upkeepRules: UpkeepRules;
  /** The rules of a restore (`device/backup/rules.ts`). Default: the correct ones. */
  readonly restoreRules?: RestoreRules;
  /** The rules by which boards go (`device/removal/rules.ts`). Default: the correct ones. */
  readonly departureRules?: RemovalRules;
  /**
   * Called at each start of a board, since a mutant may keep state or use the board's clock. The result creates the
   * board's empty machines, except those that services add. A machine with broken rules passes them through `review`.
   */
  readonly machines: (monotonicUs: () => number, review?: Review) => () => readonly Machine[];
  /** The rules of services, by name. A service that is missing follows its correct rules. */
  readonly services?: Readonly<Record<string, unknown>>;
};

/** Returns the rules to follow instead of `broken`. */
export type Review = <Set>(broken: Set, correct: Set) => Set;

/** A set of rules with one broken. */
export type Mutant = {
  readonly name: string;
  /** The section of the dissertation whose rule it breaks, or the part of its service. */
  readonly section: string;
  /** The consequence, in one sentence. */
  readonly consequence: string;
  /**
   * What a board does whenever the broken rule differs from the correct one. Completes "pi-1 ...". `{0}`, `{1}` and so on stand
   * for the rule's arguments, `{broken}` and `{correct}` for the two results.
   */
  readonly decision: string;
  readonly laws: Laws;
  /** The service without which no world can catch it. */
  readonly service?: string;
  /** The only kind of replication that has its rule. Missing if both have it. */
  readonly replication?: Replication;
};

/** Whether the mutant's rule exists with this kind of replication. */
export function appliesTo(mutant: Pick<Mutant, "replication">, replication: Replication): boolean {
  return (mutant.replication ?? replication) === replication;
}

/** The correct rules. */
export const lawful: Laws = {
  ...correctRules,
  rules: () => correctRules.rules,
  machines: () => () => createFirstMachines(),
};

/** The correct rules, except for these of consensus. */
export function consensus(broken: Partial<Rules>): Laws {
  const all = { ...correctRules.rules, ...broken };
  return { ...lawful, rules: () => all };
}

/** The correct rules, but `create` replaces the machine of the same name. It is called like `Laws.machines`. */
export function withMachine(create: (monotonicUs: () => number, review?: Review) => () => Machine): Laws {
  return {
    ...lawful,
    machines(monotonicUs, review) {
      const createMachine = create(monotonicUs, review);
      return () => {
        const own = createMachine();
        return createFirstMachines().map((machine) => (machine.name === own.name ? own : machine));
      };
    },
  };
}

/**
 * The same rules for boards that overwrite committed entries when their leader demands it. Normally a board stops
 * instead, and clients never see the consequence of a mutant.
 */
export function unprotected(laws: Laws): Laws {
  return { ...laws, rules: () => ({ ...laws.rules(), mayOverwrite: () => true }) };
}

/** Laws under which no leader draws an identity while `applies` holds. The disks then have the data of a release before identities. */
export function withoutIdentity(laws: Laws, applies: () => boolean = () => true): Laws {
  const { memberRules } = laws;
  const needsIdentity: typeof memberRules.needsIdentity = (founding) =>
    !applies() && memberRules.needsIdentity(founding);
  return { ...laws, memberRules: { ...memberRules, needsIdentity } };
}
