/** Finds the source files of a learner's program in any language, for the page, the hints and the lines of a failure. */

import { existsSync, statSync } from "node:fs";
import { extname, join, relative, sep } from "node:path";
import { isOwnFile } from "../own-files.ts";
import { watchedFilesIn } from "../terminal/stamp.ts";
import type { TerminalRun } from "../terminal/terminal-run.ts";
import { readText } from "../work/code-file.ts";
import type { Workspace } from "../workspace.ts";

/** The file extensions of each language. */
const languages = [
  [".go"],
  [".py"],
  [".js", ".mjs", ".cjs", ".ts", ".mts", ".cts"],
  [".rb"],
  [".rs"],
  [".java", ".kt", ".scala"],
  [".c", ".h", ".cc", ".cpp", ".hpp"],
];
/** Adrift's libraries, the packages of others, and Go's tests. */
const foreign = /(?:^|[/\\])(?:\.?adrift[.-]|(?:node_modules|site-packages|vendor|target)[/\\])|_test\.go$/;
const sourceBytesMax = 1_000_000;

/** The program's files, beginning with those that `first` or its command names. */
export function readProgramFiles(workspace: Workspace, first: readonly string[] = []): TerminalRun["files"] {
  const { path, command } = workspace;
  const named = readSources(path, [...first, ...(command ?? [])]);
  const ofCommand = languages.filter((extensions) => named.some(({ name }) => extensions.includes(extname(name))));
  // An executable does not show its language.
  const extensions = (ofCommand.length > 0 ? ofCommand : languages).flat();
  const names = ownFilesIn(path).filter((name) => extensions.includes(extname(name)));
  const others = readSources(path, names).filter(
    ({ name, source }) => !named.some((each) => each.name === name) && !workspace.isStartingFile(name, source),
  );
  return [...named, ...others];
}

/** The learner's file that a stack trace means. Go may leave out a file's folders, or put its module before them. */
export function findOwnFile(folder: string, file: string): string | undefined {
  if (foreign.test(file)) return undefined;
  if (existsSync(join(folder, file))) return file;
  const [only, other] = ownFilesIn(folder).filter((name) => name.endsWith(`/${file}`) || file.endsWith(`/${name}`));
  return other === undefined ? only : undefined;
}

/** Skips the names that are not text files of the learner, such as options and compiled programs. */
export function readSources(folder: string, names: readonly string[]): TerminalRun["files"] {
  return [...new Set(names.map((name) => name.replace(/^\.\//, "")))].flatMap((name) => {
    const path = join(folder, name);
    const stats = existsSync(path) && isOwnFile(path, folder) ? statSync(path) : null;
    const source = stats?.isFile() && stats.size <= sourceBytesMax ? readText(path) : null;
    return source === null || source.includes("\0") ? [] : [{ name, source }];
  });
}

function ownFilesIn(folder: string): readonly string[] {
  const names = watchedFilesIn(folder).map(({ path }) => relative(folder, path).replaceAll(sep, "/"));
  return names.filter((name) => !foreign.test(name));
}
