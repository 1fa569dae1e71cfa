/** What the preload reports about a program's files. The reports name no content: the bench reads it from the real files. */

/** The names from the data directory down to a file; or `.`, and the names from the top of the node's copy of the project. */
export type DataPath = readonly string[];

/** `all` for `fsync` and `O_SYNC`, `data` for `fdatasync` and `O_DSYNC`. */
export type FlushScope = "all" | "data";

/** A system call on the node's own files that has succeeded. */
export type FileCall =
  | {
      readonly call: "open";
      readonly path: DataPath;
      /** `null` if the same call has closed it. */
      readonly descriptor: number | null;
      readonly creates: boolean;
      readonly truncates: boolean;
      /** What each write flushes before it returns; `null` if nothing. */
      readonly flushes: FlushScope | null;
    }
  /** Without a `position`, it is at the descriptor's own. */
  | { readonly call: "write"; readonly descriptor: number; readonly position: number | null; readonly length: number }
  | { readonly call: "truncate"; readonly descriptor: number; readonly length: number }
  | { readonly call: "flush"; readonly descriptor: number; readonly scope: FlushScope }
  /** `source` is `null` if it is outside the data directory. */
  | { readonly call: "rename" | "link"; readonly source: DataPath | null; readonly path: DataPath }
  /** These may affect a whole tree. A symbolic link counts as a copy. */
  | { readonly call: "mkdir" | "remove" | "copy"; readonly path: DataPath }
  /** The command `sync`, or any other child process, which may have flushed any file. */
  | { readonly call: "sync" | "child" }
  /** SQLite has ended a transaction in which `statement` was the first to write. `file` is the database's name. */
  | { readonly call: "commit"; readonly file: string; readonly statement: string };

/** What a process gets as JSON in `ADRIFT_FILES`. No path has a link in it. */
export type FileLayout = Pick<OutsideUse, "node" | "start"> & {
  /** Takes a line of JSON for each `OutsideUse`. */
  readonly journal: string;
  /** Has the folders of all nodes. A program may change nothing outside it. */
  readonly testFolder: string;
  /** Takes the run's changes of all other files. The list of them has the same path, with `.list` added. */
  readonly overlay: string;
  /** Shared by all processes of the test. */
  readonly moduleCache: string;
  readonly data: string;
  /** The top of the node's copy of the project. */
  readonly project: string;
  /** The user's folders. The copy of each has the same path below `copyRoot`. */
  readonly originals: readonly string[];
  readonly copyRoot: string;
};

/** A use of a file outside the node's data directory and its copy of the project. */
export type OutsideUse = {
  readonly node: string;
  /** Which of the run's starts the process belongs to; 0 if that does not matter. */
  readonly start: number;
  /**
   * `begin` names no file, and shows that the process keeps the journal. `look` shows only whether a file exists, or its size.
   * `replace` and `remove` leave nothing of the earlier content. `foreign` names an add-on or a child process that cannot see
   * the overlay. After `refused`, the process has ended instead of changing the file.
   */
  readonly use:
    | "begin"
    | "read"
    | "look"
    | "list"
    | "mkdir"
    | "append"
    | "write"
    | "replace"
    | "remove"
    | "foreign"
    | "refused";
  readonly path: string;
  /** Set for `read`, `append` and `write` if there was no content before. */
  readonly wasEmpty?: true | undefined;
  /** Set if the file is in the overlay, and so is gone after the run. */
  readonly isCopy?: true | undefined;
  /** For `refused`, a sentence without its full stop. */
  readonly reason?: string | undefined;
};
