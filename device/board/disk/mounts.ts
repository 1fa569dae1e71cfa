/** Linux's tables of mounts: those that exist, and those that `/etc/fstab` asks for. */

import { posix } from "node:path";

/** A line of `/proc/self/mountinfo`: the folder `root` of a file system appears at `point`. */
export type Mount = {
  readonly id: string;
  /** The same for all mounts of one file system. */
  readonly device: string;
  readonly root: string;
  readonly point: string;
  readonly type: string;
  readonly source: string;
};

/** Parses `/proc/self/mountinfo`, as described in proc_pid_mountinfo(5). */
export function parseMounts(text: string): readonly Mount[] {
  return text.split("\n").flatMap((line) => {
    const fields = line.split(" ").map(unescaped);
    const [id = "", , device = "", root = "", point = ""] = fields;
    const [type = "", source = ""] = fields.slice(fields.indexOf("-") + 1);
    return line === "" ? [] : [{ id, device, root, point, type, source }];
  });
}

/** The mount points of an fstab. Leaves out a folder that is bound to itself, since that only changes its options. */
export function parseMountPoints(fstab: string): readonly string[] {
  return fstab.split("\n").flatMap((line) => {
    const [source = "", point = ""] = line.trim().split(/\s+/).map(unescaped);
    return source.startsWith("#") || !point.startsWith("/") || source === point ? [] : [posix.resolve("/", point)];
  });
}

/**
 * The mount point that a folder lies beneath, on the file system that the missing mount would hide; `null` if there is none.
 *
 * Whether a path is a mount point shows nothing here, because systemd's sandbox binds the data directory to its place. So this
 * looks for the folder in all mounts of its file system.
 *
 * @param path the folder, without links
 * @param own the mount that has the folder
 */
export function uncoveredPoint(
  path: string,
  own: Mount,
  mounts: readonly Mount[],
  points: readonly string[],
): string | null {
  const onDevice = posix.join(own.root, posix.relative(own.point, path));
  for (const mount of mounts.filter(({ device, root }) => device === own.device && contains(root, onDevice))) {
    const alias = posix.join(mount.point, posix.relative(mount.root, onDevice));
    const point = points.find((each) => contains(each, alias) && !contains(each, mount.point));
    if (point !== undefined) return point;
  }
  return null;
}

function contains(folder: string, path: string): boolean {
  return folder === "/" || path === folder || path.startsWith(`${folder}/`);
}

/** Both tables write a space as `\040`. */
function unescaped(field: string): string {
  return field.replaceAll(/\\([0-7]{3})/g, (_, digits: string) => String.fromCharCode(Number.parseInt(digits, 8)));
}
