/** What the invariants know about the process of each board. */

import { isVoter } from "../../device/raft/configuration.ts";
import {
  type Configuration,
  type LogIndex,
  type MemberId,
  type Raft,
  type RoleName,
  simpleConfiguration,
  type Term,
} from "../../device/raft/index.ts";
import type { SimBoard } from "../cluster/sim-board.ts";
import type { AppliedCommand } from "./answer-checks.ts";

/** The state of one board's process, reconstructed from its events. */
type Process = {
  member: MemberId;
  role: RoleName;
  /** The term in which it last led. After a batch of inputs, its core may already be in a later one. */
  ledTerm: Term;
  commitIndex: LogIndex;
  appliedIndex: LogIndex;
  /** The command that the board applied last. */
  latestCommand: AppliedCommand | null;
  /** The configuration in force, and the index of its entry. */
  configuration: Configuration;
  configurationIndex: LogIndex;
  /** The configuration before, which may have been in force when the present step began. */
  previousConfiguration: Configuration;
};

/** The processes of all boards. One that has ended keeps its last state. */
export class Processes {
  /** By the index of the board. */
  readonly all: readonly Process[];
  /** All members so far, in the order of their first starts. */
  readonly identities: Set<MemberId>;

  constructor(founders: readonly MemberId[]) {
    const configuration = simpleConfiguration(founders);
    this.identities = new Set(founders);
    this.all = founders.map((member) => {
      const indexes = { commitIndex: 0, appliedIndex: 0, configurationIndex: 0 };
      const configurations = { configuration, previousConfiguration: configuration };
      return { member, role: "follower", ledTerm: 0, latestCommand: null, ...indexes, ...configurations };
    });
  }

  of(board: SimBoard): Process {
    const process = this.all[board.index];
    if (process === undefined) throw new RangeError(`There is no board ${board.index}.`);
    return process;
  }

  /**
   * The latest configuration in the log of each board, running or not. A configuration without the board itself counts
   * too: a leader may already have sent it to others. Boards that have not joined yet are excluded.
   */
  get configurationsInForce(): readonly Configuration[] {
    const known = this.all.filter(({ member, configuration, configurationIndex }) => {
      return configurationIndex > 0 || isVoter(configuration, member);
    });
    return known.map(({ configuration }) => configuration);
  }

  /** A member's present and previous configuration: either may have been in force when a step began. */
  readonly configurationsOf = (member: MemberId): readonly Configuration[] => {
    const process = this.all.find((each) => each.member === member);
    return process === undefined ? [] : [process.configuration, process.previousConfiguration];
  };

  /** A process has started with what it read from its disk. */
  restarted(board: SimBoard, raft: Raft): void {
    const process = this.of(board);
    this.identities.add(raft.id);
    process.role = "follower";
    process.commitIndex = raft.snapshotIndex;
    process.appliedIndex = raft.snapshotIndex;
    process.latestCommand = null;
    process.configuration = raft.configuration;
    process.previousConfiguration = raft.configuration;
    process.configurationIndex = raft.configurationIndex;
  }
}
