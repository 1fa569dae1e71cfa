/**
 * The root folder of a confined program: the machine's files, read-only. They are seen through overlays, in which a socket file
 * or a named pipe is another inode, and so leads to no server of the machine.
 */

import { lstatSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { orElse } from "../../../base/file-system.ts";
import type { MountSpace } from "../../../bench/disks/mount-space.ts";
import { foldersUpFrom } from "../../programs/project-files.ts";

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

/** Shell lines that add folders to `$root`, read-only and at their own paths. They consume the arguments from `sharingWords`. */
export const shareFolders = `
while [ "$1" != end ]; do
  (umask 022; mkdir -p "$root$2")
  case $1 in
    empty) mount -n -t tmpfs -o mode=755,size=1m tmpfs "$root$2" ;;
    overlay) (cd "$2"; mount -n -t overlay -o ro,lowerdir=.:/proc/self/fd/9 overlay "$root$2" 9<"$root/.empty") ;;
  esac
  shift 2
done
shift`;

/** A folder on the way that other users cannot enter, such as a home, is replaced by an empty one. */
export function sharingWords(folders: readonly string[]): readonly string[] {
  const isClosed = (folder: string) => (orElse(() => statSync(folder).mode, 0) & 0o001) === 0;
  const closed = new Set(folders.flatMap((folder) => foldersUpFrom(folder).slice(1).findLast(isClosed) ?? []));
  return [
    ...[...closed].flatMap((folder) => ["empty", folder]),
    ...folders.flatMap((folder) => ["overlay", folder]),
    "end",
  ];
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
