/**
 * Confines a submission's processes on Linux, with the namespaces that confine a node on a board. Unlike such a node, they see
 * only the system's own folders, and the user need not be root.
 */

import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  lchownSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, isAbsolute, join, normalize } from "node:path";
import { entriesIn, isWithin, orElse } from "../../base/file-system.ts";
import type { ProgramCommand } from "../../tester/programs/command.ts";

/** What confined processes see besides the system's folders, and what they must not see even if it lies in one. */
export type View = { readonly shown: readonly string[]; readonly hidden: readonly string[] };

/** Why processes cannot be confined, as part of a sentence, and a sentence on how to change that. */
export type Unconfined = { readonly reason: string; readonly remedy: string };

/** Where a confined process finds its own folder, the only one that it can change. */
export const inside = "/work";

/** For all processes of one submission. */
export const limits = { memoryMib: 2_048, threads: 512, filesMib: 512, files: 20_000 };

const systemFolders = ["/usr", "/bin", "/sbin", "/lib", "/lib64", "/etc"];
const devices = ["/dev/null", "/dev/zero", "/dev/random", "/dev/urandom"];
const namespaces = ["--pid", "--fork", "--kill-child", "--mount", "--net", "--ipc", "--uts"];

/** The kernel settings that deny user namespaces to ordinary users. */
const restrictions = [
  { setting: "kernel.apparmor_restrict_unprivileged_userns", denies: "1", allows: "0" },
  { setting: "kernel.unprivileged_userns_clone", denies: "0", allows: "1" },
  { setting: "user.max_user_namespaces", denies: "0", allows: "10000" },
];

/** The shell stays the first process: one that changes its user is no longer killed when its parent dies. */
const enter = 'mount -n --all --fstab "$0"; echo 1000 >/proc/self/oom_score_adj; "$@"; exit $?';

/** The command that runs `words` confined to `folder`. Creates its root beside that folder. */
export function confine(words: readonly string[], folder: string, view: View): ProgramCommand {
  const root = mkdtempSync(`${folder}-root-`);
  writeFileSync(`${root}.fstab`, prepareMounts(root, folder, view));
  // Root owns the system's files, so it becomes another user. The limit on threads is counted by user.
  const isRoot = process.getuid?.() === 0;
  const user = 40_000 + (process.pid % 20_000);
  if (isRoot) for (const { path } of entriesIn(folder)) lchownSync(path, user, user);
  const args = [
    ["--pdeathsig", "KILL", "unshare", ...(isRoot ? [] : ["--map-root-user"]), ...namespaces],
    ["sh", "-ec", enter, `${root}.fstab`, "unshare", `--root=${root}`, `--wd=${inside}`],
    ["prlimit", `--nproc=${limits.threads}`, `--fsize=${limits.filesMib << 20}`, "--core=0", "--"],
    ["setpriv", "--no-new-privs", "--bounding-set=-all", "--inh-caps=-all"],
    isRoot ? [`--reuid=${user}`, `--regid=${user}`, "--clear-groups"] : [],
    // The shell looks the command up without the rights that `setpriv` still has.
    ["--", "sh", "-c", 'PATH=/adrift:$PATH; exec "$@"', "sh", ...words],
  ].flat();
  const environment = {
    PATH: `/usr/local/bin:/usr/bin:/bin:${process.env["PATH"]}`,
    LD_LIBRARY_PATH: process.env["LD_LIBRARY_PATH"],
    HOME: inside,
    TMPDIR: `${inside}/.tmp`,
    LANG: "C.UTF-8",
  };
  return { file: "setpriv", args, folder: "/", environment, wrappers: 2, isConfined: true };
}

/** Why processes cannot be confined here; `null` if they can. */
export function whyUnconfined(scratch: string, view: View): Unconfined | null {
  if (process.platform !== "linux")
    return { reason: "that needs Linux", remedy: "To confine them, grade in a virtual machine with Linux." };
  const probe = ["sh", "-c", "node --version && test ! -w / && test ! -w /adrift/node"];
  const { file, args, environment } = confine(probe, mkdtempSync(join(scratch, "probe-")), view);
  const { status, stderr, error } = spawnSync(file, args, { env: environment, encoding: "utf8" });
  if (status === 0) return null;
  const reason = error?.message ?? (stderr.split("\n")[0] || "mounts stay writable");
  return { reason, remedy: `To confine them, ${remedyFor(reason)}.` };
}

function remedyFor(reason: string): string {
  if (/\bnode\b/.test(reason)) return "use a Node.js that is installed under /usr, for all users";
  if (/ENOENT|not found|failed to execute|unrecognized option/.test(reason))
    return "install a current util-linux, with setpriv, unshare, prlimit and mount";
  if (process.getuid?.() === 0)
    return "grade in a virtual machine, or in a container that may create namespaces and mounts";
  const read = (setting: string) => readFileSync(join("/proc/sys", ...setting.split(".")), "utf8").trim();
  const found = restrictions.find(({ setting, denies }) => orElse(() => read(setting), null) === denies);
  return found === undefined
    ? "grade as root, or on a machine that allows unprivileged user namespaces"
    : `grade as root, or allow user namespaces with \`sudo sysctl ${found.setting}=${found.allows}\``;
}

/** Creates the mount points, and returns the table for `mount`. */
function prepareMounts(root: string, folder: string, { shown, hidden }: View): string {
  const readOnly = "rbind,ro,nosuid,nodev";
  const visible = [...systemFolders, ...shown].filter((path) => existsSync(path));
  const bound = visible.filter((path) => realpathSync(path) === path);
  const covered = hidden.filter((path) => !bound.includes(path) && bound.some((each) => isWithin(path, each)));
  const outermost = covered.filter((path) => !covered.some((each) => isWithin(dirname(path), each)));
  for (const path of [...bound, inside, "/proc", "/dev", "/adrift"]) mkdirSync(join(root, path), { recursive: true });
  const isUnseen = (path: string) => !visible.some((each) => isWithin(path, each));
  const libraries = nodeLibraries();
  // A Node.js with libraries of its own finds them relative to its executable, which must therefore keep its path.
  const node = libraries.length > 0 ? process.execPath : "/adrift/node";
  const nodeFiles = [node, ...libraries].filter(isUnseen);
  for (const path of [...devices, ...nodeFiles]) {
    mkdirSync(join(root, dirname(path)), { recursive: true });
    writeFileSync(join(root, path), "");
  }
  for (const { path } of entriesIn(root)) chmodSync(path, 0o755);
  if (libraries.length > 0) symlinkSync(node, join(root, "adrift", "node"));
  for (const path of visible) if (!bound.includes(path)) symlinkSync(realpathSync(path), join(root, path));
  for (const [at, name] of ["stdin", "stdout", "stderr"].entries())
    symlinkSync(`/proc/self/fd/${at}`, join(root, "dev", name));
  mkdirSync(join(folder, ".tmp"), { recursive: true });
  if (!existsSync(join(root, "tmp"))) symlinkSync(`${inside}/.tmp`, join(root, "tmp"));
  const line = (source: string, target: string, options: string, type = "none") =>
    `${escaped(source)} ${escaped(root + target)} ${type} ${options}\n`;
  return [
    line(root, "", readOnly),
    ...bound.map((path) => line(path, path, readOnly)),
    ...outermost.map((path) => line("tmpfs", path, "ro", "tmpfs")),
    ...devices.map((path) => line(path, path, "bind")),
    ...nodeFiles.map((path) => line(path === node ? process.execPath : path, path, readOnly)),
    line(folder, inside, "bind"),
    line("proc", "/proc", "nosuid,nodev,noexec", "proc"),
  ].join("");
}

/** The shared libraries of this process outside the system's library folders, such as `libnode.so` in a conda environment. */
function nodeLibraries(): readonly string[] {
  const { sharedObjects } = process.report.getReport() as { readonly sharedObjects: readonly string[] };
  return sharedObjects
    .filter((path) => isAbsolute(path) && /\.so\b/.test(path) && !/^(?:\/usr)?\/lib(?:64)?\//.test(path))
    .map((path) => normalize(path));
}

function escaped(path: string): string {
  return path.replaceAll(/[ \t\r\n\\]/g, (sign) => `\\${sign.charCodeAt(0).toString(8).padStart(3, "0")}`);
}
