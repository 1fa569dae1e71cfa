/** Looks at the sockets and files that a program has open, for the ways in which it can escape a fault. Only on Linux. */

import { constants, readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { isWithin, orElse } from "../../../base/file-system.ts";
import type { BypassWay } from "../bypass.ts";

const { O_APPEND, O_RDWR, O_WRONLY } = constants;

/** A line of `/proc/net/tcp` or one of its siblings. */
type InternetSocket = { readonly ports: readonly string[]; readonly isListening: boolean; readonly inode: string };

/** A file that a program has open. `appends` if it writes only at the end, as to a log. */
export type OpenFile = {
  readonly path: string;
  readonly reads: boolean;
  readonly writes: boolean;
  readonly appends: boolean;
};

type Descriptor = { readonly pid: number; readonly descriptor: string; readonly target: string };

/**
 * @param pids All processes of the program.
 * @param files The result of `findOpenFiles`.
 * @param isJournaled Whether the preload records if the program reads a file to which it appends.
 */
export function findBypasses(
  pids: readonly number[],
  files: readonly OpenFile[],
  isJournaled: boolean,
): readonly BypassWay[] {
  const inodes = new Set(descriptorsOf(pids).flatMap(({ target }) => /^socket:\[(\d+)]$/.exec(target)?.[1] ?? []));
  const database = files.find(({ reads, writes, appends }) => reads && writes && !(appends && isJournaled));
  const sockets = inodes.size === 0 ? null : socketUse(`/proc/${pids[0]}/net`, inodes);
  return [
    ...(sockets === null ? [] : [{ way: sockets }]),
    ...(database === undefined ? [] : [{ way: "outside files", file: database.path } as const]),
  ];
}

/** The regular files that these processes have open outside some folders. A temporary file has no name. */
export function findOpenFiles(pids: readonly number[], ownFolders: readonly string[]): readonly OpenFile[] {
  return descriptorsOf(pids)
    .filter(
      ({ target }) => /^\/(?!(dev(?!\/shm\/)|proc|sys)\/)/.test(target) && !/\(deleted\)$|\/hsperfdata_/.test(target),
    )
    .filter(({ target }) => !ownFolders.some((folder) => isWithin(target, folder)))
    .filter(({ target }) => orElse(() => statSync(target).isFile(), false))
    .map((open) => ({ path: open.target, ...accessOf(open) }));
}

function descriptorsOf(pids: readonly number[]): readonly Descriptor[] {
  return pids.flatMap((pid) =>
    orElse(() => readdirSync(`/proc/${pid}/fd`), [])
      .filter((descriptor) => Number(descriptor) > 2)
      .map((descriptor) => ({
        pid,
        descriptor,
        target: orElse(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`), ""),
      })),
  );
}

/** The test's clients use no sockets, so a connection to a node's port comes from another node. Linux lists it for a minute after its end. */
function socketUse(folder: string, inodes: ReadonlySet<string>): "connections" | "sockets" | null {
  const tcp = ["tcp", "tcp6"].flatMap((table) => internetSockets(`${folder}/${table}`));
  const udp = ["udp", "udp6"].flatMap((table) => internetSockets(`${folder}/${table}`));
  const own = [...tcp, ...udp].filter(({ inode }) => inodes.has(inode));
  const served = new Set(own.flatMap(({ isListening, ports }) => (isListening ? ports.slice(0, 1) : [])));
  if (tcp.some(({ isListening, ports }) => !isListening && ports.some((port) => served.has(port))))
    return "connections";
  // The launcher tsx talks to its child through a named socket.
  const named = rowsOf(`${folder}/unix`).filter(([, , , , , , , path = ""]) => path !== "" && !/\/tsx-/.test(path));
  return own.length > 0 || named.some(([, , , , , , inode = ""]) => inodes.has(inode)) ? "sockets" : null;
}

function internetSockets(table: string): readonly InternetSocket[] {
  return rowsOf(table).map(([, local = "", remote = "", state, , , , , , inode = ""]) => ({
    ports: [local.slice(-4), remote.slice(-4)],
    isListening: state === "0A",
    inode,
  }));
}

function rowsOf(table: string): readonly (readonly string[])[] {
  const [_header, ...lines] = orElse(() => readFileSync(table, "latin1").trim().split("\n"), []);
  return lines.map((line) => line.trim().split(/\s+/));
}

function accessOf({ pid, descriptor }: Descriptor): Omit<OpenFile, "path"> {
  const info = orElse(() => readFileSync(`/proc/${pid}/fdinfo/${descriptor}`, "latin1"), "");
  const flags = Number.parseInt(/^flags:\s*(\d+)/m.exec(info)?.[1] ?? "0", 8);
  const has = (flag: number): boolean => (flags & flag) !== 0;
  return { reads: !has(O_WRONLY), writes: has(O_WRONLY | O_RDWR), appends: has(O_APPEND) };
}
