/** The machines that QEMU emulates, as its command lines. */

import { join } from "node:path";
import { BenchFailure } from "../../base/bench.ts";
import { requirePrograms } from "../system-limits.ts";

/** The files in a board's folder. QEMU emulates no firmware, so it needs the last three outside the card. */
export const machineFiles = {
  card: "card.img",
  console: "console.log",
  shell: "shell",
  qmp: "qmp",
  kernel: "vmlinuz",
  ramdisk: "initrd.img",
  deviceTree: "bcm2837-rpi-3-b.dtb",
} as const;

/** Each board has its own user network of QEMU: the board's address, and the one that leads to this computer's loopback. */
export const guestNetwork = { board: "10.0.2.15", host: "10.0.2.2" } as const;

/** A kind of machine. */
export type Model = {
  /** Further words of the kernel's command line. */
  readonly kernelWords: string;
  /** QEMU's arguments. They attach the drive `card`, the network `cable`, and the character devices `console` and `shell`. */
  hardware(folder: string): readonly string[];
  /** A shell command that runs early in each boot. */
  readonly prelude: string;
};

/** QEMU's generic machine: the fastest, and its network card reports a lost carrier. */
export const virt: Model = {
  kernelWords: "console=ttyAMA0 systemd.debug_shell=hvc0",
  hardware: () => [
    ...["-M", "virt", "-cpu", "cortex-a72", "-m", "256", "-nodefaults", "-device", "virtio-rng-pci"],
    ...["-device", "virtio-blk-pci,drive=card", "-device", "virtio-net-pci,netdev=cable,id=eth0,romfile="],
    ...["-serial", "chardev:console", "-device", "virtio-serial-pci", "-device", "virtconsole,chardev=shell"],
  ],
  prelude: "true",
};

const emulator = "qemu-system-aarch64";

/** QEMU's command line. `ports` of this computer's loopback lead to the same ports of the board. */
export function qemuCommand(model: Model, folder: string, ports: readonly number[]): readonly string[] {
  // In a list of options, QEMU reads two commas as one.
  const inList = (file: string): string => join(folder, file).replaceAll(",", ",,");
  const forwards = ports.map((port) => `,hostfwd=tcp:127.0.0.1:${port}-${guestNetwork.board}:${port}`);
  const words = [
    "root=LABEL=RASPIROOT rw quiet net.ifnames=0 systemd.show_status=0",
    // Emulation makes these defences expensive, and a machine on loopback does not need them.
    "mitigations=off nokaslr norandmaps init_on_alloc=0",
    // On a busy computer, the boot partition appears after systemd's default of 90 s.
    "systemd.default_device_timeout_sec=900",
    // The board must not ask the Internet for the time.
    "systemd.mask=systemd-timesyncd.service",
    model.kernelWords,
  ];
  return [
    ...[emulator, "-display", "none", "-append", words.join(" ")],
    ...["-kernel", join(folder, machineFiles.kernel), "-initrd", join(folder, machineFiles.ramdisk)],
    // A flush reaches this computer's kernel, which survives when QEMU is killed.
    ...["-drive", `file=${inList(machineFiles.card)},format=raw,if=none,id=card,cache=unsafe`],
    ...["-netdev", `user,id=cable,ipv6=off${forwards.join("")}`],
    ...["-chardev", `file,id=console,path=${inList(machineFiles.console)}`],
    ...["-chardev", `socket,id=shell,path=${inList(machineFiles.shell)},server=on,wait=off`],
    ...["-qmp", `unix:${inList(machineFiles.qmp)},server=on,wait=off`],
    ...model.hardware(folder),
  ];
}

/** Checks that this computer can emulate boards. @throws {BenchFailure} with what is missing, and what to do */
export function checkRequirements(system: string = process.platform, isInstalled?: (program: string) => boolean): void {
  if (system !== "linux") {
    throw new BenchFailure("A qemu bench needs Linux, to build the disk image. Use a local bench: --bench local.");
  }
  requirePrograms("qemu", { [emulator]: "qemu-system-arm", mcopy: "mtools" }, isInstalled);
}
