/** Decides for the kernel's guard whether a call on a socket stays within the test, and records each one that does not. */

import { readlinkSync, realpathSync } from "node:fs";
import { constants } from "node:os";
import { basename, resolve } from "node:path";
import type { GuardNote, GuardRules } from "../../../../device/program/protocol/guard.ts";
import sharedRules from "../../../../device/program/virtual-time/guard/rules.cjs";
import { orElse } from "../../../base/file-system.ts";
import { processesWith } from "../process/daemons.ts";
import { familyOf } from "../process/meter.ts";
import { socketInodesOf } from "../process/open-resources.ts";
import { internetSockets, namedSockets } from "../process/socket-table.ts";
import { addressesOf, type InternetAddress, redirect } from "./call-arguments.ts";
import { type CallFilter, type HeldCall, usesUdp } from "./seccomp.ts";

const { addressText, classify, launcherSocket } = sharedRules;
const { ECONNREFUSED, ENETUNREACH, ENOENT } = constants.errno;
const allowed = 0;
const dnsPort = 53;
/** Linux chooses ports from this one on for sockets that ask for none. */
const ephemeralPortMin = 32_768;

/** Through these, the C library looks up users and writes the system's log. */
const systemSocket = /^(?:\/var)?\/run\/(?:nscd|systemd|dbus)\/|^\/var\/lib\/sss\/|^\/dev\/log$/;
/** Without this one, the C library asks the name server, which records the name. */
const resolverSocket = /^\/run\/systemd\/resolve\//;

/** The judge of one start of a node. Its results are an `errno`, or 0 for a call that may go on. */
export class SocketJudge {
  readonly #rules: GuardRules;
  readonly #mark: string;
  readonly #filter: CallFilter;
  readonly #record: (note: GuardNote) => void;
  /** The addresses at which a node was found. A search reads the descriptors of all nodes, so it must be rare. */
  readonly #served = new Set<string>();
  /** The inodes of the listening sockets that no node had at a search. */
  readonly #foreign = new Set<string>();

  /** @param mark A `NAME=value` with which all nodes of the run were started. */
  constructor(rules: GuardRules, mark: string, filter: CallFilter, record: (note: GuardNote) => void) {
    this.#rules = rules;
    this.#mark = mark;
    this.#filter = filter;
    this.#record = record;
  }

  judge(call: HeldCall): number {
    const results = addressesOf(call).map((address) =>
      "path" in address ? this.#judgeUnix(call, address.path) : this.#judgeInternet(call, address),
    );
    return results.find((result) => result !== allowed) ?? allowed;
  }

  #judgeInternet(call: HeldCall, address: InternetAddress): number {
    const { host, port } = address;
    // The C library connects to port 0 to sort the results of a lookup.
    if (port === 0) return allowed;
    if (call.name === "bind") return this.#allow(port);
    const kind = port === dnsPort ? (this.#rules.nameServerPort ?? "named") : classify(this.#rules, host, port);
    if (typeof kind === "number" && this.#filter.isHeld(call)) redirect(call, address, kind);
    if (typeof kind === "number" || kind === "named") return allowed;
    const refused = addressText(host, port);
    if (kind === "remote") return this.#refuse({ refused }, ENETUNREACH);
    const protocol = usesUdp(call) ? "udp" : "tcp";
    const owner = this.#ownerOf(`${protocol} ${refused}`, () => listenersAt(protocol, address, call.tid));
    if (owner === "node") return this.#allow(port);
    if (owner === "other") return this.#refuse({ refused }, ECONNREFUSED);
    if (protocol === "tcp") return this.#refuse({ refused, unlessServed: port }, ECONNREFUSED);
    // A datagram for a closed port vanishes. One for an ephemeral port is the reply to a socket that has been closed.
    if (port < ephemeralPortMin) this.#record({ refused, unlessServed: port });
    return allowed;
  }

  #judgeUnix({ name, tid }: HeldCall, given: string): number {
    const path = given.startsWith("@") ? given : resolve(readlinkSync(`/proc/${tid}/cwd`), given);
    if (name === "bind") return this.#allow(path);
    if (resolverSocket.test(path) && this.#rules.nameServerPort !== undefined) return ENOENT;
    const real = orElse(() => realpathSync(path), path);
    if (systemSocket.test(path) || launcherSocket.test(path)) return allowed;
    // The table has each path as its server has spelled it, perhaps relative to a folder that is not known.
    const isSame = (bound: string): boolean =>
      bound.startsWith("/") ? orElse(() => realpathSync(bound), bound) === real : basename(bound) === basename(path);
    const listeners = () => namedSockets(tid).filter((socket) => !socket.isConnected && isSame(socket.path));
    const owner = this.#ownerOf(path, listeners);
    if (owner === "node") return this.#allow(path);
    return this.#refuse({ refused: path, unlessServed: owner === "none" ? path : undefined }, ENOENT);
  }

  #ownerOf(address: string, findListeners: () => readonly { readonly inode: string }[]): "node" | "other" | "none" {
    if (this.#served.has(address)) return "node";
    const inodes = findListeners().map(({ inode }) => inode);
    if (inodes.length === 0) return "none";
    if (inodes.every((inode) => this.#foreign.has(inode))) return "other";
    // A process may have overwritten its environment with a title.
    const own = socketInodesOf([...new Set(processesWith(this.#mark).flatMap(familyOf))]);
    if (inodes.some((inode) => own.has(inode))) {
      this.#served.add(address);
      return "node";
    }
    // A node may have died during the search.
    if (findListeners().length === 0) return "none";
    for (const inode of inodes) this.#foreign.add(inode);
    return "other";
  }

  #allow(served: number | string): number {
    this.#record({ served });
    return allowed;
  }

  #refuse(note: GuardNote, errno: number): number {
    this.#record(note);
    return errno;
  }
}

/** The sockets that would get a connection or a datagram for an address of this machine. */
function listenersAt(protocol: "tcp" | "udp", { host, port }: InternetAddress, tid: number) {
  const target = { "0.0.0.0": "127.0.0.1", "::": "::1" }[host] ?? host;
  const hosts = [target, "::", ...(target.includes(":") ? [] : ["0.0.0.0"])];
  return internetSockets(protocol, tid).filter(
    ({ local, isListening }) =>
      (isListening || protocol === "udp") && local.port === port && hosts.includes(local.host),
  );
}
