/** Reads the tables of sockets in `/proc`. They are empty except on Linux. */

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { SocketAddress } from "node:net";
import { orElse } from "../../../base/file-system.ts";
import type { Endpoint } from "../../../bench/local/link.ts";

/** A socket for TCP or UDP. The `remote` port is 0 unless it is connected. Linux lists a connection for a minute after its end. */
export type InternetSocket = {
  readonly local: Endpoint;
  readonly remote: Endpoint;
  readonly isListening: boolean;
  readonly inode: string;
};

/** A Unix socket of a server. */
export type NamedSocket = { readonly inode: string; readonly path: string; readonly isConnected: boolean };

/** The sockets in the network namespace of a process, for IPv4 and IPv6. */
export function internetSockets(protocol: "tcp" | "udp", pid: number | "self" = "self"): readonly InternetSocket[] {
  return [...rowsOf(pid, protocol), ...rowsOf(pid, `${protocol}6`)].map(
    ([, local = "", remote = "", state, , , , , , inode = ""]) => ({
      local: endpointOf(local),
      remote: endpointOf(remote),
      isListening: state === "0A",
      inode,
    }),
  );
}

/** The Unix sockets that have a path: those that listen, and those that they have accepted. */
export function namedSockets(pid: number | "self" = "self"): readonly NamedSocket[] {
  const all = rowsOf(pid, "unix").map(([, , , , , state, inode = "", path = ""]) => ({
    inode,
    path,
    isConnected: state === "03",
  }));
  // The launcher tsx talks to its child through a named socket.
  return all.filter(({ path }) => path !== "" && !/\/tsx-/.test(path));
}

/** The inode of the other end of each connected Unix socket. `/proc` lacks these, so it is `null` without the program `ss`. */
export function unixPeers(): ReadonlyMap<string, string> | null {
  const { status, stdout } = spawnSync("ss", ["-xn"], { encoding: "latin1", timeout: 5_000 });
  if (status !== 0) return null;
  return new Map(Array.from(stdout.matchAll(/ (\d+) +\* (\d+) *$/gm), ([, own = "", peer = ""]) => [own, peer]));
}

function rowsOf(pid: number | "self", table: string): readonly (readonly string[])[] {
  const [_header, ...lines] = orElse(() => readFileSync(`/proc/${pid}/net/${table}`, "latin1").trim().split("\n"), []);
  return lines.map((line) => line.trim().split(/\s+/));
}

/** An address consists of little-endian words. One of IPv4 stays so on a socket for IPv6. */
function endpointOf(text: string): Endpoint {
  const [words = "", portDigits = ""] = text.split(":");
  const bytes = Buffer.from(words.replace(/^0{16}FFFF0000/, ""), "hex").swap32();
  const port = Number.parseInt(portDigits, 16);
  if (bytes.length === 4) return { host: bytes.join("."), port };
  const address = bytes.toString("hex").replace(/(.{4})(?!$)/g, "$1:");
  return { host: new SocketAddress({ address, family: "ipv6" }).address, port };
}
