/**
 * Raspberry Pi OS from the end of 2023 on (Bookworm): the kernel's command line names a script that runs once. Raspberry Pi Imager
 * keeps the owner's settings in the same script, so ours is a block within it.
 */

import { type StockSystem, textOf } from "./system.ts";
import type { SystemChange, SystemSettings } from "./system-change.ts";

/** Makes `firstrun.sh` install `first-boot.sh`, which runs at the next boot, after all of the owner's script. */
export function changeFirstRun(system: StockSystem, { commandLine }: SystemSettings): SystemChange {
  const present = textOf(system, "firstrun.sh").replace(ourLines, "");
  const [, started = ""] = /(?:^|\s)systemd\.run=("[^"]*"|\S+)/.exec(commandLine) ?? [];
  const isStarted = /^"?\/boot(\/firmware)?\/firstrun\.sh"?$/.test(started);
  const isKept = isStarted && /^#!.*\b(ba|da)?sh\b.*\n/.test(present);
  // The system corrects Imager's paths only if the command line has the old path too.
  const owners = isKept
    ? present.replaceAll(/\/boot(?=\/(firstrun\.sh|cmdline\.txt))/g, "/boot/firmware")
    : "#!/bin/sh\n";
  const otherWords = commandLine.replaceAll(/(?:^|\s)systemd\.(run|run_\w+_action|unit)=("[^"]*"|\S+)/g, "");
  const fate = isKept
    ? "The settings in firstrun.sh stay, and are applied first."
    : "The script firstrun.sh is replaced.";
  return {
    texts: { "firstrun.sh": owners.replace("\n", `\n${block}`), "cmdline.txt": `${otherWords}${runOnce}\n` },
    notices: [
      ...(/^[^#\n]/m.test(present) ? [fate] : []),
      ...(isStarted || started === "" ? [] : [`systemd.run=${started} in cmdline.txt is replaced, and will not run.`]),
    ],
  };
}

/** By default, systemd powers the machine off if the script fails: see systemd-run-generator(8). */
const runOnce =
  " systemd.run=/boot/firmware/firstrun.sh systemd.run_success_action=reboot systemd.run_failure_action=reboot" +
  " systemd.unit=kernel-command-line.target";

/** It prepares the next boot before the owner's part, which may exit, reboot, replace the trap, or hang. */
const block = `# Begin of the part of adrift flash
sh /boot/firmware/adrift/install-first-boot.sh later || true
sed -i "s| systemd[.]run[^ ]*||g; s| systemd[.]unit=[^ ]*||g" /boot/firmware/cmdline.txt
sync
systemd-run --no-block --on-active=15min systemctl reboot || true
trap 'rm -f /boot/firmware/firstrun.sh' EXIT
# End of the part of adrift flash
`;

/** The block of an earlier writing, or the whole script of version 0.2.0. */
const ourLines =
  /^# Begin of the part of adrift flash\n.*?^# End of the part of adrift flash\n|^# Written by adrift flash\..*/ms;
