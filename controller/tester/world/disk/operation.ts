/** The smallest changes to a node's files. One system call may make several, as a recursive removal does. */

import { count, grouped } from "../../../base/words.ts";

/** The names from the data directory down to a file; or `projectName`, and the names from the top of the project. */
export type Path = readonly string[];

/** The model keeps the node's copy of the project in the data directory, under this name, which no real file can have. */
export const projectName = ".";

/** One change, or a flush. */
export type Operation = { readonly path: Path } & (
  | { readonly kind: "create" | "mkdir" | "remove" }
  /** `isDataOnly`: it is the `fdatasync` of a file, which may leave out the file's name. */
  | { readonly kind: "flush"; readonly isDataOnly?: boolean }
  /** A transaction of SQLite, whose content the model does not follow. `path` is only the database's name. */
  | { readonly kind: "commit"; readonly statement: string }
  | { readonly kind: "symlink"; readonly target: string }
  | { readonly kind: "rename" | "link"; readonly source: Path }
  | { readonly kind: "truncate"; readonly length: number }
  | { readonly kind: "write"; readonly position: number; readonly bytes: Uint8Array }
);

/** What a power cut has done to an operation that was not flushed. A `torn` write has left parts of its bytes, or zeros. */
export type Fate = "kept" | "torn" | "lost";

/** The operation in a few words, as in "rename a.tmp to a". */
export function operationText(operation: Operation): string {
  const name = pathText(operation.path);
  switch (operation.kind) {
    case "create":
    case "mkdir":
    case "symlink":
    case "remove":
      return `${operation.kind} ${name}`;
    case "flush":
      return operation.isDataOnly === true ? `flush the data of ${name}` : `flush ${name}`;
    case "rename":
    case "link":
      return `${operation.kind} ${pathText(operation.source)} to ${name}`;
    case "commit":
      return `commit ${operation.statement} in ${name}`;
    case "truncate":
      return `truncate ${name} to ${count(operation.length, "byte")}`;
    case "write":
      return `write ${count(operation.bytes.length, "byte")} to ${name} at ${grouped(operation.position)}`;
    default:
      return operation satisfies never;
  }
}

/** A path as the program's author knows it. */
export function pathText(path: Path): string {
  if (path.length === 1 && path[0] === projectName) return "the project's folder";
  return path.length === 0 ? "the data directory" : path.join("/");
}
