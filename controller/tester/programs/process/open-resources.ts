/** Looks at the sockets and files that a program has open, for the ways in which it can escape a fault. Only on Linux. */

import { constants, readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { sep } from "node:path";
import { orElse } from "../../../base/file-system.ts";
import type { BypassWay } from "../bypass.ts";

/** A line of `/proc/net/tcp` or one of its siblings. */
type InternetSocket = { readonly ports: readonly string[]; readonly isListening: boolean; readonly inode: string };

/** @param pids All processes of the program. @param dataDirectory Its files in there are no bypass. */
export function findBypasses(pids: readonly number[], dataDirectory: string | undefined): readonly BypassWay[] {
  const open = pids.flatMap((pid) =>
    orElse(() => readdirSync(`/proc/${pid}/fd`), [])
      .filter((descriptor) => Number(descriptor) > 2)
      .map((descriptor) => ({
        pid,
        descriptor,
        target: orElse(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`), ""),
      })),
  );
  const inodes = new Set(open.flatMap(({ target }) => /^socket:\[(\d+)]$/.exec(target)?.[1] ?? []));
  const database = open.find(
    ({ pid, descriptor, target }) => !target.startsWith(dataDirectory + sep) && isDatabase(pid, descriptor, target),
  );
  const sockets = inodes.size === 0 ? null : socketUse(`/proc/${pids[0]}/net`, inodes);
  return [
    ...(sockets === null ? [] : [{ way: sockets }]),
    ...(database === undefined ? [] : [{ way: "outside files", file: database.target } as const]),
  ];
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

/** A log is open only for writing, and a temporary file has no name. */
function isDatabase(pid: number, descriptor: string, target: string): boolean {
  if (!/^\/(?!(dev|proc|sys)\/)/.test(target) || /\(deleted\)$|\/hsperfdata_/.test(target)) return false;
  const info = orElse(() => readFileSync(`/proc/${pid}/fdinfo/${descriptor}`, "latin1"), "");
  const flags = Number.parseInt(/^flags:\s*(\d+)/m.exec(info)?.[1] ?? "0", 8);
  return (flags & constants.O_RDWR) !== 0 && orElse(() => statSync(target).isFile(), false);
}
