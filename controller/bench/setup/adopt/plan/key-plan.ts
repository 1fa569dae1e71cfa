/** The part of a plan that `--new-keys` adds. */

import { listed } from "../../../../base/words.ts";
import { isSameAuthority } from "../../../keys/authority-id.ts";
import type { Matches } from "./matching.ts";
import { answers, isSilent, membersOf, type Observed } from "./observed.ts";
import { refuse } from "./obstacles.ts";

/** `createsAuthority` is false if the boards get the keys that the folder has already. */
export type KeyPlan = { readonly createsAuthority: boolean; readonly losses: readonly string[] };

/** @throws {UserError} if the old keys would go on working for the cluster */
export function planNewKeys(observed: Observed, matches: Matches): KeyPlan {
  const { bench, cluster, clients } = observed;
  const createsAuthority = !hasUnusedKeys(observed);
  const { voters, all } = membersOf(observed);
  const answering = bench.boards.map(({ name }) => name).filter((board) => !isSilent(cluster, board));
  const unnamed = [...new Set([...all, ...answering])].filter((board) => !matches.has(board));
  // A board that answers has the folder's keys.
  const left = unnamed.filter((board) => createsAuthority || !answers(cluster, board));
  // Boards with other keys may be a cluster that has a quorum, and that a further set of keys would split.
  const running = createsAuthority ? left.filter((board) => !isSilent(cluster, board)) : [];
  if (running.length > 0) refuse([`The old keys would go on working on ${listed(running)}. Name all boards that run.`]);
  if (2 * voters.filter((board) => left.includes(board)).length >= voters.length) {
    refuse([`New keys need a majority of the boards. Name ${listed(left)} too, or a new machine for each dead one.`]);
  }
  const handOut = clients.length === 0 ? "" : ` Hand out the new client keys: ${clients.join(", ")}.`;
  return {
    createsAuthority,
    losses: [
      `The present keys of the named boards stop working, with those of all their clients and of the controller.${handOut}`,
      ...left.map(
        (board) =>
          `${board} is not named, so it still accepts the old keys, and stays out of the cluster until you adopt it with --new-keys.`,
      ),
    ],
  };
}

/**
 * Whether the folder's keys are newer than those of all machines, as after `adrift init` in an emptied folder, or for a board
 * that has missed a renewal. Any others may be the leaked ones.
 */
function hasUnusedKeys({ authority, machines }: Observed): boolean {
  const installed = machines.flatMap((machine) => machine.authority ?? []);
  if (authority === null || installed.length === 0) return false;
  return installed.every((other) => !isSameAuthority(other, authority) && other.expiresAtMs < authority.expiresAtMs);
}
