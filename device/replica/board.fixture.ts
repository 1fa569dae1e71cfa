/** One replica on a disk in memory, for tests that inject the messages of its peers and clients. */

import { createMachines } from "../machine/machines.ts";
import type { Configuration, Entry, Save, Snapshot } from "../raft/index.ts";
import { createRandom } from "../random.ts";
import { formatStorage } from "../storage/index.ts";
import { MemoryDisk } from "../storage/memory-disk.fixture.ts";
import type { PeerMessage, Reply } from "../transport/protocol.ts";
import type { ReplicaEvent, Status, Wire } from "./host.ts";
import { defaultReplicaOptions, type ReplicaOptions } from "./options.ts";
import { Replica } from "./replica.ts";
import { correctRules, type ReplicaSettings } from "./settings.ts";

/** The boards of the usual bench. */
export const threeBoards: readonly string[] = ["pi-1", "pi-2", "pi-3"];

/** A started board with its recorded output. */
export type Board = ReturnType<typeof startBoard>;

/** What a test changes in a board's host. */
export type HostChanges = Partial<Pick<ReplicaSettings, "machines" | "peersDisk">> & { readonly wire?: Partial<Wire> };

/** Creates a formatted disk for a board of cluster `c`. */
export function formattedDisk(board: string, founders?: readonly string[]): MemoryDisk {
  const disk = new MemoryDisk();
  formatStorage(disk, { cluster: "c", board, member: board, ...(founders && { founders }) }, () => undefined);
  disk.settle();
  return disk;
}

/** Starts a board and records its output. A board that is alone in its cluster is then the leader. */
export function startBoard(
  board: string,
  boards: readonly string[],
  disk: MemoryDisk = formattedDisk(board, boards),
  options: ReplicaOptions = defaultReplicaOptions,
  changes: HostChanges = {},
) {
  const sent: PeerMessage[] = [];
  const replies: Reply[] = [];
  /** The replies to requests of the board's own client. */
  const forwarded: Reply[] = [];
  const saves: Save[] = [];
  const snapshots: Snapshot[] = [];
  const events: ReplicaEvent[] = [];
  const statuses: Status[] = [];
  /** The arguments of `takeRequests`. */
  const subscriptions: boolean[] = [];
  const ignore = (): void => undefined;
  let nowUs = 0;
  const replica = new Replica({
    board,
    cluster: "c",
    founders: boards,
    boards,
    clock: { monotonicUs: () => nowUs, wallMs: () => 0 },
    disk,
    machines: createMachines,
    ...changes,
    wire: {
      send: (_to, message) => sent.push(message),
      reply: (_via, reply) => replies.push(reply),
      takeRequests: (wanted) => subscriptions.push(wanted),
      publishStatus: (status) => statuses.push(status),
      forwardReply: (reply) => forwarded.push(reply),
      ...changes.wire,
    },
    random: createRandom(1),
    options,
    ...correctRules,
    observer: {
      event: (event) => events.push(event),
      saving: (save) => saves.push(save),
      saved: ignore,
      restored: ignore,
      applied: ignore,
      compacted: (snapshot) => snapshots.push(snapshot),
    },
  });
  replica.start();
  disk.settle();
  if (boards.length === 1) {
    nowUs = replica.nextWakeUs();
    replica.wake();
    disk.settle();
    saves.length = 0;
  }
  const pass = (us: number): void => {
    nowUs += us;
  };
  /** Lets time pass as a host does, which wakes the replica only when it asks for that. */
  const runFor = (us: number): void => {
    const endUs = nowUs + us;
    for (let turn = 0; replica.nextWakeUs() <= endUs; turn += 1) {
      if (turn > 1_000) throw new Error("The replica asks to be woken again and again.");
      nowUs = Math.max(nowUs, replica.nextWakeUs());
      replica.wake();
      disk.settle();
    }
    nowUs = endUs;
  };
  return { replica, disk, sent, replies, forwarded, saves, snapshots, events, statuses, subscriptions, pass, runFor };
}

/** Starts pi-1 of three boards with changed options. */
export function startOneOfThree(options: Partial<ReplicaOptions> = {}, changes: HostChanges = {}): Board {
  return startBoard("pi-1", threeBoards, undefined, { ...defaultReplicaOptions, ...options }, changes);
}

/** Lets pi-1 win the next term with the vote of pi-2. Its first entry is not committed yet. */
export function elect(board: Board): Board {
  const { replica, disk } = board;
  const vote = { from: "pi-2", to: "pi-1", term: replica.status.term + 1, granted: true };
  disk.settle();
  replica.timeOut();
  replica.wake();
  for (const type of ["preVoteReply", "voteReply"] as const) {
    replica.receive({ type, ...vote });
    disk.settle();
  }
  if (replica.status.role !== "leader") throw new Error("The board must have won the election.");
  return board;
}

/** Lets these followers acknowledge the whole log of the leader pi-1. */
export function acknowledge({ replica, disk }: Board, followers: readonly string[] = ["pi-2", "pi-3"]): void {
  disk.settle();
  const { term, lastIndex: matchIndex } = replica.status;
  for (const from of followers) replica.receive({ type: "appendAccepted", from, to: "pi-1", term, matchIndex });
  disk.settle();
}

/** Sends the log of the leader pi-2 in term 1, without a stamp. A string is the data of a command. */
export function replicate(board: Board, log: readonly (Configuration | string)[], commit: number = log.length): void {
  const entries = log.map((content, at): Entry => {
    const position = { index: at + 1, term: 1 };
    return typeof content === "string"
      ? { kind: "command", ...position, data: content }
      : { kind: "configuration", ...position, configuration: content };
  });
  const route = { from: "pi-2", to: board.replica.status.member, term: 1 };
  board.replica.receive({ type: "append", ...route, prevIndex: 0, prevTerm: 0, entries, commit });
  board.disk.settle();
}

/** Requests a session, which adds one entry to a leader's log. */
export function register({ replica }: Board, request = 1): void {
  replica.request({ type: "register", client: "alice", request }, 0);
}
