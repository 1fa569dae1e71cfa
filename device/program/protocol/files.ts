/** What the preload reports about a program's files. The reports name no content: the bench reads it from the real files. */

/** The names from the data directory down to a file. */
export type DataPath = readonly string[];

/** `all` for `fsync` and `O_SYNC`, `data` for `fdatasync` and `O_DSYNC`. */
export type FlushScope = "all" | "data";

/** A system call in the data directory that has succeeded. */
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
  | { readonly call: "mkdir" | "remove" | "copy"; readonly path: DataPath };
