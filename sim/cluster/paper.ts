/**
 * Raft as in the paper: the core's rules without the extensions that change what an election looks like, and clients
 * without entries for their sessions. It is safe, but a board that was cut off deposes the leader on its return.
 */

import { sessionLimits } from "../../device/machine/sessions.ts";
import type { Rules } from "../../device/raft/index.ts";
import { type Laws, lawful } from "../laws.ts";
import type { WorldSettings } from "./world-settings.ts";

/** The rules of consensus that differ. Lease reads rely on `isLeaderProtected`, so they must be off. */
const paperRules: Partial<Rules> = {
  mustPreVote: () => false,
  mustLeaderResign: () => false,
  // A leader that never resigns would otherwise keep its followers from electing another one.
  isLeaderProtected: () => false,
  timeoutAfterContactMaxUs: (_minUs, maxUs) => maxUs,
  mayActOnHint: () => false,
};

/** The first number of the sessions that have no entry. All others are indexes of the log. */
export const firstUnloggedSession = 1_000_000_000_000;

/** Returns these settings with the paper's rules, a first election timeout like any other, and room for every session. */
export function paperSettingsOf({ laws = lawful, replica, ...settings }: WorldSettings): WorldSettings {
  const raft = { ...replica.raft, firstElectionTimeoutMinUs: replica.raft.electionTimeoutMinUs };
  return { ...settings, laws: asInPaper(laws), replica: { ...replica, raft, sessions: sessionLimits } };
}

/** As in section 8 of the paper, a client's first request opens its session for good. */
function asInPaper(laws: Laws): Laws {
  return {
    ...laws,
    rules: () => ({ ...laws.rules(), ...paperRules }),
    sessionRules: {
      ...laws.sessionRules,
      isOpenedByRequest: (session) => session >= firstUnloggedSession,
      isExpired: () => false,
    },
  };
}
