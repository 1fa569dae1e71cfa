/**
 * The disk operations that storage needs.
 *
 * No method blocks or returns a promise. An operation completes by a later call of `done`, never within the call that
 * started it, so the host decides when and in which order operations complete. A `Disk` belongs to one board. Files are
 * in one flat folder, with names of `[a-z0-9.-]+`.
 */

/** Why an operation failed. `message` names the problem, the file and what to do. */
export type DiskError = { readonly kind: "full" | "missing" | "failed"; readonly message: string };

/** The result of an operation. */
export type DiskResult<Value> =
  { readonly ok: true; readonly value: Value } | { readonly ok: false; readonly error: DiskError };

/** The free space for data outside Raft's log. `scarce`: finish what has begun. `none`: the rest is for Raft. */
export type DiskRoom = "ample" | "scarce" | "none";

/** Called exactly once with the result of an operation. */
export type Done<Value> = (result: DiskResult<Value>) => void;

/** The result of an operation that succeeded and has no value. */
export const success: DiskResult<null> = { ok: true, value: null };

/** Creates a callback that continues with `next` if its operation succeeded, and otherwise passes the failure to `fail`. */
export function orElse<Value>(
  fail: (failure: { readonly ok: false; readonly error: DiskError }) => void,
  next: (value: Value) => void,
): Done<Value> {
  return (result) => (result.ok ? next(result.value) : fail(result));
}

/** The disk of one board. */
export interface Disk {
  /** The names of all files, sorted. */
  list(done: Done<readonly string[]>): void;

  /**
   * Reads a whole file. Fails with `missing` if there is none. After a crash, a file that was appended to may end in
   * zeros, because disks may allocate space in advance.
   */
  read(file: string, done: Done<Uint8Array>): void;

  /**
   * Appends bytes to a file, which is created if necessary. Until a later `flush` succeeds, a power cut may lose any
   * part of them. The caller must not change `bytes` afterwards.
   */
  append(file: string, bytes: Uint8Array): void;

  /**
   * Makes the file's name and everything appended before this call durable. If it fails, the bytes appended since the
   * last successful flush are in an unknown state.
   */
  flush(file: string, done: Done<null>): void;

  /** Replaces the whole file, durably and atomically: after a power cut it has either the old or the new content. */
  replace(file: string, bytes: Uint8Array, done: Done<null>): void;

  /** Removes a file durably. Succeeds if there is none. */
  remove(file: string, done: Done<null>): void;
}

/** A disk for files that are too large to read or replace as a whole. */
export interface SegmentDisk extends Disk {
  /**
   * Reads `lengthBytes` from `position` on; fewer if the file ends before. Fails with `missing` if there is no file.
   * Durable bytes can be read even after a failed flush. The file may end in zeros, as with `read`.
   */
  readPart(file: string, position: number, lengthBytes: number, done: Done<Uint8Array>): void;

  /**
   * Shortens a file to at most `lengthBytes`, and makes the remaining bytes and the new length durable. Works on a full
   * disk. After a failed flush, truncating to the durable length makes the file usable again. Fails with `missing` if
   * there is no file. The caller must not append to the file until `done` is called.
   */
  truncate(file: string, lengthBytes: number, done: Done<null>): void;
}

/** Durably moves the chosen files of a disk to a new folder that only an operator empties, and returns its name. */
export type SetAside = (isChosen: (file: string) => boolean, done: Done<string>) => void;

/**
 * What a member does with a folder of another one. `trust` keeps its files and its id. `verify` keeps the files under a new id, so
 * that they count only after a comparison with other boards. `setAside` starts with an empty folder.
 */
export type Inheritance = "trust" | "verify" | "setAside";

/** Decides about the folder with this id, which another member owns; `null` if it cannot yet. */
export type Inherit = (id: string) => Inheritance | null;
