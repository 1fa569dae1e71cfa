/** One replica on a disk in memory, for tests that inject the messages of its peers and clients. */

import { createMachines } from "../machine/machines.ts";
import type { Save, Snapshot } from "../raft/index.ts";
import { createRandom } from "../random.ts";
import { formatStorage } from "../storage/index.ts";
import { MemoryDisk } from "../storage/memory-disk.fixture.ts";
import type { PeerMessage, Reply } from "../transport/protocol.ts";
import { defaultReplicaOptions, type ReplicaOptions } from "./options.ts";
import { Replica } from "./replica.ts";
import { correctRules } from "./settings.ts";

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
) {
  const sent: PeerMessage[] = [];
  const replies: Reply[] = [];
  /** The replies to requests of the board's own client. */
  const forwarded: Reply[] = [];
  const saves: Save[] = [];
  const snapshots: Snapshot[] = [];
  const ignore = (): void => undefined;
  let nowUs = 0;
  const replica = new Replica({
    board,
    cluster: "c",
    founders: boards,
    boards,
    clock: { monotonicUs: () => nowUs, wallMs: () => 0 },
    disk,
    wire: {
      send: (_to, message) => sent.push(message),
      reply: (_via, reply) => replies.push(reply),
      takeRequests: ignore,
      publishStatus: ignore,
      forwardReply: (reply) => forwarded.push(reply),
    },
    random: createRandom(1),
    options,
    machines: createMachines,
    ...correctRules,
    observer: {
      event: ignore,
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
  return { replica, disk, sent, replies, forwarded, saves, snapshots, pass };
}
