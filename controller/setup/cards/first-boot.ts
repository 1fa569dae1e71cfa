/**
 * How a stock system becomes a board at its first boot. Each kind of system has its own way, and is recognized by the files
 * on its boot partition.
 */

import { stringify } from "yaml";
import { UserError } from "../../base/shell.ts";
import { type BootPartition, type CardFile, listRoot, readText } from "./boot-partition.ts";

/** The system on a boot partition. */
export type StockSystem = {
  readonly kind: keyof typeof titles;
  /** The content of `cmdline.txt` and `config.txt`. */
  readonly commandLine: string;
  readonly configuration: string;
};

/** The system's settings for a board. */
export type SystemSettings = {
  /** Its name on the network. */
  readonly hostname: string;
  /** A fixed IPv4 address; `null` with DHCP. */
  readonly address: string | null;
  /** The id of this writing of a card. */
  readonly card: string;
};

/** What messages call each kind of system. */
export const titles = {
  "cloud-init": "Raspberry Pi OS with cloud-init",
  firstrun: "Raspberry Pi OS with firstrun.sh",
  "adrift image": "an image of Adrift",
} as const;

/** Finds out which system a boot partition belongs to. @throws {UserError} if it is not known */
export async function readSystem(boot: BootPartition): Promise<StockSystem> {
  const names = new Set((await listRoot(boot)).map((name) => name.toLowerCase()));
  const textOf = (name: string): Promise<string> => (names.has(name) ? readText(boot, name) : Promise.resolve(""));
  const isOurs = names.has("adrift.image");
  if (!isOurs && !(names.has("cmdline.txt") && names.has("config.txt"))) {
    throw new UserError(
      `${boot.name} has a boot partition without cmdline.txt and config.txt: it is not Raspberry Pi OS. Take Raspberry Pi OS Lite ` +
        "(64-bit) from https://www.raspberrypi.com/software/operating-systems/.",
    );
  }
  const hasCloudInit = names.has("user-data") && names.has("meta-data");
  return {
    kind: isOurs ? "adrift image" : hasCloudInit ? "cloud-init" : "firstrun",
    commandLine: await textOf("cmdline.txt"),
    configuration: await textOf("config.txt"),
  };
}

/** The user who may log in on a system. */
export function userOf({ kind }: Pick<StockSystem, "kind">): string {
  return kind === "adrift image" ? "root" : "pi";
}

/** The files by which the system starts `first-boot.sh`, and those from which that sets its name and address. */
export function firstBootFiles({ kind, commandLine }: StockSystem, settings: SystemSettings): readonly CardFile[] {
  const files = { "cloud-init": cloudInitFiles, firstrun: firstRunFiles, "adrift image": ownImageFiles }[kind];
  return Object.entries({ "adrift/hostname": `${settings.hostname}\n`, ...files(settings, commandLine) }).flatMap(
    ([path, text]) => (text === null ? [] : [{ path, content: Buffer.from(text) }]),
  );
}

/** Texts by path; `null`: no such file. */
type Texts = Readonly<Record<string, string | null>>;

/** Every address is on a /24 network, which the boards share with the controller. */
const prefixLength = 24;

/** Raspberry Pi OS since the end of 2025: cloud-init reads three YAML files, until `first-boot.sh` switches it off. */
function cloudInitFiles({ hostname, address, card }: SystemSettings, commandLine: string): Texts {
  // cloud-init runs again only for an instance id that it has not seen.
  const instance = `adrift-${hostname}-${card}`;
  const ethernet = address === null ? { dhcp4: true } : { dhcp4: false, addresses: [`${address}/${prefixLength}`] };
  const network = { version: 2, ethernets: { eth0: { ...ethernet, optional: true } } };
  return {
    "adrift/adrift.nmconnection": networkManagerFile(address, card),
    "network-config": cloudInitYaml({ network }),
    "meta-data": cloudInitYaml({ "instance-id": instance, dsmode: "local" }),
    "cmdline.txt": `${commandLine.replace(/ ?\bds=nocloud\S*/, "").trimEnd()} ds=nocloud;i=${instance}\n`,
    "user-data": `#cloud-config\n${cloudInitYaml(userData(hostname))}`,
  };
}

/** cloud-init reads YAML 1.1, in which a board's name such as `no` or `on` needs quotes. */
function cloudInitYaml(content: unknown): string {
  return stringify(content, { lineWidth: 0, version: "1.1" });
}

function userData(hostname: string): unknown {
  const begin = ["sh", "/boot/firmware/adrift/install-first-boot.sh", "now"];
  // The system's dialog for a first user waits for a keyboard, and cloud-init runs `runcmd` only after that dialog.
  const bootcmd = ["systemctl stop --no-block userconfig.service || true"];
  const user = {
    name: "pi",
    shell: "/bin/bash",
    groups: "users,adm,dialout,netdev,plugdev,gpio,sudo",
    sudo: "ALL=(ALL) NOPASSWD:ALL",
    lock_passwd: true,
  };
  return { hostname, manage_etc_hosts: true, ssh_pwauth: false, bootcmd, users: [user], runcmd: [begin] };
}

const runOnce =
  " systemd.run=/boot/firmware/firstrun.sh systemd.run_success_action=reboot systemd.unit=kernel-command-line.target";

/** Raspberry Pi OS from the end of 2023 on (bookworm): the kernel's command line names a script. */
function firstRunFiles({ address, card }: SystemSettings, commandLine: string): Texts {
  const otherWords = commandLine.trimEnd().replaceAll(/ systemd\.(run|run_success_action|unit)=\S+/g, "");
  return {
    "adrift/adrift.nmconnection": networkManagerFile(address, card),
    "firstrun.sh": firstRunScript,
    "cmdline.txt": `${otherWords}${runOnce}\n`,
  };
}

const firstRunScript = `#!/bin/sh
# Written by adrift flash. Runs once, before the network is up. first-boot.sh does the rest at the next boot.
sh /boot/firmware/adrift/install-first-boot.sh later || exit 1
if [ -x /usr/lib/userconf-pi/userconf ]; then /usr/lib/userconf-pi/userconf pi '*'; fi
rm -f /boot/firmware/firstrun.sh
sed -i 's| systemd\\.run[^ ]*||g; s| systemd\\.unit=[^ ]*||g' /boot/firmware/cmdline.txt
exit 0
`;

/** NetworkManager never rewrites a keyfile, unlike those of netplan, which a power cut can leave empty. */
function networkManagerFile(address: string | null, card: string): string {
  const uuid = card.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*$/, "$1-$2-$3-$4-$5");
  return `[connection]
id=adrift
uuid=${uuid}
type=ethernet
autoconnect-priority=100

[ipv4]
${address === null ? "method=auto" : `method=manual\naddress1=${address}/${prefixLength}`}

[ipv6]
method=link-local
`;
}

/** An image that was built for boards lacks only the board's own files. */
function ownImageFiles({ address }: SystemSettings, commandLine: string): Texts {
  return {
    "cmdline.txt": commandLine === "" ? null : commandLine,
    "adrift/50-adrift.network": address === null ? null : networkdFile(address),
  };
}

function networkdFile(address: string): string {
  return `[Match]
Type=ether

[Network]
Address=${address}/${prefixLength}
LinkLocalAddressing=yes
ConfigureWithoutCarrier=yes
`;
}
