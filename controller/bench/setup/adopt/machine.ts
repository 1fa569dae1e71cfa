/** Reads the state of a running machine, and changes nothing. */

import type { BoardConfiguration } from "../../../../device/board/configuration/configuration.ts";
import { parseJson } from "../../../../device/json.ts";
import { parseBootRecord } from "../../../../device/storage/boot-record.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { type AuthorityId, authorityIdOf } from "../../keys/authority-id.ts";
import { isNewEnough } from "../cards/node-archive.ts";
import { configurationIn } from "../deploy/address-book.ts";
import type { Route, Session } from "./session.ts";

/** What decides whether and how a machine is adopted. */
export type Machine = Route & {
  /** Differs between machines, even if their cards are copies. */
  readonly identity: string;
  readonly hostName: string;
  readonly addresses: readonly string[];
  /** As in the names of Node's archives, such as `linux-arm64`. */
  readonly platform: string;
  /** A Node that a board can use. */
  readonly node: { readonly version: string; readonly path: string } | null;
  /** Whether apt has a suitable Node, which would replace or hide no other. */
  readonly canInstallNode: boolean;
  readonly hostKeys: readonly string[];
  /** The TCP ports on which other programs than a board listen. */
  readonly usedPorts: readonly number[];
  readonly hasWifi: boolean;
  readonly freeMegabytes: number;
  /** `unused`: an initial member's log, with which no board has started. */
  readonly data: "none" | "unused" | "used";
  /** Whose log it has; `null` if none is readable. */
  readonly owner: { readonly cluster: string; readonly board: string; readonly member: string } | null;
  /** The id that tells its cluster from others of the same name; `null` if it has stored none. */
  readonly founding: string | null;
  /** The authority under which Adrift was last installed; `null` if it never was. */
  readonly authority: AuthorityId | null;
  /** Its `board.yaml`, if that is valid. */
  readonly settings: Settings | null;
  /** The data directory in its `board.yaml`, if it has one. */
  readonly dataPath: string | null;
  /** The folder of a first boot that is still to come. */
  readonly pendingCard: string | null;
};

/** A board's `board.yaml`. */
export type Settings = { readonly text: string; readonly configuration: BoardConfiguration };

/** Where the installer puts a board's data. */
export const dataPath = "/var/lib/adrift";

/** Precedes a command that must wait for an installer, which may have outlived its connection. */
export const afterInstaller: readonly string[] = ["flock", "--close", "/run/adrift-adopt.lock"];

const commands = {
  identity: "cat /proc/sys/kernel/random/boot_id; readlink /proc/self/ns/net",
  hostName: "uname -n",
  addresses: "hostname -I | xargs -n 1",
  architecture: "uname -m",
  // The service may execute only files below /usr and /opt/adrift. Agents run Node as root, so no other user may change it.
  nodes: `for node in $(readlink -e /opt/adrift/bin/node /usr/bin/node /usr/local/bin/node | grep -E '^/(usr|opt/adrift)/'); do
    [ -z "$(find "$node" "$(dirname "$node")" -maxdepth 0 ! -user root -o -perm /022 -o ! -perm -005)" ] &&
      echo "$("$node" --version) $node"
  done`,
  anyNode: "ls /usr/bin/node /usr/local/bin/node",
  release: ". /etc/os-release; echo $VERSION_ID",
  hostKeys: `sshd -T | sed -n 's/^hostkey //p' | xargs -n 1 ssh-keygen -y -P '' -f; cat /etc/ssh/ssh_host_*_key.pub`,
  ports: `cat /proc/net/tcp /proc/net/tcp6 | awk -v own="$(id -u adrift)" '$4 == "0A" && $8 != own { sub(/.*:/, "", $2); print $2 }'`,
  wifi: "cat /sys/class/net/wl*/operstate",
  free: "df -m --output=avail /opt | tail -n 1",
  data: `ls -A ${dataPath}/ | grep -vxF -e lost+found -e first-log`,
  bootRecord: `grep -a '^{' ${dataPath}/log/boot`,
  peers: `grep -a '^{' ${dataPath}/log/peers`,
  settings: "cat /etc/adrift/board.yaml",
  authority: `grep . /etc/adrift/keys/authority.pem || cat ${dataPath}-authority.pem`,
  dataPath: "sed -n 's/^data: *//p' /etc/adrift/board.yaml",
  pendingCard: "ls -d /boot/firmware/adrift /boot/adrift",
} as const;

/** Trixie has Node 20.19. */
const firstDebianWithNode = 13;
const architectures: Readonly<Record<string, string>> = { aarch64: "arm64", x86_64: "x64" };

/** @throws {BenchFailure} if the connection ends */
export async function inspect(session: Session, route: Route): Promise<Machine> {
  const script = Object.entries(commands).map(
    ([name, command]) => `{ ${command}; } 2>/dev/null | awk '{ print "${name}=" $0 }'`,
  );
  const lines = (await session.runAsRoot([...afterInstaller, "sh", "-c", script.join("\n")])).split("\n");
  const all = (name: keyof typeof commands): readonly string[] =>
    lines.filter((line) => line.startsWith(`${name}=`)).map((line) => line.slice(name.length + 1));
  const text = (name: keyof typeof commands): string => all(name).join("\n");
  const [version, path] = all("nodes").find(isNewEnough)?.split(" ") ?? [];
  return {
    ...route,
    identity: text("identity"),
    hostName: text("hostName").toLowerCase(),
    addresses: all("addresses"),
    platform: `linux-${architectures[text("architecture")] ?? text("architecture")}`,
    node: version === undefined || path === undefined ? null : { version, path },
    canInstallNode: text("anyNode") === "" && Number(text("release")) >= firstDebianWithNode,
    hostKeys: [...new Set(text("hostKeys").match(/^[\w@.-]+ [A-Za-z0-9+/=]+/gm))],
    usedPorts: all("ports").map((port) => Number.parseInt(port, 16)),
    hasWifi: all("wifi").includes("up"),
    freeMegabytes: Number.parseInt(text("free"), 10),
    data: stateOfData(all("data")),
    owner: parseBootRecord(parseJson(text("bootRecord"))),
    founding: /^\{"founding":"([^"]+)"/.exec(text("peers"))?.[1] ?? null,
    authority: authorityIdOf(text("authority")),
    settings: parseSettings(text("settings")),
    dataPath: all("dataPath")[0] ?? null,
    pendingCard: all("pendingCard")[0] ?? null,
  };
}

/** Returns `null` if the text is not a board's configuration. */
export function parseSettings(text: string): Settings | null {
  try {
    return { text, configuration: configurationIn(text) };
  } catch (error) {
    if (error instanceof BenchFailure) return null;
    throw error;
  }
}

/** The board whose data a machine has. Its settings stand in for a damaged boot record. */
export function boardOnDisk({ data, owner, settings }: Machine): string | null {
  return data === "none" ? null : (owner?.board ?? settings?.configuration.board ?? null);
}

/** Those of the host names that the machine cannot resolve. */
export async function unresolvedOn(session: Session, hosts: readonly string[]): Promise<readonly string[]> {
  const script = 'for host; do getent ahosts "$host" >/dev/null || echo "$host" & done; wait';
  const lines = (await session.runAsRoot(["sh", "-c", script, "sh", ...hosts])).split("\n");
  return hosts.filter((host) => lines.includes(host));
}

/** A board adds its boot number and its lock before it opens the log. */
function stateOfData(names: readonly string[]): Machine["data"] {
  if (names.length === 0) return "none";
  return names.every((name) => name === "log") ? "unused" : "used";
}
