/** Reads the state of a board's operating system over SSH, which also works when the board's program cannot start. */

import type { CommandHost } from "../../cutters/cutter-context.ts";
import { abortedAfter } from "../../cutters/deadline.ts";
import { asRoot } from "../../cutters/hosts/as-root.ts";
import { printStorageProblem, storageFunctions } from "../deploy/storage-problem.ts";

/** The fact `kernel` if `dmesg` fails. An empty one means that the log has no errors. */
export const unreadableLog = "dmesg has failed";

/** Each command only reads, and may be missing. `storage.sh` defines the functions that they call. */
const commands = {
  model: "tr -d '\\0' </proc/device-tree/model",
  versions: "grep ^PRETTY_NAME= /etc/os-release; uname -srm; /opt/adrift/bin/node --version",
  throttled: "timeout 3 vcgencmd get_throttled || cat /sys/devices/platform/soc*/*firmware/get_throttled",
  alarm: "for each in /sys/class/hwmon/*; do grep -qx rpi_volt $each/name && cat $each/in0_lcrit_alarm; done",
  kernel:
    `dmesg >/dev/null || echo ${unreadableLog}; ` +
    // A weak supply is logged every few seconds, and must not displace the errors of the card.
    "dmesg | grep -iE 'under-?voltage' | tail -n 5; " +
    "dmesg | grep -iE 'mmc.*(error|timeout)|I/O error|EXT4-fs error|read-only|out of memory' | tail -n 40",
  space: 'df -Pk / "$data"',
  mounts:
    'for point in / $(findmnt -rn -o TARGET -T "$data" | uniq | grep -vx /); do grep -F " $point " /proc/mounts; done',
  storage: printStorageProblem,
  storageRisk: '[ -f /etc/adrift/board.yaml ] && storage_risk "$data"',
  // systemd ends with this status if it cannot set up a StateDirectory, which the unit had up to version 0.6.0.
  rejectedLink: "[ -L /var/lib/adrift ] && systemctl show --property=ExecMainStatus --value adrift | grep -x 238",
  wifi: "cat /sys/class/net/wl*/operstate",
  certificates: "sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' /etc/adrift/keys/*.pem",
  firstBoot: "cat /boot/firmware/adrift-failed.txt",
  journal: "timeout 5 journalctl -u adrift -u adrift-first-boot -n 200 -o cat --no-pager | cut -c 1-4000",
} as const;

/** The output of each command; empty if it has failed. */
export type SystemFacts = Readonly<Record<keyof typeof commands, string>>;

const separator = "--- adrift ---";
const probeMsMax = 20_000;

/** Runs all commands in one login. Returns `null` if that fails: the check of the logins reports why. */
export async function probeSystem(host: Pick<CommandHost, "run">): Promise<SystemFacts | null> {
  const script = Object.values(commands).map((command) => `(${command}) 2>/dev/null; echo '${separator}'`);
  const result = await host
    .run(asRoot(["sh", "-c", [storageFunctions(), ...script].join("\n")]), "", abortedAfter(probeMsMax))
    .catch(() => null);
  if (result?.status !== 0) return null;
  const outputs = result.out.split(separator);
  return Object.fromEntries(Object.keys(commands).map((name, at) => [name, outputs[at]?.trim() ?? ""])) as SystemFacts;
}
