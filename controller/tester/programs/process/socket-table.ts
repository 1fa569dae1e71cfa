/** Reads the tables of sockets in `/proc`. They are empty except on Linux. */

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

/** The text of an address of 4 or 16 bytes. One of IPv4 stays so on a socket for IPv6. */
export function ipAddressOf(bytes: Buffer): string {
  const digits = bytes.toString("hex");
  if (/^(?:0{20}ffff)?.{8}$/.test(digits)) return bytes.subarray(-4).join(".");
  return new SocketAddress({ address: digits.replace(/(.{4})(?!$)/g, "$1:"), family: "ipv6" }).address;
}

function rowsOf(pid: number | "self", table: string): readonly (readonly string[])[] {
  const [_header, ...lines] = orElse(() => readFileSync(`/proc/${pid}/net/${table}`, "latin1").trim().split("\n"), []);
  return lines.map((line) => line.trim().split(/\s+/));
}

/** An address consists of little-endian words. */
function endpointOf(text: string): Endpoint {
  const [words = "", portDigits = ""] = text.split(":");
  return { host: ipAddressOf(Buffer.from(words, "hex").swap32()), port: Number.parseInt(portDigits, 16) };
}
