/**
 * A release test of the card image: QEMU's Raspberry Pi 3B boots it from its SD card and joins two other emulated boards. Then
 * root on the board drives a GPIO line.
 *
 *   npm run release:raspi3b
 */

import { join } from "node:path";
import { BenchFailure } from "../../controller/base/bench.ts";
import { UserError } from "../../controller/base/shell.ts";
import { isAgreed } from "../../controller/bench/cluster/agreement.ts";
import type { EmulatedBoard } from "../../controller/bench/qemu/emulated-board.ts";
import { type Model, machineFiles, virt } from "../../controller/bench/qemu/models.ts";
import { openQemuBench, type QemuBench } from "../../controller/bench/qemu/open.ts";
import { writeEmulatedCard } from "../../controller/bench/setup/cards/emulated-card.ts";
import { realTime, waitUntil } from "../../controller/bench/time.ts";
import { parseBench } from "../../hardware/bench.ts";

const dropIns = "/run/systemd/system/adrift.service.d";

/** Its network card does not report a lost carrier. */
const raspi3b: Model = {
  // QEMU's emulated watchdog resets the machine as soon as it is enabled.
  kernelWords: "console=ttyS1,115200 systemd.debug_shell=ttyS1 modprobe.blacklist=bcm2835_wdt",
  hardware: (folder) => [
    ...["-M", "raspi3b", "-accel", "tcg,thread=single", "-dtb", join(folder, machineFiles.deviceTree)],
    ...["-device", "sd-card,drive=card", "-usb", "-device", "usb-net,netdev=cable,id=eth0,mac=00:e0:4c:ad:21:01"],
    // On a real board, the first serial port is used by Bluetooth.
    ...["-serial", "null", "-serial", "chardev:shell"],
  ],
  // This machine is too slow for the service's watchdog.
  prelude: `mkdir -p ${dropIns} && printf "[Service]\\nWatchdogSec=0\\n" >${dropIns}/emulated.conf`,
};

const pi = "pi-1";
/** GPLEV0 of the BCM2837, in which line N is bit N (BCM2835 ARM Peripherals, 6.1), and a line on the header of the board. */
const levels = "0x3f200034";
const line = 17;
const joinWithinUs = 300_000_000;
const commandMsMax = 60_000;
const startedUs = realTime.nowUs();

try {
  const bench = await openQemuBench({
    bench: parseBench("name: release\nboards: 3\n", "release.yaml"),
    raft: { leaseReads: false, clockDriftPpmMax: null, snapshotAfterEntries: null, trailingEntries: null },
    log,
    writeCard: writeEmulatedCard,
    modelOf: (board) => (board === pi ? raspi3b : virt),
  });
  try {
    await joins(bench);
    await switchLine(bench.boardOf(pi));
  } finally {
    await bench.close();
  }
  log("done");
} catch (error) {
  if (!(error instanceof UserError)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}

/** Waits until the Raspberry Pi and the two others follow one leader. */
async function joins(bench: QemuBench): Promise<void> {
  const allAgree = async (): Promise<boolean> => {
    const statuses = await bench.statuses();
    return statuses.has(pi) && isAgreed(statuses);
  };
  if (!(await waitUntil(allAgree, joinWithinUs, realTime))) throw new BenchFailure(`${pi} did not join in time.`);
  const status = (await bench.statuses()).get(pi);
  log(`${pi} has joined: ${status?.role} in term ${status?.term}`);
}

/** Root on the board drives a line; QEMU's monitor reads the register, independently of the board's software. */
async function switchLine(board: EmulatedBoard): Promise<void> {
  for (const value of [1, 0, 1]) {
    // gpioset drives the line only while it runs.
    await board.shell.run(`gpioset -c gpiochip0 ${line}=${value} & sleep 2`, commandMsMax);
    const level = await levelOf(board);
    await board.shell.run("kill %% && wait", commandMsMax);
    if (level !== value) throw new BenchFailure(`GPIO ${line} was set to ${value}, but its register holds ${level}.`);
    log(`GPIO ${line} driven to ${value}; GPLEV0 read from outside holds ${level}`);
  }
}

async function levelOf(board: EmulatedBoard): Promise<number> {
  const output = await board.execute("human-monitor-command", { "command-line": `xp /1wx ${levels}` });
  const [, word = "0"] = /: 0x([0-9a-f]+)/.exec(String(output)) ?? [];
  return (Number.parseInt(word, 16) >>> line) & 1;
}

function log(what: string): void {
  const atSeconds = Math.round((realTime.nowUs() - startedUs) / 1_000_000);
  process.stdout.write(`${String(atSeconds).padStart(5)} s  ${what}\n`);
}
