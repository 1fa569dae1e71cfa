/**
 * Raspberry Pi OS since the end of 2025: cloud-init reads three YAML files, until `first-boot.sh` switches it off. Raspberry Pi
 * Imager keeps the owner's settings in them, so they are edited in place.
 */

import { Document, isMap, isScalar, isSeq, parseDocument, stringify } from "yaml";
import { prefixLength } from "./network-files.ts";
import { type StockSystem, textOf } from "./system.ts";
import type { SystemChange, SystemSettings } from "./system-change.ts";

/** Makes cloud-init start `first-boot.sh`. */
export function changeCloudInit(system: StockSystem, settings: SystemSettings): SystemChange {
  const { hostname, address, card, commandLine } = settings;
  // cloud-init runs again only for an instance id that it has not seen.
  const instance = `adrift-${hostname}-${card}`;
  const notices: string[] = [];
  const open = (name: "user-data" | "meta-data" | "network-config", isUsable: Usable): Document => {
    const text = textOf(system, name);
    const document = parseDocument(text.replace(/^#cloud-config\s/, ""), yamlOptions);
    if (isMapping(document) && isUsable(document, text)) return document;
    if (/^\s*[^#\s]/m.test(text)) notices.push(`${name} cannot be extended, so all its settings are replaced.`);
    return new Document({}, yamlOptions);
  };
  const user = open("user-data", (document, text) => text.startsWith("#cloud-config") && hasLists(document));
  const network = open("network-config", (document) => document.getIn([...rootOf(document), "version"]) === "2");
  const meta = open("meta-data", () => true);
  notices.push(...editUserData(user, hostname), ...editNetwork(network, address));
  meta.set("instance-id", instance);
  meta.set("dsmode", "local");
  if (commandLine.includes("cloud-init=disabled")) notices.push("cloud-init=disabled is removed from cmdline.txt.");
  const otherWords = commandLine.replaceAll(/(^|\s)(ds=\S*|cloud-init=disabled)/g, "");
  const texts = {
    "network-config": yamlOf(network),
    "meta-data": yamlOf(meta),
    "cmdline.txt": `${otherWords} ds=nocloud;i=${instance}\n`,
    "user-data": `#cloud-config\n${yamlOf(user)}`,
  };
  return { texts, notices };
}

type Usable = (document: Document, text: string) => boolean;

/** Every scalar stays the text that it is. Otherwise a password of digits would be written back as a rounded number. */
const yamlOptions = { schema: "failsafe" } as const;

/** cloud-init reads YAML 1.1, in which a board's name such as `no` or `on` needs quotes. */
function nodeOf(value: unknown): unknown {
  return parseDocument(stringify(value, { version: "1.1" }), yamlOptions).contents;
}

/** Imager writes the bytes of a Wi-Fi's name as escapes. cloud-init rejects some of them unless they stay escaped. */
function yamlOf(document: Document): string {
  return document
    .toString({ lineWidth: 0 })
    .replaceAll(/[\x7f-\x9f]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16)}`);
}

const installer = "/boot/firmware/adrift/install-first-boot.sh";

const commands = {
  bootcmd: [
    // The system's dialog for a first user waits for a keyboard, and cloud-init runs `runcmd` only after that dialog
    // (`debian/userconf-pi.userconfig.service` and `userconf-service` in RPi-Distro/userconf-pi).
    "systemctl stop --no-block userconfig.service || true",
    // cloud-init may never reach `runcmd`, for example if the installation of the owner's packages hangs.
    // systemd-run waits for its timer to start, even with --no-block. By default, that timer would wait for the end of `bootcmd`.
    "systemd-run --on-active=10min --timer-property=DefaultDependencies=no " +
      `--property=ConditionPathExists=${installer} sh ${installer} now || true`,
  ],
  runcmd: [["sh", installer, "now"]],
};

/** The settings that describe accounts, or apply to cloud-init's default account. */
const accountKeys = ["user", "users", "password", "chpasswd", "ssh_authorized_keys", "ssh_import_id", "system_info"];

function isMapping(document: Document): boolean {
  try {
    // Throws for all errors, also for an alias without its anchor.
    document.toString();
    return isMap(document.contents);
  } catch {
    return false;
  }
}

function hasLists(user: Document): boolean {
  return Object.keys(commands).every((key) => isSeq(user.get(key)) || !user.get(key));
}

/** Returns the notices. `first-boot.sh` adds our account, since cloud-init would lock the password of an existing one. */
function editUserData(user: Document, hostname: string): readonly string[] {
  const isOwners =
    isMap(user.contents) && user.contents.items.length > 0 && !String(user).includes("install-first-boot.sh");
  const formerName = user.get("hostname") || hostname;
  user.set("hostname", nodeOf(hostname));
  // Without these, a new instance gets new host keys, and a default account with a locked password.
  if (!user.has("ssh_deletekeys")) user.set("ssh_deletekeys", nodeOf(false));
  if (!accountKeys.some((key) => user.has(key))) user.set("users", []);
  const notices = Object.entries(commands).flatMap(([key, ours]) => prependCommands(user, key, ours));
  return [
    ...notices,
    ...(formerName === hostname ? [] : [`The host name ${String(formerName)} is replaced by ${hostname}.`]),
    ...(isOwners
      ? ["The other settings in user-data stay. If the card has booted before, they are applied once more."]
      : []),
  ];
}

/**
 * cloud-init joins a list into one script. Our commands come first, because the owner's may exit, reboot or hang.
 * Returns the notices.
 */
function prependCommands(user: Document, key: string, ours: readonly unknown[]): readonly string[] {
  const list = user.get(key);
  if (isSeq(list) && list.items.every(isCommand)) {
    const texts = ours.map((command) => JSON.stringify(command));
    list.items = [...ours, ...list.items.filter((item) => !texts.includes(JSON.stringify(item)))];
    return [];
  }
  user.set(key, user.createNode(ours));
  if (!isSeq(list)) return [];
  return [`${key} in user-data is replaced: an entry lacks quotes, so cloud-init would run none of its commands.`];
}

/** Without quotes, `echo a: b` is a mapping, and `true` is a boolean. */
function isCommand(item: unknown): boolean {
  const isPlain = isScalar(item) && item.type === "PLAIN";
  return isPlain ? !/^(true|false|yes|no|on|off|\d+)$/i.test(String(item.value)) : !isMap(item);
}

/** Returns the notices. */
function editNetwork(network: Document, address: string | null): readonly string[] {
  const root = rootOf(network);
  const ethernets = [...root, "ethernets"];
  const ethernet = address === null ? { dhcp4: true } : { dhcp4: false, addresses: [`${address}/${prefixLength}`] };
  const former = JSON.stringify(network.getIn([...ethernets, "eth0", "addresses"]));
  network.setIn([...root, "version"], nodeOf(2));
  if (!isMap(network.getIn(ethernets))) network.deleteIn(ethernets);
  network.setIn([...ethernets, "eth0"], nodeOf({ ...ethernet, optional: true }));
  const isKept = former === undefined || former === JSON.stringify(ethernet.addresses);
  return isKept ? [] : [`The addresses ${former} in network-config are replaced.`];
}

/** The outer key `network` is optional. */
function rootOf(network: Document): readonly string[] {
  return network.has("version") ? [] : ["network"];
}
