/** A file system that loses what was not flushed when its power is cut: see decision 0050. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Random } from "../../../device/random.ts";
import { orElse } from "../../base/file-system.ts";
import { type FileEnd, readEnds, tearEnds } from "./files.ts";
import { type MountSpace, systemEnvironment } from "./mount-space.ts";

/**
 * A container's `/dev` lacks the loop devices that the kernel adds after the container's start, so this creates their files. Another
 * card may take the new device first.
 */
const defineMountLoop = `
mount_loop() {
  for try in $(seq 50); do
    [ -w /dev/loop-control ] || break
    mount -n -o "loop,$1" "$2" "$3" && return
    for name in $(ls /sys/block | grep ^loop); do
      [ -e /dev/$name ] || mknod -m 600 /dev/$name b $(tr : " " </sys/block/$name/dev) || true
    done
  done 2>/dev/null
  mount -n -o "loop,$1" "$2" "$3"
}`;

/**
 * The card is ext4 in a file on a second ext4, which can be frozen. That stops the card's flushes, but not its writes. Both files are
 * sparse. Small blocks leave little room at the ends of files when the card is full.
 */
const create = `
rm -rf "$1"; mkdir -p "$1/device" "$1/card"; cd "$1"
perl -e 1
truncate -s $(($2 + 256))M device.img
mkfs.ext4 -q -N 16 -O ^has_journal,^resize_inode -E nodiscard device.img
mount_loop nobarrier,noinit_itable device.img device
truncate -s $2M device/card.img
mkfs.ext4 -q -m 0 -b 1024 -N 32768 -O ^resize_inode -J size=8 -E nodiscard,lazy_journal_init device/card.img`;

const mountDevice = 'cd "$1"; mount_loop nobarrier,noinit_itable device.img device';

/** By default, ext4 flushes a file that replaces another, which other file systems do not promise. */
const mountCard = 'cd "$1"; mount_loop noatime,noinit_itable,noauto_da_alloc device/card.img card';

/** The namespace of a killed process outlasts it for a moment. A new mount would meanwhile get the old file system. */
const unmountCard = `
cd "$1"; umount -n -l card
for try in $(seq 3000); do [ -n "$(losetup -j device/card.img)" ] || exit 0; sleep 0.02; done
echo "a process still uses the card" >&2; exit 1`;

/** Takes the room in ever smaller pieces, since ext4 refuses a request as a whole. */
const fill = `
cd "$1/card"
fallocate -l $(($(stat -f -c %a .) - 64))K filler-0 || true
for size in 32 4 1; do number=0; while fallocate -l \${size}K filler-$size-$number; do number=$((number + 1)); done; done`;

/**
 * Stops flushes at once, and shuts the card down when the input ends, or 0.5 s after its first byte. Node has no `ioctl`. These calls
 * would stop the machine's own file system just as well, so each folder must be the root of one on a loop device. Flushes continue
 * after 5 s in any case.
 */
const cut = `
use constant { FREEZE => 0xC0045877, THAW => 0xC0045878, SHUTDOWN => 0x8004587D, NOLOGFLUSH => 2 };
$SIG{$_} = "IGNORE" for qw(HUP INT PIPE TERM);
my ($device, $card) = map {
  open(my $root, "<", "$ARGV[0]/$_") or die "$!\\n";
  my $number = (stat $root)[0];
  ($number >> 8 & 0xfff) == 7 && $number != (stat $ARGV[0])[0] or die "$_ is not mounted\\n";
  $root;
} qw(device card);
ioctl($device, FREEZE, 0) or die "$!\\n";
syswrite(STDOUT, "frozen");
select(my $input = "\\1", undef, undef, 5) or ioctl($device, THAW, 0);
sysread(STDIN, my $killed, 1);
select($input = "\\1", undef, undef, 0.5);
# The shutdown takes effect at once, but returns only when the device works again.
my $child = fork;
exit !ioctl($card, SHUTDOWN, my $flags = pack("L", NOLOGFLUSH)) if defined $child && $child == 0;
select(undef, undef, undef, 0.05);
ioctl($device, THAW, 0);
wait > 0 && $? == 0 or die "the shutdown failed\\n";`;

/** One card. Its methods must not overlap. */
export class LoopCard {
  /** Where it is mounted in its `MountSpace`. */
  readonly path: string;
  readonly #space: MountSpace;
  readonly #folder: string;

  /**
   * @param sizeMib `null` opens the card that is in the folder.
   * @throws {Error} without root, loop devices, `mkfs.ext4` or `perl`
   */
  constructor(space: MountSpace, folder: string, sizeMib: number | null) {
    this.path = join(folder, "card");
    this.#space = space;
    this.#folder = folder;
    space.runSync(
      `${defineMountLoop}\n${sizeMib === null ? mountDevice : create}\n${mountCard}`,
      folder,
      String(sizeMib),
    );
  }

  /** Stops all flushes, awaits `kill`, which must end all users of the card, and then loses what they have not flushed. */
  async cutPower(kill: () => Promise<void>, random: Random): Promise<void> {
    const files = this.#space.outside(this.path);
    const readAll = (): readonly FileEnd[] => orElse(() => readEnds(files), []);
    // This fills the cache. A read that needs the frozen device blocks until the shutdown, and then no file is torn.
    readAll();
    // A cleanup process kills all processes of a bench's networks, which must not leave the device frozen.
    const words = ["--net", ...this.#space.prefix, "perl", "-e", cut, this.#folder];
    const child = spawn("unshare", words, { env: systemEnvironment, detached: true });
    const ended = Promise.all([text(child.stderr), once(child, "close")]);
    const ends = await Promise.race([once(child.stdout, "data"), ended])
      .then(kill)
      .then(() => new Promise((resolve) => child.stdin.on("error", resolve).write("k", resolve)))
      .then(readAll)
      .finally(() => child.stdin.destroy());
    const [errors, [status]] = await ended;
    if (status !== 0) throw new Error(errors.trim());
    await this.#space.run(unmountCard, this.#folder);
    await this.#space.run(`${defineMountLoop}\n${mountCard}`, this.#folder);
    tearEnds(files, ends, random);
    await this.flush();
  }

  setFull(isFull: boolean): Promise<void> {
    return this.#space.run(`${isFull ? fill : 'cd "$1/card"; rm -f filler-*'}\nsync .`, this.#folder);
  }

  /** Makes everything durable. */
  flush(): Promise<void> {
    return this.#space.run('sync -f "$1"', this.path);
  }

  /** Leaves the card in its folder, so that it survives a real power cut. */
  async close(): Promise<void> {
    await this.#space.run(unmountCard, this.#folder);
    await this.#space.run('cd "$1"; sync -f device; umount -n -l device; sync -f .', this.#folder);
  }
}
