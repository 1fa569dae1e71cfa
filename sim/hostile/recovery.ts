/**
 * The end of each schedule: the scheduler becomes fair. Whatever state the schedule has left, the cluster must come to
 * rest, serve requests, and then go through one of several endings.
 */

import type { Message } from "../../device/raft/index.ts";
import { isQuorum } from "../checks/quorum.ts";
import type { Board } from "./board.ts";
import { report } from "./broken.ts";
import type { HostileCluster } from "./cluster.ts";
import { FairRun } from "./fair-run.ts";
import type { HostileEndingName } from "./steps.ts";

/** Checks that the cluster recovers. @throws {Broken} if it does not. */
export function demandRecovery(cluster: HostileCluster): void {
  const run = new FairRun(cluster);
  for (const board of run.boards) run.execute(board, { kind: "tick", us: 0 });
  run.isBusy = true;
  demand(run.waitFor(() => waitingRead(cluster, run)));
  run.isBusy = false;
  // Timers that began during the faults may still depose a leader.
  run.passElectionTimeout();
  const leader = awaitRest(run);
  demandCommit(run, leader);
  for (const board of membersOf(leader, run)) {
    const { served } = cluster.reads;
    run.execute(board, { kind: "read" });
    demand(run.waitFor(() => (cluster.reads.served > served ? null : `a read at ${board.id} fails`)));
  }
  demandStability(run, leader);
  awaitRest(run);
  endings[cluster.setup.trial](cluster, run, leader);
}

const heartbeatsAndEntries: readonly Message["type"][] = ["heartbeat", "append", "announce", "fetchReply"];

const endings: Record<HostileEndingName, (cluster: HostileCluster, run: FairRun, leader: Board) => void> = {
  transfer(_cluster, run, leader) {
    const to = leader.raft.configuration.voters.find((id) => id !== leader.id);
    if (to === undefined) return;
    run.execute(leader, { kind: "propose", bytes: 1 });
    run.execute(leader, { kind: "transfer", to });
    if (awaitRest(run).id !== to) demand(`${to} does not take over from ${leader.id}`);
  },

  /** All boards become members, and then the last two the only voters. */
  changeMembers(cluster, run, leader) {
    const { boards } = cluster.setup;
    run.execute(leader, { kind: "leaveJoint" });
    for (const voters of [leader.raft.configuration.voters, boards.slice(-2)]) {
      const learners = boards.filter((id) => !voters.includes(id));
      run.execute(awaitRest(run), { kind: "changeMembers", voters, learners, autoLeave: true });
      const { configuration } = awaitRest(run).raft;
      if (`${configuration.voters}/${configuration.learners}` === `${voters}/${learners}`) continue;
      demand(`the members do not change to the voters [${voters.join(", ")}]`);
    }
  },

  /** The leader and as many others as possible are cut off. */
  isolate(_cluster, run, leader) {
    const failed = spareBoards(leader, [leader, ...run.boards]);
    run.isCut = ({ from, to }) => failed.some(({ id }) => id === from || id === to);
    demandLeader(run, failed);
  },

  /** These boards still send, so the leader must notice that it has no majority (§6.2). */
  cutIncoming(_cluster, run, leader) {
    const failed = spareBoards(leader, [leader, ...run.boards]);
    run.isCut = ({ to }) => failed.some(({ id }) => id === to);
    demandLeader(run, failed);
  },

  /** Boards that miss the leader's heartbeats and entries must not depose it while it has a majority (§4.2.3, §9.6). */
  cutFollowers(_cluster, run, leader) {
    const others = run.boards.filter((board) => board !== leader);
    const failed = spareBoards(leader, others);
    run.isCut = ({ type, to }) => heartbeatsAndEntries.includes(type) && failed.some(({ id }) => id === to);
    demandStability(run, leader);
    demandCommit(run, leader);
  },

  /** The followers' disks take an election timeout while clients write. Then as many as possible hang, and the leader restarts. */
  stall(_cluster, run, leader) {
    run.stalled = run.boards.filter((board) => board !== leader);
    run.isBusy = true;
    demandStability(run, leader);
    run.isBusy = false;
    run.stalled = spareBoards(leader, run.boards);
    run.execute(leader, { kind: "propose", bytes: 1 });
    run.execute(leader, { kind: "restart", records: 0 });
    demandLeader(run);
  },
};

/** The first of these boards that can all fail without the loss of the leader's quorum. */
function spareBoards({ raft }: Board, boards: readonly Board[]): readonly Board[] {
  const spare: Board[] = [];
  for (const board of boards) {
    const works = (voter: string): boolean => voter !== board.id && !spare.some(({ id }) => id === voter);
    if (isQuorum(raft.configuration, works)) spare.push(board);
  }
  return spare;
}

function demandStability(run: FairRun, { id, raft }: Board): void {
  const { term } = raft;
  run.passElectionTimeout();
  if (raft.role !== "leader" || raft.term !== term) demand(`${id} loses term ${term} although it has a majority`);
}

function demandLeader(run: FairRun, failed: readonly Board[] = []): void {
  const working = run.boards.filter((board) => !failed.includes(board));
  const find = () => working.find(({ raft }) => raft.role === "leader" && raft.commitIndex === raft.lastIndex);
  demand(run.waitFor(() => (find() === undefined ? "a working majority has no leader" : null)));
  const leader = find();
  if (leader !== undefined) demandCommit(run, leader);
}

function demandCommit(run: FairRun, leader: Board): void {
  const { lastIndex } = leader.raft;
  run.execute(leader, { kind: "propose", bytes: 1 });
  demand(run.waitFor(() => (leader.raft.appliedIndex > lastIndex ? null : `${leader.id} commits no command`)));
}

function demand(missing: string | null): void {
  if (missing !== null) report("a healed cluster serves", missing);
}

/** Returns the leader once nothing is pending. */
function awaitRest(run: FairRun): Board {
  const leaders = () => run.boards.filter(({ raft }) => raft.role === "leader");
  const missing = run.waitFor(() => {
    const [leader, rival] = leaders();
    return leader === undefined || rival !== undefined ? "no single leader" : unfinished(run, leader);
  });
  const [leader] = leaders();
  return missing === null && leader !== undefined ? leader : report("a healed cluster comes to rest", `${missing}`);
}

function waitingRead({ reads }: HostileCluster, { boards }: FairRun): string | null {
  const reading = boards.find((board) => reads.waitingAt(board) > 0);
  return reading === undefined ? null : `a read waits at ${reading.id}`;
}

function unfinished(run: FairRun, leader: Board): string | null {
  const { lastIndex } = leader.raft;
  for (const { id, raft, process } of membersOf(leader, run)) {
    if (raft.leader !== leader.id) return `${id} does not follow ${leader.id}`;
    if (process.machine.state.index !== lastIndex) return `${id} has not applied entry ${lastIndex}`;
    if (process.held.length > 0 || raft.durableIndex < lastIndex) return `${id} waits for its idle disk`;
    for (const [name, count] of Object.entries(raft.pending)) if (count !== 0) return `${id} has ${name}: ${count}`;
  }
  return null;
}

/** The leader, and the boards that get its log. */
function membersOf(leader: Board, { boards }: FairRun): readonly Board[] {
  const { voters, votersOutgoing, learners } = leader.raft.configuration;
  const members = [leader.id, ...voters, ...votersOutgoing, ...learners];
  return boards.filter(({ id }) => members.includes(id));
}
