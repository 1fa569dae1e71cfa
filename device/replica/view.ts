/** What gateways may know of consensus, in the names of boards. Real and simulated boards provide the same. */

import { isMember } from "../raft/index.ts";
import { boardOf, boardsOf } from "../transport/message-codec.ts";
import { removedBoardsOf } from "./members.ts";
import type { Replica } from "./replica.ts";

/** The members of a `StoringHost` that come from the replica. `replica` returns `null` while there is none. */
export function consensusViewOf(replica: () => Replica | null) {
  return {
    leader(): string | null {
      const leader = replica()?.raft?.leader ?? null;
      return leader === null ? null : boardOf(leader);
    },
    requestHandover: (board: string, token: number, reached: readonly string[]) =>
      replica()?.handover?.requested(board, token, reached),
    founding: () => replica()?.founding ?? null,
    hasJoined(): boolean {
      const raft = replica()?.raft ?? null;
      return raft !== null && raft.appliedIndex === raft.commitIndex && isMember(raft.committedConfiguration, raft.id);
    },
    members(): readonly string[] {
      const configuration = replica()?.raft?.configuration;
      return configuration === undefined ? [] : [...new Set(boardsOf(configuration))];
    },
    removedBoards(): readonly string[] {
      const configuration = replica()?.raft?.configuration;
      return configuration === undefined ? [] : removedBoardsOf(configuration);
    },
    progress: () => ({ applied: replica()?.raft?.appliedIndex ?? 0, committed: replica()?.knownCommitIndex ?? 0 }),
  };
}
