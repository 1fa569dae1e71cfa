/**
 * The release test of the card image: an emulated machine boots the image from its card, and its board joins two others that
 * run on this computer.
 *
 *   npm run release:qemu       QEMU's machine "virt": the cable is cut and healed, then the power is cut
 *   npm run release:raspi3b    QEMU's Raspberry Pi 3B: root on the board drives a GPIO line
 *
 * Each takes 3 to 5 minutes on two idle cores. The Raspberry Pi's emulated network card does not report a lost carrier.
 */

import { spawnSync } from "node:child_process";
import { copyFileSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BenchFailure } from "../../controller/bench.ts";
import { BoardProcess } from "../../controller/benches/local/board-process.ts";
import { createBrokerProcess } from "../../controller/benches/local/broker-process.ts";
import { LogFile } from "../../controller/benches/local/log-file.ts";
import { reservePort } from "../../controller/benches/local/ports.ts";
import { findPrograms } from "../../controller/benches/local/programs.ts";
import { SupervisedProcess } from "../../controller/benches/local/supervised-process.ts";
import { Warden } from "../../controller/benches/local/warden.ts";
import { run } from "../../controller/benches/netns/ip.ts";
import { realTime, waitUntil } from "../../controller/benches/time.ts";
import { isAgreed } from "../../controller/cluster/agreement.ts";
import { ClusterObserver } from "../../controller/cluster/observer.ts";
import { fillKeyFolder } from "../../controller/keys/key-folder.ts";
import { rosterOf } from "../../controller/keys/roster.ts";
import type { BoardConfiguration } from "../../device/board/configuration/configuration.ts";
import { formatBoardConfiguration } from "../../device/board/configuration/format-configuration.ts";
import { keyFiles, readKeys } from "../../device/mqtt/read-keys.ts";
import { parseBench } from "../../hardware/bench.ts";
import { findBaseImage } from "./base-image.ts";
import { keysOnBoard, putOnCard } from "./card.ts";
import { GuestShell } from "./guest-shell.ts";
import { Qmp } from "./qmp.ts";

type Machine = {
  /** Arguments of QEMU. */
  qemu(files: Files): readonly string[];
  /** What is tested once the board has joined. */
  test(cluster: ClusterObserver, start: () => Promise<void>, stop: () => Promise<void>): Promise<void>;
};

const machines: Readonly<Record<string, Machine>> = {
  virt: {
    qemu: virt,
    async test(cluster, start, stop) {
      await cutAndHeal(cluster);
      await stop();
      await start();
      await joins(cluster);
    },
  },
  raspi3b: { qemu: raspi3b, test: switchLine },
};

const emulated = "pi-1";
/** QEMU's user network: the board's address, and this computer's as the board sees it. */
const guest = { address: "10.0.2.15", host: "10.0.2.2" };
/** Four times those of a LAN: emulated processors are slow. */
const timing = { heartbeatMs: 200, electionMinMs: 1_200, electionMaxMs: 2_400 };
/** GPLEV0 of the BCM2837, in which line N is bit N (BCM2835 ARM Peripherals, 6.1), and a line on the header of the board. */
const levels = "0x3f200034";
const line = 17;
const bootWithinUs = 1_200_000_000;
const seenWithinUs = 60_000_000;
const commandMsMax = 60_000;

const [machineName = ""] = process.argv.slice(2);
const machine = machines[machineName];
if (machine === undefined) throw new Error(`Name a machine: ${Object.keys(machines).join(" or ")}.`);

const bench = parseBench("name: release\nboards: 3\n", "release.yaml");
const folder = mkdtempSync(join(tmpdir(), "adrift-"));
const warden = new Warden();
warden.remove(folder);
const startedUs = realTime.nowUs();

try {
  await main(machine);
} catch (error) {
  if (!(error instanceof BenchFailure)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
} finally {
  await warden.release();
}

async function main({ qemu, test }: Machine): Promise<void> {
  if (spawnSync("qemu-system-aarch64", ["--version"]).error !== undefined) {
    throw new BenchFailure("The release test needs QEMU. On Debian: apt install qemu-system-arm");
  }
  const image = await findBaseImage(log);
  const programs = await findPrograms();
  const keys = join(folder, "keys");
  const subjects = rosterOf(bench, { clients: [], hosts: [guest.host] });
  await fillKeyFolder(keys, { authorityName: "a release", subjects, days: 2, now: new Date() });

  const port = await reservePort();
  const broker = createBrokerProcess(processOf("broker", [process.execPath, programs.broker]), {
    ...{ name: "broker", host: "127.0.0.1", port, webSocketPort: null, cluster: bench.cluster },
    ...{ keys: readKeys(keys, "broker"), boards: bench.boards.map(({ name }) => name) },
  });
  await broker.start();
  for (const { name } of bench.boards) {
    if (name === emulated) continue;
    const configuration = join(folder, `${name}.yaml`);
    const described = configurationOf(name, `mqtts://127.0.0.1:${port}`, keyFiles(keys, name), join(folder, name));
    writeFileSync(configuration, formatBoardConfiguration(described));
    await run([process.execPath, programs.board, "--config", configuration, "--provision"]);
    const board = new BoardProcess({ ...processOf(name, [process.execPath, programs.board]), configuration });
    await board.start();
  }

  const card = join(folder, "card.img");
  copyFileSync(image.path, card);
  const there = configurationOf(emulated, `mqtts://${guest.host}:${port}`, keysOnBoard(emulated), "/var/lib/adrift");
  await putOnCard(card, image.bootBytes, {
    ...{ configuration: there, address: guest.address, program: programs.board, keys, founds: true },
  });
  const tree = join(folder, "bcm2837-rpi-3-b.dtb");
  await run(["mcopy", "-n", "-i", `${card}@@${image.bootBytes}`, "::/bcm2837-rpi-3-b.dtb", tree]);

  const emulator = new SupervisedProcess({
    ...processOf(machineName, qemu({ card, tree, kernel: image.kernel, ramdisk: image.ramdisk })),
    ...{ hasChannel: false, initialMessages: () => [], onMessage: () => undefined },
  });
  const start = async (): Promise<void> => {
    if (!(await emulator.start())) throw new BenchFailure("QEMU did not start.");
    log(`QEMU's machine ${machineName} boots the image`);
    await extendStartTimeout();
  };
  await start();
  const brokers = [{ name: "broker", url: `mqtts://127.0.0.1:${port}` }];
  const cluster = await ClusterObserver.connect({ bench, brokers, keys: readKeys(keys, "controller") });
  try {
    await joins(cluster);
    await test(cluster, start, () => emulator.kill());
  } finally {
    await cluster.close();
  }
  await emulator.kill();
  log("done");
}

/**
 * Raises systemd's start timeout of the board's service, which a slow emulated board would exceed. The file is in /run, so
 * it is needed after each boot.
 */
async function extendStartTimeout(): Promise<void> {
  const shell = new GuestShell(emulated, join(folder, "shell"));
  const place = "/run/systemd/system/adrift.service.d";
  const text = "[Service]\\nTimeoutStartSec=15min\\nWatchdogSec=0\\n";
  const command = `mkdir -p ${place} && printf "${text}" >${place}/emulated.conf`;
  const endUs = realTime.nowUs() + bootWithinUs;
  for (;;) {
    const result = await shell.run(command, commandMsMax).catch(() => null);
    if (result?.status === 0) return;
    if (realTime.nowUs() > endUs) throw new BenchFailure("The image did not boot as far as a shell.");
  }
}

/** Waits until the emulated board and the two others follow one leader. */
async function joins(cluster: ClusterObserver): Promise<void> {
  const allAgree = async (): Promise<boolean> => {
    const statuses = await cluster.statuses();
    return statuses.has(emulated) && isAgreed(statuses);
  };
  if (!(await waitUntil(allAgree, bootWithinUs, realTime))) throw new BenchFailure(`${emulated} did not join in time.`);
  const status = (await cluster.statuses()).get(emulated);
  log(`${emulated} has joined: ${status?.role} in term ${status?.term}`);
}

/** The board must become unreachable, return, and have recorded that its carrier was lost and restored. */
async function cutAndHeal(cluster: ClusterObserver): Promise<void> {
  const qmp = await Qmp.connect(join(folder, "qmp"));
  try {
    for (const up of [false, true]) {
      await qmp.execute("set_link", { name: "eth0", up });
      const isSeen = async (): Promise<boolean> => (await cluster.statuses()).has(emulated) === up;
      if (!(await waitUntil(isSeen, seenWithinUs, realTime))) {
        throw new BenchFailure(
          `${emulated} is still ${up ? "un" : ""}reachable after its cable was ${up ? "healed" : "cut"}.`,
        );
      }
      log(`cable ${up ? "healed" : "cut"}`);
    }
  } finally {
    qmp.close();
  }
  const records = JSON.stringify((await cluster.flightRecords()).map(({ record }) => record.happening));
  for (const up of [false, true]) {
    const isRecorded = new RegExp(`"kind":"carrier"[^}]*"up":${up}`).test(records);
    if (!isRecorded) throw new BenchFailure(`${emulated} did not record that its carrier went ${up ? "up" : "down"}.`);
  }
}

/** Root on the board drives a line; QEMU's monitor reads the register, independently of the board's software. */
async function switchLine(): Promise<void> {
  const shell = new GuestShell(emulated, join(folder, "shell"));
  const qmp = await Qmp.connect(join(folder, "qmp"));
  try {
    for (const value of [1, 0, 1]) {
      // gpioset drives the line only while it runs.
      await shell.run(`gpioset -c gpiochip0 ${line}=${value} & sleep 2`, commandMsMax);
      const level = await levelOf(qmp);
      await shell.run("kill %% && wait", commandMsMax);
      if (level !== value) throw new BenchFailure(`GPIO ${line} was set to ${value}, but its register holds ${level}.`);
      log(`GPIO ${line} driven to ${value}; GPLEV0 read from outside holds ${level}`);
    }
  } finally {
    qmp.close();
  }
}

async function levelOf(qmp: Qmp): Promise<number> {
  const output = await qmp.execute("human-monitor-command", { "command-line": `xp /1wx ${levels}` });
  const [, word = "0"] = /: 0x([0-9a-f]+)/.exec(String(output)) ?? [];
  return (Number.parseInt(word, 16) >>> line) & 1;
}

type Files = { readonly card: string; readonly tree: string; readonly kernel: string; readonly ramdisk: string };

function virt({ card, kernel, ramdisk }: Files): readonly string[] {
  const words =
    "root=LABEL=RASPIROOT rw console=ttyAMA0 quiet net.ifnames=0 systemd.show_status=0 systemd.debug_shell=hvc0";
  return [
    ...["qemu-system-aarch64", "-M", "virt", "-cpu", "cortex-a72", "-m", "256", "-nodefaults", "-display", "none"],
    ...["-kernel", kernel, "-initrd", ramdisk, "-append", words],
    // A flush reaches this computer's kernel, which survives when QEMU is killed.
    ...["-drive", `file=${card},format=raw,if=none,id=card,cache=unsafe`, "-device", "virtio-blk-pci,drive=card"],
    ...["-netdev", "user,id=cable,restrict=off", "-device", "virtio-net-pci,netdev=cable,id=eth0,romfile="],
    ...["-device", "virtio-rng-pci", "-serial", `file:${join(folder, "console.log")}`],
    ...["-device", "virtio-serial-pci", "-device", "virtconsole,chardev=shell"],
    ...sockets(),
  ];
}

function raspi3b({ card, tree, kernel, ramdisk }: Files): readonly string[] {
  const words = [
    "root=LABEL=RASPIROOT rw console=ttyS1,115200 quiet net.ifnames=0 systemd.show_status=0 systemd.debug_shell=ttyS1",
    // QEMU's emulated watchdog resets the machine as soon as it is enabled.
    "modprobe.blacklist=bcm2835_wdt",
  ];
  return [
    ...["qemu-system-aarch64", "-M", "raspi3b", "-accel", "tcg,thread=single", "-display", "none"],
    ...["-kernel", kernel, "-initrd", ramdisk, "-dtb", tree, "-append", words.join(" ")],
    ...["-drive", `file=${card},format=raw,if=sd,cache=unsafe`],
    ...["-netdev", "user,id=cable,restrict=off", "-usb", "-device", "usb-net,netdev=cable,mac=00:e0:4c:ad:21:01"],
    // On a real board, the first serial port is used by Bluetooth.
    ...["-serial", "null", "-serial", "chardev:shell"],
    ...sockets(),
  ];
}

/** The sockets of the board's root shell and of QEMU's monitor. */
function sockets(): readonly string[] {
  return [
    ...["-chardev", `socket,id=shell,path=${join(folder, "shell")},server=on,wait=off`],
    ...["-qmp", `unix:${join(folder, "qmp")},server=on,wait=off`],
  ];
}

function configurationOf(
  board: string,
  url: string,
  keys: BoardConfiguration["keys"],
  data: string,
): BoardConfiguration {
  return {
    ...{ board, cluster: bench.cluster, data, keys, timing },
    boards: bench.boards.map(({ name, inbox }) => ({ name, inbox })),
    founders: bench.boards.map(({ name }) => name),
    brokers: [{ name: "broker", url }],
    serves: null,
    raft: { leaseReads: false, clockDriftPpmMax: null, snapshotAfterEntries: null, trailingEntries: null },
    ...{
      rejoinAfterDamage: false,
      metricsPort: null,
      logLevel: "info",
      leds: [],
      console: null,
      interfaces: [],
      zookeeper: null,
    },
  };
}

function processOf(name: string, command: readonly string[]) {
  return { name, command, log: new LogFile(join(folder, `${name}.log`)), warden, onChange: () => undefined };
}

function log(what: string): void {
  const atSeconds = Math.round((realTime.nowUs() - startedUs) / 1_000_000);
  process.stdout.write(`${String(atSeconds).padStart(5)} s  ${what}\n`);
}
