/** Reads the state of a running machine, and changes nothing. */

import { type AuthorityId, authorityIdOf } from "../../../keys/authority-id.ts";
import { readNodeScript } from "../../node/node-script.ts";
import { askAll, dataPath, type Installation, readInstallation } from "./installation.ts";
import type { Route, Session } from "./session.ts";

/** What decides whether and how a machine is adopted. */
export type Machine = Route & Installation & System;

type System = {
  readonly hostName: string;
  readonly addresses: readonly string[];
  /** As in the names of Node's archives, such as `linux-arm64`. */
  readonly platform: string;
  /** The version of the Node that Adrift has installed; `null` without one that a board can use. */
  readonly node: string | null;
  readonly hostKeys: readonly string[];
  /** The TCP ports on which other programs than a board listen. */
  readonly usedPorts: readonly number[];
  readonly hasWifi: boolean;
  readonly freeMegabytes: number;
  readonly memoryBytes: number;
  /** The version of its board program; `null` without one that runs. */
  readonly version: string | null;
  /** The authority under which Adrift was last installed; `null` if it never was. */
  readonly authority: AuthorityId | null;
  /** The data directory in its `board.yaml`, if it has one. */
  readonly dataPath: string | null;
  /** The folder of a first boot that is still to come. */
  readonly pendingCard: string | null;
};

/** Precedes a command that must wait for an installer, which may have outlived its connection. */
export const afterInstaller: readonly string[] = ["flock", "--close", "/run/adrift-adopt.lock"];

const commands = {
  hostName: "uname -n",
  addresses: "hostname -I | xargs -n 1",
  architecture: "uname -m",
  node: `root=\n${readNodeScript()}\nown_node_version`,
  hostKeys: `sshd -T | sed -n 's/^hostkey //p' | xargs -n 1 ssh-keygen -y -P '' -f; cat /etc/ssh/ssh_host_*_key.pub`,
  ports: `cat /proc/net/tcp /proc/net/tcp6 | awk -v own="$(id -u adrift)" '$4 == "0A" && $8 != own { sub(/.*:/, "", $2); print $2 }'`,
  wifi: "cat /sys/class/net/wl*/operstate",
  free: "df -m --output=avail /opt | tail -n 1",
  memory: "awk '/^MemTotal:/ { print $2 }' /proc/meminfo",
  version: "/opt/adrift/bin/node /opt/adrift/board.mjs --version",
  authority: `grep . /etc/adrift/keys/authority.pem || cat ${dataPath}-authority.pem`,
  dataPath: "sed -n 's/^data: *//p' /etc/adrift/board.yaml",
  pendingCard: "ls -d /boot/firmware/adrift /boot/adrift",
} as const;

const architectures: Readonly<Record<string, string>> = { aarch64: "arm64", x86_64: "x64" };

/** @throws {BenchFailure} if the connection ends */
export async function inspect(session: Session, route: Route): Promise<Machine> {
  const run = (command: readonly string[]): Promise<string> => session.runAsRoot([...afterInstaller, ...command]);
  const output = await askAll(run, commands);
  const text = (name: keyof typeof commands): string => output[name].join("\n");
  return {
    ...route,
    ...(await readInstallation(run)),
    hostName: text("hostName").toLowerCase(),
    addresses: output.addresses,
    platform: `linux-${architectures[text("architecture")] ?? text("architecture")}`,
    node: /^v[\d.]+$/.exec(text("node"))?.[0] ?? null,
    hostKeys: [...new Set(text("hostKeys").match(/^[\w@.-]+ [A-Za-z0-9+/=]+/gm))],
    usedPorts: output.ports.map((port) => Number.parseInt(port, 16)),
    hasWifi: output.wifi.includes("up"),
    freeMegabytes: Number.parseInt(text("free"), 10),
    memoryBytes: Number(text("memory")) * 1_024,
    version: /^[\w.+-]{1,64}$/.exec(text("version"))?.[0] ?? null,
    authority: authorityIdOf(text("authority")),
    dataPath: output.dataPath[0] ?? null,
    pendingCard: output.pendingCard[0] ?? null,
  };
}
