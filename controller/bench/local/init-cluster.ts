/**
 * Initializes the cluster in a data folder, and records its initial members in `bench.json`. Afterwards a board with an empty
 * disk gets no vote: it may have lost votes that it had cast, and must join with a new identity.
 */

import { mkdir, mkdtemp, readdir, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import * as z from "zod/mini";
import { recordsFolder } from "../../../device/backup/index.ts";
import {
  asideName,
  type FoundLog,
  findLog,
  isEmptyDataFolder,
  provision,
  requireNoRestore,
} from "../../../device/board/disk/data-folder.ts";
import { DataFolderError } from "../../../device/board/disk/data-folder-error.ts";
import { Folder } from "../../../device/board/disk/folder.ts";
import { retryWhileBusy } from "../../../device/board/disk/while-busy.mjs";
import { readTextFileOrNull } from "../../../device/board/text-file.ts";
import { parseJson } from "../../../device/json.ts";
import type { Copies } from "../../../device/removal/index.ts";
import type { Bench, NodeName } from "../../../hardware/bench.ts";
import { benchCommand } from "../../base/advice.ts";
import { BenchFailure } from "../../base/bench.ts";
import { commandText } from "../../base/command-text.ts";
import { adrift } from "../../base/invocation.ts";
import { readMembers, type StoredMembers } from "./stored-members.ts";

/** The boards with which a bench starts. */
export type ClusterMembers = {
  readonly founders: readonly NodeName[];
  /** Boards with an empty disk in an existing cluster. They ask to join. */
  readonly newcomers: readonly NodeName[];
  /** The partitions that only rejoining boards have. Those boards keep their records. */
  readonly onlyCopies: readonly Copies[];
};

const recordName = "bench.json";

const record = z.object({
  format: z.literal(1),
  cluster: z.string(),
  founders: z.array(z.string()),
  /** `founding`: some initial members may not have their files yet, and none has ever run. */
  state: z.enum(["founding", "founded"]),
});

type ClusterRecord = z.output<typeof record>;

/**
 * Initializes the cluster in a new folder, or reads the initial members of an existing one.
 *
 * @param rejoin the boards whose data is first moved to `set-aside/`
 * @param onRemoved called for each removed board that the bench still has, or whose folder was just moved there
 * @throws {BenchFailure} if the cluster in the folder is not this bench's
 * @throws {DataFolderError} if the folder contains unknown files
 */
export async function initCluster(
  folder: string,
  bench: Bench,
  rejoin: readonly NodeName[] = [],
  onRemoved: (board: NodeName, movedTo: string | null) => void = () => undefined,
): Promise<ClusterMembers> {
  for (const name of await readdir(folder)) await requireNoRestore(join(folder, name));
  const logs = await logsIn(folder);
  const known = readRecord(folder) ?? (await (logs.size === 0 ? begin(folder, bench) : adopt(folder, bench, logs)));
  const stored = await readMembers(folder, known, [...logs.keys()]);
  checkMembers(folder, bench, known, logs, stored);
  if (known.state === "founding") await complete(folder, known);
  else requireData(folder, logs);
  const rejoining = [...logs.keys()].filter((board) => rejoin.includes(board));
  const onlyCopies = await prepareRejoin(folder, stored, rejoining);
  const names = bench.boards.map(({ name }) => name);
  for (const board of stored.removed) {
    if (names.includes(board)) onRemoved(board, null);
    else if (logs.has(board)) onRemoved(board, await setAside(folder, [board]));
  }
  const isNew = (name: NodeName) =>
    logs.has(name) ? rejoin.includes(name) : !(known.state === "founding" && known.founders.includes(name));
  return {
    founders: known.founders,
    newcomers: names.filter((name) => isNew(name) && !stored.removed.includes(name)),
    onlyCopies,
  };
}

/** Records the initial members before any of them gets its files. */
async function begin(folder: string, { cluster, boards }: Bench): Promise<ClusterRecord> {
  const founders = boards.map(({ name }) => name);
  for (const name of founders) {
    if (await isEmptyDataFolder(join(folder, name))) continue;
    throw new DataFolderError(
      `${join(folder, name)}: the folder is not empty, but contains no board's log. Move its content away, or choose another folder.`,
    );
  }
  const begun: ClusterRecord = { format: 1, cluster, founders, state: "founding" };
  await writeRecord(folder, begun);
  return begun;
}

/** Creates the files of all initial members. Existing ones are from an interrupted attempt, and no board has used them. */
async function complete(folder: string, begun: ClusterRecord): Promise<void> {
  const { cluster, founders } = begun;
  const makeReady = async (board: NodeName) => {
    await retryWhileBusy(() => rm(join(folder, board, "log"), { recursive: true, force: true }));
    await provision(join(folder, board), { cluster, board, founders });
  };
  await Promise.all(founders.map(makeReady));
  await writeRecord(folder, { ...begun, state: "founded" });
}

/** Creates the record for boards that ran before records existed. All of them must be present and match the bench. */
async function adopt(folder: string, { name, cluster, boards }: Bench, logs: Logs): Promise<ClusterRecord> {
  const founders = boards.map((board) => board.name);
  const others = [...logs.values()].filter((log) => log !== "unreadable" && log.cluster !== cluster);
  const isWhole = logs.size === founders.length && founders.every((board) => logs.has(board)) && others.length === 0;
  if (!isWhole) {
    throw new BenchFailure(
      `${folder} contains boards (${[...logs.keys()].join(", ")}), but no ${recordName} with the initial members of their cluster, and they ` +
        `are not those of ${name} (${founders.join(", ")}, cluster ${cluster}). Start it once with the bench of these ` +
        "boards, or choose another folder.",
    );
  }
  const adopted: ClusterRecord = { format: 1, cluster, founders, state: "founded" };
  await writeRecord(folder, adopted);
  return adopted;
}

function checkMembers(
  folder: string,
  { name, cluster, boards }: Bench,
  known: ClusterRecord,
  logs: Logs,
  stored: StoredMembers,
): void {
  if (known.cluster !== cluster) {
    throw new BenchFailure(
      `${folder} holds the cluster ${known.cluster}, but the cluster of ${name} is ${cluster}. Start the bench of that ` +
        "cluster, or choose another folder.",
    );
  }
  const missing = (names: readonly NodeName[]) => names.filter((each) => !boards.some((board) => board.name === each));
  const members = missing(stored.members);
  if (members.length > 0) {
    throw new BenchFailure(
      `${folder} holds a cluster with the members ${stored.members.join(", ")}, but ${name} has no ${members.join(", ")}. Nothing was changed. ` +
        `Start a bench that has all of them. To shrink the cluster, then run "${adrift} members remove ${commandText(members)}".`,
    );
  }
  const others = missing([...logs.keys()]).filter((board) => !stored.removed.includes(board));
  if (others.length > 0) {
    throw new BenchFailure(
      `${folder} contains data of ${others.join(", ")}, but ${name} has no such board. Start a bench ` +
        `with this board, or move ${join(folder, others[0] ?? "")} to another place.`,
    );
  }
}

/** Sets the data of these boards aside, except for records that no other board has. Returns the partitions of those. */
async function prepareRejoin(
  folder: string,
  stored: StoredMembers,
  rejoining: readonly NodeName[],
): Promise<readonly Copies[]> {
  if (rejoining.length === 0) return [];
  const { hasMajority, onlyCopies } = await stored.without(rejoining);
  if (!hasMajority) {
    throw new BenchFailure(
      `Without the data of ${rejoining.join(", ")}, no majority in ${folder} could admit a board again. Nothing was changed. ` +
        `Let fewer boards rejoin. If the data of a majority is lost for good, use "${benchCommand("recover", "--data", folder)}".`,
    );
  }
  const moved = rejoining.map(async (board) => {
    if (!onlyCopies.some(({ missing }) => missing.includes(board))) return [board];
    return (await readdir(join(folder, board))).flatMap((name) => (name === recordsFolder ? [] : join(board, name)));
  });
  await setAside(folder, (await Promise.all(moved)).flat());
  return onlyCopies;
}

/** Moves these paths, which are relative to `folder`, into a new folder, and returns that. */
async function setAside(folder: string, moved: readonly string[]): Promise<string> {
  await mkdir(join(folder, asideName), { recursive: true });
  const place = await mkdtemp(join(folder, asideName, `${new Date().toISOString().slice(0, 10)}-`));
  for (const path of moved) {
    await mkdir(dirname(join(place, path)), { recursive: true });
    await retryWhileBusy(() => rename(join(folder, path), join(place, path)));
  }
  return place;
}

/** If all boards have lost their data, no member is left that could accept them. */
function requireData(folder: string, logs: Logs): void {
  if (logs.size > 0) return;
  throw new BenchFailure(
    `${folder} holds a cluster whose boards have all lost their data. To start a new one there, remove ` +
      `${join(folder, recordName)} too, or choose another folder.`,
  );
}

type Logs = ReadonlyMap<NodeName, Exclude<FoundLog, "none">>;

/** The boards' logs, by the names of their folders. */
async function logsIn(folder: string): Promise<Logs> {
  const logs = new Map<NodeName, Exclude<FoundLog, "none">>();
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    // The folder may be a mount point, where only root can read this entry.
    if (entry.name === "lost+found") continue;
    const log = entry.isDirectory() ? await findLog(join(folder, entry.name)) : "none";
    if (log !== "none") logs.set(entry.name, log);
  }
  return logs;
}

function readRecord(folder: string): ClusterRecord | null {
  const path = join(folder, recordName);
  const text = readTextFileOrNull(path);
  if (text === null) return null;
  const parsed = record.safeParse(parseJson(text));
  if (parsed.success) return parsed.data;
  throw new DataFolderError(
    `${path} does not contain the initial members of this cluster. If a newer version of Adrift wrote it, install that version; otherwise ` +
      "remove it, and start its bench with the folders of all boards.",
  );
}

async function writeRecord(path: string, content: ClusterRecord): Promise<void> {
  const folder = await Folder.open(path);
  try {
    await folder.replace(recordName, Buffer.from(`${JSON.stringify(content, null, 2)}\n`));
  } finally {
    await folder.close();
  }
}
