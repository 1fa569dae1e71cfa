/** Looks at the sockets and files that a program has open, for the ways in which it can escape a fault. Only on Linux. */

import { constants, readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { isWithin, orElse } from "../../../base/file-system.ts";
import type { BypassWay } from "../bypass.ts";
import { internetSockets, namedSockets } from "./socket-table.ts";

const { O_APPEND, O_RDWR, O_WRONLY } = constants;

/** A file that a program has open. `appends` if it writes only at the end, as to a log. */
export type OpenFile = {
  readonly path: string;
  readonly reads: boolean;
  readonly writes: boolean;
  readonly appends: boolean;
};

type Descriptor = { readonly pid: number; readonly descriptor: string; readonly target: string };

/**
 * @param files The result of `findOpenFiles`.
 * @param isJournaled Whether the preload records if the program reads a file to which it appends.
 */
export function findFileBypasses(files: readonly OpenFile[], isJournaled: boolean): readonly BypassWay[] {
  const database = files.find(({ reads, writes, appends }) => reads && writes && !(appends && isJournaled));
  return database === undefined ? [] : [{ way: "outside files", file: database.path }];
}

/** For a program without forwarders. The test's clients use no sockets, so a connection to a node's port comes from another node. */
export function findSocketBypasses(pids: readonly number[]): readonly BypassWay[] {
  const inodes = socketInodesOf(pids);
  if (inodes.size === 0) return [];
  const tcp = internetSockets("tcp", pids[0]);
  const own = [...tcp, ...internetSockets("udp", pids[0])].filter(({ inode }) => inodes.has(inode));
  const served = new Set(own.flatMap(({ isListening, local }) => (isListening ? local.port : [])));
  if (tcp.some(({ isListening, local, remote }) => !isListening && (served.has(local.port) || served.has(remote.port))))
    return [{ way: "connections" }];
  return own.length > 0 || namedSockets(pids[0]).some(({ inode }) => inodes.has(inode)) ? [{ way: "sockets" }] : [];
}

/** The sockets of any kind that these processes have open. */
export function socketInodesOf(pids: readonly number[]): ReadonlySet<string> {
  return new Set(descriptorsOf(pids).flatMap(({ target }) => /^socket:\[(\d+)]$/.exec(target)?.[1] ?? []));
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

function accessOf({ pid, descriptor }: Descriptor): Omit<OpenFile, "path"> {
  const info = orElse(() => readFileSync(`/proc/${pid}/fdinfo/${descriptor}`, "latin1"), "");
  const flags = Number.parseInt(/^flags:\s*(\d+)/m.exec(info)?.[1] ?? "0", 8);
  const has = (flag: number): boolean => (flags & flag) !== 0;
  return { reads: !has(O_WRONLY), writes: has(O_WRONLY | O_RDWR), appends: has(O_APPEND) };
}
