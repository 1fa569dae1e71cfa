/** What the operator's commands find out about the rack, as the input of their pure decisions. */

import type { RunningBoard, Survey } from "../../device/backup/index.ts";
import { isMember } from "../../device/raft/index.ts";
import type { RemovalState } from "../../device/removal/index.ts";
import { boardOf, boardsOf } from "../../device/transport/message-codec.ts";
import { metadataOf } from "./event-log-boards.ts";
import { clusterName, places, type Rack, type RackDirectory } from "./rack.ts";
import type { RackOperator } from "./rack-operator.ts";

/** The cluster from the leader's side of any cut. `null` during a membership change, or if no leader could answer a query. */
export function clusterStateOf({ rack, leader, configuration }: RackOperator): RemovalState | null {
  const raft = leader?.board.replica?.raft;
  if (!leader || !raft || configuration === null || raft.termAt(raft.appliedIndex) !== raft.term) return null;
  const isUp = ({ board }: RackDirectory): boolean =>
    rack.reaches(leader.board.name, board.name) && isMember(configuration, board.replica?.raft?.id ?? "");
  return {
    voters: configuration.voters.map(boardOf),
    members: boardsOf(configuration),
    joining: configuration.learners.map(boardOf).filter((board) => !configuration.pinned.includes(board)),
    up: rack.directories.filter(isUp).map(({ board }) => board.name),
    topics: metadataOf(leader),
  };
}

/** The rack from the side of `founders`. The operator vouches only for the places without a directory. */
export function surveyOf(rack: Rack, founders: readonly string[]): Survey {
  const absent = places.filter((place) => !founders.includes(place));
  const statuses = new Map<string, RunningBoard>();
  for (const { board } of rack.directories) {
    const { name, replica } = board;
    if (!replica?.raft || !founders.some((member) => rack.reaches(member, name))) continue;
    const { status, raft, founding } = replica;
    const lastTerm = raft.termAt(raft.lastIndex) ?? 0;
    statuses.set(name, { ...status, lastTerm, voters: raft.configuration.voters, ...(founding && { founding }) });
  }
  const without = absent.filter((place) => rack.directoryAt(place) === undefined);
  return { cluster: clusterName, founders, absent, without, statuses };
}
