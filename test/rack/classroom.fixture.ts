/** The parts of `hardware/isolated-rack.md`: a laptop with a card reader, three boards with cards, a switch, and a person's hands. */

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { builtCommand } from "../../controller/base/command.fixture.ts";
import {
  bootStartBytes,
  cloudInitFiles,
  imageBytes,
  makeStockImage,
} from "../../controller/bench/setup/cards/stock-card.fixture.ts";
import { Machine, systemScripts } from "./machine.fixture.ts";

export const classroomParts = [
  "root",
  "unshare",
  "ip",
  "sshd",
  "ssh",
  "sudo",
  "mcopy",
  "xz",
  "script",
  "systemd-sysusers",
];
export const boardNames = ["pi-1", "pi-2", "pi-3"];

/** All that a command has printed on its terminal. */
export type Ended = { readonly status: number | null; readonly screen: string };

/** Each board's clock is behind by an hour for each number in its name. */
const nodeOnBoards = `#!/bin/sh
exec ${process.execPath} --import "data:text/javascript,const now = Date.now; Date.now = () => now() - $(tr -dc 0-9 </etc/hostname) * 36e5" "$@"
`;

export class Classroom {
  readonly laptop: Machine;
  readonly #boards: Map<string, Machine>;
  readonly #folder: string;

  static async create(names: readonly string[] = boardNames): Promise<Classroom> {
    const folder = mkdtempSync(join(tmpdir(), "classroom-"));
    chmodSync(folder, 0o755);
    const boards = await Promise.all(names.map(async (name) => [name, await Machine.create(folder)] as const));
    const classroom = new Classroom(folder, await Machine.create(folder), new Map(boards));
    classroom.#setUpLaptop(await builtCommand());
    for (const name of names) classroom.#setUpBoard(name);
    return classroom;
  }

  private constructor(folder: string, laptop: Machine, boards: Map<string, Machine>) {
    this.#folder = folder;
    this.laptop = laptop;
    this.#boards = boards;
  }

  board(name: string): Machine {
    const board = this.#boards.get(name);
    if (board === undefined) throw new Error(`There is no board ${name}.`);
    return board;
  }

  /** Types a line as the teacher, in the bench's folder if that exists. Confirms questions, and pulls cables on request. */
  async type(line: string, passwords: readonly string[] = []): Promise<Ended> {
    const shell = ["script", "-qefc", `stty cols 200; cd my-rack 2>/dev/null; ${line}`, "/dev/null"];
    const terminal = this.laptop.spawn(["sudo", "--user=teacher", "sh", "-c", 'cd; exec "$@"', "sh", ...shell]);
    let screen = "";
    let handled = 0;
    let typed = 0;
    terminal.stdout.setEncoding("utf8").on("data", (text) => {
      screen += text;
      const requests = [...screen.matchAll(/to continue: |\p{Cc}[^\p{Cc}]*?(Pull|Plug).*? cable (pi-\d) \(/gu)];
      for (const [, verb, cable] of requests.slice(handled)) {
        if (verb === undefined) terminal.stdin.write("yes\n");
        else this.laptop.sh(`ip link set ${cable} ${verb === "Pull" ? "down" : "up"}`);
      }
      handled = requests.length;
      const prompts = screen.match(/'s password: |sudo password for .*?: /g) ?? [];
      for (const password of passwords.slice(typed, prompts.length)) terminal.stdin.write(`${password}\n`);
      typed = prompts.length;
    });
    const [status] = await once(terminal, "close");
    const lines = screen.split(/\r*\n/).map((each) => stripVTControlCharacters(each.split("\r").at(-1) ?? ""));
    return { status, screen: lines.join("\n") };
  }

  /** Puts a board's card into the laptop's reader, `/dev/sdb`. */
  insertCard(name: string): void {
    this.laptop.sh(`mount --bind ${this.#cardOf(name)} /dev/sdb`);
  }

  /** Switches a board off, and gives it a blank card. */
  async discardCard(name: string): Promise<void> {
    this.laptop.sh(`ip link delete ${name}`);
    await this.board(name).remove();
    this.#boards.set(name, await Machine.create(this.#folder));
    this.#setUpBoard(name);
  }

  /** Resolves when the board's services have been started. */
  async switchOn(name: string): Promise<void> {
    const boot = this.board(name).spawn([
      "sh",
      join(systemScripts, "boot.sh"),
      `${this.#cardOf(name)}@@${bootStartBytes}`,
    ]);
    let said = "";
    for (const stream of [boot.stdout, boot.stderr]) stream.on("data", (text) => (said += text));
    const [status] = await once(boot, "close");
    if (status !== 0) throw new Error(`${name} does not boot: ${said}`);
  }

  async close(): Promise<void> {
    await Promise.all([this.laptop, ...this.#boards.values()].map((machine) => machine.remove()));
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #cardOf(name: string): string {
    return join(this.#folder, `${name}.card`);
  }

  /** The laptop is also the switch and the broker's machine. Its folder `/downloads` has the system and Node. */
  #setUpLaptop(command: string): void {
    const node = "node-v26.1.0-linux-arm64";
    mkdirSync(join(this.#folder, node, "bin"), { recursive: true });
    writeFileSync(join(this.#folder, node, "bin/node"), nodeOnBoards, { mode: 0o755 });
    makeStockImage(join(this.#folder, "raspios-lite.img"), cloudInitFiles);
    execFileSync("sh", ["-ec", `xz -0 raspios-lite.img; tar -cJf node-v26-linux-arm64.tar.xz ${node}`], {
      cwd: this.#folder,
    });
    // The fields of the real lsblk, which controller/bench/setup/cards/drives.system.test.ts runs with the same parser.
    const reader = { path: "/dev/sdb", type: "disk", size: imageBytes, model: "Reader", vendor: null, label: null };
    const drives = { blockdevices: [{ ...reader, rm: true, hotplug: true, ro: false, tran: "usb", mountpoints: [] }] };
    writeFileSync(join(this.#folder, "lsblk"), `#!/bin/sh\necho '${JSON.stringify(drives)}'\n`);
    writeFileSync(
      join(this.#folder, "npx"),
      `#!/bin/sh\n[ "$1" = --no-install ] && shift\nshift\nexec ${process.execPath} ${command} "$@"\n`,
    );
    this.laptop.sh(`
      useradd teacher && install -d -o teacher /home/teacher
      echo 'teacher ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/teacher
      cd ${this.#folder}
      install lsblk npx /usr/local/sbin/
      install -D -m 644 -t /downloads *.xz
      touch /dev/sdb
      # Without an address of its own, a bridge takes that of a port, which may be replaced.
      ip link add switch address 02:00:00:00:01:00 type bridge && ip link set switch up
      ip address add 192.168.7.1/24 dev switch && ip address add 192.168.7.2/24 dev switch`);
  }

  #setUpBoard(name: string): void {
    const board = this.board(name);
    writeFileSync(this.#cardOf(name), "");
    truncateSync(this.#cardOf(name), imageBytes);
    const ends = [name, "netns", `${this.laptop.pid}`, "type", "veth", "peer", "eth0", "netns", `${board.pid}`];
    execFileSync("ip", ["link", "add", ...ends]);
    this.laptop.sh(`ip link set ${name} master switch up`);
    // A board keeps its hardware address when it gets another card.
    board.sh(`ip link set eth0 address 02:00:00:00:00:0${name.at(-1)} up`);
    board.sh(`sh ${systemScripts}/raspberry-pi-os.sh ${systemScripts}`);
  }
}
