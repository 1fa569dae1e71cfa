/** Recognizes the system of a card by the files on its boot partition, and refuses those that cannot become a board. */

import { decodeText } from "../../../../device/board/text-file.ts";
import { UserError } from "../../../base/shell.ts";
import { isNewEnough } from "../node/node-archive.ts";
import { type BootPartition, listRoot, readBytes, readText, roomFor } from "./boot-partition.ts";
import { commandLineOverride, includedFiles, splitCommandLine } from "./firmware-files.ts";

/** The system on a boot partition. */
export type StockSystem = {
  readonly kind: keyof typeof titles;
  /** Those of `settingFiles` that it has. */
  readonly files: { readonly [Name in SettingFile]?: Uint8Array };
  /** The space for the folder `adrift`. */
  readonly roomBytes: number;
  /** The version of the Node in Adrift's image; `null` if a card with this system must bring Node. */
  readonly node: string | null;
};

/** The files of a system that `adrift flash` reads or changes. */
export const settingFiles = [
  "config.txt",
  "cmdline.txt",
  "firstrun.sh",
  "user-data",
  "meta-data",
  "network-config",
  "rpi-preseed.toml",
] as const;

type SettingFile = (typeof settingFiles)[number];

/** What messages call each kind of system. */
export const titles = {
  "cloud-init": "Raspberry Pi OS with cloud-init",
  firstrun: "Raspberry Pi OS with firstrun.sh",
  "adrift image": "an image of Adrift",
} as const;

/** Finds out which system a boot partition belongs to. @throws {UserError} if it cannot become a board */
export async function readSystem(boot: BootPartition): Promise<StockSystem> {
  const names = (await listRoot(boot)).map((name) => name.toLowerCase());
  const files: { [Name in SettingFile]?: Uint8Array } = {};
  for (const name of settingFiles) if (names.includes(name)) files[name] = await readBytes(boot, name);
  const hasCloudInit = names.includes("user-data") && names.includes("meta-data") && !(await predatesTrixie(boot));
  const kind = names.includes("adrift.image") ? "adrift image" : hasCloudInit ? "cloud-init" : "firstrun";
  const node = kind === "adrift image" ? await nodeOfImage(boot) : null;
  const system = { kind, files, node, roomBytes: await roomFor(boot, "adrift") } as const;
  const obstacle = kind === "adrift image" ? null : obstacleOf(system, names);
  if (obstacle !== null) throw new UserError(`${boot.name} ${obstacle}`);
  if (kind === "firstrun") await requireCommandLine(boot, textOf(system, "config.txt"));
  return system;
}

/** `build/settle.sh` writes this line. Custom images lack it, as do those up to 0.7.0, which have Node 20. */
async function nodeOfImage(boot: BootPartition): Promise<string | null> {
  const [, version] = /^Node (v[\d.]+)$/m.exec(await readText(boot, "adrift.image")) ?? [];
  return version !== undefined && isNewEnough(version) ? version : null;
}

/**
 * Official images before Trixie have no cloud-init, even if a tool has added cloud-init's files. The date is from
 * `release_notes.txt` in RPi-Distro/pi-gen, which also writes `issue.txt`.
 */
async function predatesTrixie(boot: BootPartition): Promise<boolean> {
  const [, date] = /^Raspberry Pi reference (\d{4}-\d\d-\d\d)/.exec(await readText(boot, "issue.txt")) ?? [];
  return date !== undefined && date < "2025-10-01";
}

/** Without cloud-init, only `cmdline.txt` starts the first boot. @throws {UserError} if the firmware may not read it */
async function requireCommandLine(boot: BootPartition, configuration: string): Promise<void> {
  const texts = new Map([["config.txt", configuration]]);
  // The loop also visits the files that it adds.
  for (const [name, text] of texts) {
    const override = commandLineOverride(text);
    if (override !== null) {
      throw new UserError(
        `${boot.name} has "${override}" in ${name}, so the Pi would not read cmdline.txt, which starts the first boot. ` +
          "Remove that line, or give --image an unmodified system.",
      );
    }
    for (const included of includedFiles(text)) texts.set(included, await readText(boot, included));
  }
}

/** The text of a file, without the marks and line ends of Windows' editors; empty if it is missing. */
export function textOf({ files }: StockSystem, name: SettingFile): string {
  return decodeText(files[name] ?? new Uint8Array(), name).replaceAll(/\r\n?/g, "\n");
}

/** The user who may log in on a system. */
export function userOf({ kind }: Pick<StockSystem, "kind">): string {
  return kind === "adrift image" ? "root" : "pi";
}

const whatToTake =
  "Give --image the current Raspberry Pi OS Lite (64-bit), from https://www.raspberrypi.com/software/operating-systems/.";

/** Files of Ubuntu, Debian, Fedora, DietPi, LibreELEC, OpenWrt, Alpine and others, which Raspberry Pi OS lacks. */
const foreignFile = /^(vmlinuz.*|.*u-?boot.*\.bin|dietpi.*\.txt|system|distroconfig\.txt|apks|initramfs-linux\.img)$/;

/** Completes "The card ..."; `null` without an obstacle. `check_system` in `first-boot.sh` names the same ones. */
function obstacleOf(system: StockSystem, names: readonly string[]): string | null {
  const find = (pattern: RegExp): string | undefined => names.find((name) => pattern.test(name));
  if (!names.includes("cmdline.txt") || !names.includes("config.txt")) {
    return `has a boot partition without cmdline.txt and config.txt: it is not Raspberry Pi OS. ${whatToTake}`;
  }
  const foreign = find(foreignFile);
  if (foreign !== undefined) return `is not Raspberry Pi OS: its boot partition has ${foreign}. ${whatToTake}`;
  // A 32-bit system has kernel8.img too, and may run it. So `arm_64bit=1` proves nothing.
  const narrow = find(/^kernel(7l?)?\.img$/);
  if (narrow !== undefined) {
    return `has a 32-bit system (with ${narrow}), on which Node for the boards does not run. ${whatToTake}`;
  }
  // Bookworm introduced the initramfs. Dates decide nothing, since Bullseye had later releases too.
  const hasInitramfs =
    find(/^initramfs(8|_2712)$/) !== undefined || /^auto_initramfs=1/m.test(textOf(system, "config.txt"));
  if (system.kind === "firstrun" && names.includes("kernel8.img") && !hasInitramfs) {
    return `has Raspberry Pi OS Bullseye or an older one, but a board needs Bookworm or a newer one. ${whatToTake}`;
  }
  if (/\b(boot=overlay|overlayroot=(?!disabled)\S)/.test(splitCommandLine(textOf(system, "cmdline.txt")).line)) {
    return (
      "has an overlay as its root file system, which would lose the board's log at each start. Switch it off on the Pi " +
      "(raspi-config, Performance, Overlay File System), or write a new system with --image."
    );
  }
  return null;
}
