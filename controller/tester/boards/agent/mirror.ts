/**
 * The root folder of a confined program: the machine's files, read-only. They are seen through overlays, in which a socket file
 * or a named pipe is another inode, and so leads to no server of the machine.
 */

import { lstatSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { orElse } from "../../../base/file-system.ts";
import type { MountSpace } from "../../../bench/disks/mount-space.ts";

/** These are empty, or get mounts of their own. */
const replaced = ["/dev", "/proc", "/run", "/sys", "/tmp"];

/** Takes the root, and then a kind and a path for each entry. A folder that allows no overlay, as on FAT, stays empty. */
const build = `
root=$1; shift; umask 022
mkdir -p "$root"; mount -n -t tmpfs -o mode=755,size=16m tmpfs "$root"; cd "$root"
mkdir dev dev/shm proc run sys tmp .empty
exec 3<.empty
for name in null zero full random urandom; do : >dev/$name; mount -n --bind /dev/$name dev/$name; done
ln -s /proc/self/fd dev/fd; ln -s fd/0 dev/stdin; ln -s fd/1 dev/stdout; ln -s fd/2 dev/stderr
mount -n --rbind /sys sys
while [ $# -gt 0 ]; do
  case $1 in
    folder) mkdir "$root$2" ;;
    link) cp -P "$2" "$root$2" ;;
    file) : >"$root$2"; mount -n --bind -o ro "$2" "$root$2" || true ;;
    overlay) mkdir "$root$2"; cd "$2" && mount -n -t overlay -o ro,lowerdir=.:/proc/$$/fd/3 overlay "$root$2" || true ;;
  esac
  shift 2
done 2>/dev/null
[ -x "$root/usr/bin/env" ] || { echo "that needs a kernel with overlayfs, and without root Linux 5.11" >&2; exit 1; }`;

/** Creates the root at this path. @throws {Error} if the kernel does not allow it */
export function mirrorMachine(space: MountSpace, root: string): void {
  const lines = readFileSync("/proc/self/mountinfo", "utf8").trim().split("\n");
  const mountPoints = lines.map((line) =>
    (line.split(" ")[4] ?? "").replaceAll(/\\(\d{3})/g, (_, code: string) =>
      String.fromCharCode(Number.parseInt(code, 8)),
    ),
  );
  space.runSync(build, root, ...entriesOf("/", mountPoints));
}

/** An overlay does not show the mounts below it, so a folder that has some is rebuilt from its entries. */
function entriesOf(folder: string, mountPoints: readonly string[]): readonly string[] {
  return orElse(() => readdirSync(folder), []).flatMap((name) => {
    const path = join(folder, name);
    const stats = replaced.includes(path) ? null : orElse(() => lstatSync(path), null);
    if (stats?.isSymbolicLink()) return ["link", path];
    if (stats?.isFile()) return ["file", path];
    const mayEnter = stats?.isDirectory() === true && (stats.mode & 0o001) !== 0;
    if (!mayEnter) return [];
    const hasMounts = mountPoints.some((each) => each.startsWith(`${path}/`));
    return hasMounts ? ["folder", path, ...entriesOf(path, mountPoints)] : ["overlay", path];
  });
}
