/** The system calls that the kernel's guard holds. */

/** A call has a number on each architecture that has it. */
export type SystemCall = {
  readonly x64: number;
  readonly arm64?: number;
  /** The index of its argument with the flags of `open`. It is held only if they allow a change. */
  readonly openFlags?: number;
  /** The index of its argument with the length of an address. It is held only if that is not 0. */
  readonly addressLength?: number;
};

/** A file that a call changes. `folder` and `path` are the indexes of the arguments with a descriptor and with a path from there. */
export type FileArgument = {
  /** `content` and `status` are those of the file behind a link. The others change an entry of a folder. */
  readonly change: "content" | "status" | "removal" | "creation" | "replacement";
  readonly folder?: number;
  readonly path?: number;
};

export const socketCalls = {
  connect: { x64: 42, arm64: 203 },
  bind: { x64: 49, arm64: 200 },
  sendto: { x64: 44, arm64: 206, addressLength: 5 },
  sendmsg: { x64: 46, arm64: 211 },
  sendmmsg: { x64: 307, arm64: 269 },
} satisfies Record<string, SystemCall>;

const plain = (change: FileArgument["change"], path = 0): FileArgument => ({ change, path });
const at = (change: FileArgument["change"], folder = 0): FileArgument => ({ change, folder, path: folder + 1 });
const opened: FileArgument = { change: "status", folder: 0 };

/** A hard link counts as a removal of its source, since a write to the link would change that file. */
export const fileCalls: Readonly<Record<string, SystemCall & { readonly files: readonly FileArgument[] }>> = {
  open: { x64: 2, openFlags: 1, files: [plain("content")] },
  openat: { x64: 257, arm64: 56, openFlags: 2, files: [at("content")] },
  creat: { x64: 85, files: [plain("content")] },
  truncate: { x64: 76, arm64: 45, files: [plain("content")] },
  rename: { x64: 82, files: [plain("removal"), plain("replacement", 1)] },
  renameat: { x64: 264, arm64: 38, files: [at("removal"), at("replacement", 2)] },
  renameat2: { x64: 316, arm64: 276, files: [at("removal"), at("replacement", 2)] },
  unlink: { x64: 87, files: [plain("removal")] },
  unlinkat: { x64: 263, arm64: 35, files: [at("removal")] },
  rmdir: { x64: 84, files: [plain("removal")] },
  mkdir: { x64: 83, files: [plain("creation")] },
  mkdirat: { x64: 258, arm64: 34, files: [at("creation")] },
  link: { x64: 86, files: [plain("removal"), plain("creation", 1)] },
  linkat: { x64: 265, arm64: 37, files: [at("removal"), at("creation", 2)] },
  symlink: { x64: 88, files: [plain("creation", 1)] },
  symlinkat: { x64: 266, arm64: 36, files: [at("creation", 1)] },
  chmod: { x64: 90, files: [plain("status")] },
  fchmod: { x64: 91, arm64: 52, files: [opened] },
  fchmodat: { x64: 268, arm64: 53, files: [at("status")] },
  chown: { x64: 92, files: [plain("status")] },
  fchown: { x64: 93, arm64: 55, files: [opened] },
  fchownat: { x64: 260, arm64: 54, files: [at("status")] },
  utimensat: { x64: 280, arm64: 88, files: [at("status")] },
};

/** These would get around the guard, so they fail as on an older kernel, which libraries expect. */
export const missingCalls = { io_uring_setup: 425, openat2: 437, fchmodat2: 452 } as const;
