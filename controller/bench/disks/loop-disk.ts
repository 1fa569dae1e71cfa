/** A file system that loses what was not flushed when its power is cut: see decision 0050. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { open } from "node:fs/promises";
import { basename, join } from "node:path";
import { text } from "node:stream/consumers";
import type { Random } from "../../../device/random.ts";
import type { FolderEntry } from "../../base/file-system.ts";
import { type MountSpace, systemEnvironment } from "./mount-space.ts";
import { type FileLoss, tearWrites } from "./torn-writes.ts";

/**
 * A container's `/dev` lacks the loop devices that the kernel adds after the container's start, so this creates their files. Another
 * disk may take the new device first.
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
 * The disk is ext4 in a file on a second ext4, which can be frozen. That stops the disk's flushes, but not its writes. Both files are
 * sparse. Small blocks leave little room at the ends of files when the disk is full.
 */
const create = `
rm -rf "$1"; mkdir -p "$1/device" "$1/card"; cd "$1"
perl -e 1
truncate -s $(($2 + 256))M device.img
mkfs.ext4 -q -N 16 -O ^has_journal,^resize_inode -E nodiscard device.img
mount_loop nobarrier,noinit_itable device.img device
truncate -s $2M device/card.img
mkfs.ext4 -q -m 0 -b 1024 -I 256 -N 32768 -O ^resize_inode -J size=8 -E nodiscard,lazy_journal_init device/card.img`;

const mountDevice = 'cd "$1"; mount_loop nobarrier,noinit_itable device.img device';

/** By default, ext4 flushes a file that replaces another, which other file systems do not promise. */
const mountDisk = 'cd "$1"; mount_loop noatime,noinit_itable,noauto_da_alloc device/card.img card';

/** The namespace of a killed process outlasts it for a moment. A new mount would meanwhile get the old file system. */
const unmountDisk = `
cd "$1"; umount -n -l card
for try in $(seq 3000); do [ -n "$(losetup -j device/card.img)" ] || exit 0; sleep 0.02; done
echo "a process still uses the disk" >&2; exit 1`;

/** Takes the room in ever smaller pieces, since ext4 refuses a request as a whole. */
const fill = `
cd "$1/card"
fallocate -l $(($(stat -f -c %a .) - 64))K filler-0 || true
for size in 32 4 1; do number=0; while fallocate -l \${size}K filler-$size-$number; do number=$((number + 1)); done; done`;

/**
 * Stops flushes at once. At the first byte of its input, it copies the frozen device, which lacks every flush that hangs. Node has no
 * `ioctl`. A freeze would stop the machine's own file system just as well, so each folder must be the root of one on a loop device.
 * The caller may itself be blocked by the disk, so flushes continue after 5 s without input, until the byte comes.
 */
const cut = `
use constant { FREEZE => 0xC0045877, THAW => 0xC0045878 };
$SIG{$_} = "IGNORE" for qw(HUP INT PIPE TERM);
my ($device, $card) = map {
  open(my $root, "<", "$ARGV[0]/$_") or die "$!\\n";
  my $number = (stat $root)[0];
  ($number >> 8 & 0xfff) == 7 && $number != (stat $ARGV[0])[0] or die "$_ is not mounted\\n";
  $root;
} qw(device card);
ioctl($device, FREEZE, 0) or die "$!\\n";
syswrite(STDOUT, "frozen");
my $is_frozen = select(my $input = "\\1", undef, undef, 5) || !ioctl($device, THAW, 0);
my $is_copied = sysread(STDIN, my $killed, 1)
  && ($is_frozen || ioctl($device, FREEZE, 0))
  && system("cp", "$ARGV[0]/device.img", "$ARGV[0]/flushed.img") == 0;
ioctl($device, THAW, 0);
$is_copied or die "the disk could not be copied\\n";`;

/** The old disk lasts until its last user ends. A rename over the old file would make the machine flush the copy. */
const switchToCopy = 'cd "$1"; umount -n -l card device; rm device.img; mv flushed.img device.img';

/** The times of files come from a clock that advances only with the kernel's ticks. */
const fileTimeLagMs = 100;

/** One disk. Its methods must not overlap. */
export class LoopDisk {
  /** Where it is mounted in its `MountSpace`. */
  readonly path: string;
  readonly #space: MountSpace;
  readonly #folder: string;
  /** All that was written before this wall time is durable. */
  #flushedAtMs = Date.now();

  /**
   * @param sizeMib `null` opens the disk that is in the folder.
   * @throws {Error} without root, loop devices, `mkfs.ext4` or `perl`
   */
  constructor(space: MountSpace, folder: string, sizeMib: number | null) {
    this.path = join(folder, "card");
    this.#space = space;
    this.#folder = folder;
    space.runSync(
      `${defineMountLoop}\n${sizeMib === null ? mountDevice : create}\n${mountDisk}`,
      folder,
      String(sizeMib),
    );
  }

  /**
   * Stops all flushes, awaits `kill`, and then loses or tears what was not flushed.
   *
   * @param kill Must send SIGKILL to all users of the disk. One that went on after its flush would write in an impossible order.
   * @param ended Resolves when they have ended, which they cannot while their flushes hang.
   */
  async cutPower(kill: () => Promise<void>, random: Random, ended?: () => Promise<void>): Promise<readonly FileLoss[]> {
    await this.#copyFlushed(kill);
    await ended?.();
    const flushed = this.#space.outside(this.path);
    const oldDisk = await open(flushed);
    try {
      await this.#space.run([defineMountLoop, switchToCopy, mountDevice, mountDisk].join("\n"), this.#folder);
      const mayDiffer = ({ path, stats }: FolderEntry): boolean =>
        stats.ctimeMs > this.#flushedAtMs - fileTimeLagMs && !basename(path).startsWith("filler-");
      const losses = await tearWrites(
        { flushed, written: `/proc/${process.pid}/fd/${oldDisk.fd}/` },
        mayDiffer,
        random,
      );
      await this.flush();
      return losses;
    } finally {
      await oldDisk.close();
    }
  }

  async #copyFlushed(kill: () => Promise<void>): Promise<void> {
    // A cleanup process kills all processes of a bench's networks, which must not leave the device frozen.
    const words = ["--net", ...this.#space.prefix, "perl", "-e", cut, this.#folder];
    const child = spawn("unshare", words, { env: systemEnvironment, detached: true });
    const ended = Promise.all([text(child.stderr), once(child, "close")]);
    await Promise.race([once(child.stdout, "data"), ended])
      .then(kill)
      .then(() => new Promise((resolve) => child.stdin.on("error", resolve).write("k", resolve)))
      .finally(() => child.stdin.destroy());
    const [errors, [status]] = await ended;
    if (status !== 0) throw new Error(errors.trim());
  }

  setFull(isFull: boolean): Promise<void> {
    return this.#space.run(`${isFull ? fill : 'cd "$1/card"; rm -f filler-*'}\nsync .`, this.#folder);
  }

  /** Makes everything durable. */
  flush(): Promise<void> {
    this.#flushedAtMs = Date.now();
    return this.#space.run('sync -f "$1"', this.path);
  }

  /** Leaves the disk in its folder, so that it survives a real power cut. */
  async close(): Promise<void> {
    await this.#space.run(unmountDisk, this.#folder);
    await this.#space.run('cd "$1"; sync -f device; umount -n -l device; sync -f .', this.#folder);
  }
}
