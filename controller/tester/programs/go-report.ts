/** Shortens what a Go program prints as it dies, to the error and the program's own lines. */

import { isAbsolute } from "node:path";

/** A panic, a fatal error or a data race. */
export type GoReport = {
  /** One or more sentences. Those of a race or a deadlock name their lines. */
  readonly sentences: readonly string[];
  /** For a stack trace: the program's lines, such as `raft.go:12`, the innermost call first. */
  readonly places: readonly string[];
};

/** The first line of a report. */
export const goHeadline = /^(?:panic: |fatal error: |WARNING: DATA RACE$|data race: )/;

/** A function with its package, and on the next line its file. */
const frame = /^\s*((?:\S*\/)?[^\s/.]+)\.\S+\(.*\)\n\s+(\S.*\.go):(\d+)/gm;
const access = /^(?:Previous )?(?:atomic )?(read|write) at .*\n((?: +.*(?:\n|$))*)/gim;
/** A line of a deadlock's explanation by `adrift-rpc.go`. */
const explanation = /^ {2}(?:Goroutine \d+|The return at) /;

/**
 * Returns `null` unless the lines are from Go.
 *
 * @param lines They begin with the headline, and may lack the empty ones.
 * @param folder The user's folder. A file within it is named by its path from there, and any other by its name.
 */
export function readGoReport(lines: readonly string[], folder: string): GoReport | null {
  const [headline = "", ...rest] = lines;
  const text = rest.join("\n");
  if (headline.startsWith("WARNING")) return { sentences: [raceSentence(text, folder)], places: [] };
  if (headline.startsWith("data race: ")) return { sentences: [headline], places: [] };
  const explained = rest.filter((line) => explanation.test(line)).map((line) => line.trim());
  if (explained.length > 0) return { sentences: [headline, ...explained], places: [] };
  // A fatal error of the runtime lists all goroutines. The first one has failed.
  const [, stack] = text.split(/^goroutine \d+ .*:$/m);
  return stack === undefined ? null : { sentences: [headline], places: ownPlacesIn(stack, folder) };
}

/** A report as the lines of a failure. `readGoReport` reads those of a race or a deadlock again. */
export function goReportLines({ sentences: [headline = "", ...rest], places }: GoReport): readonly string[] {
  return [headline, ...[...rest, ...places.slice(0, 5).map((place) => `at ${place}`)].map((line) => `  ${line}`)];
}

function raceSentence(text: string, folder: string): string {
  const [later = "one uses it", earlier = "another has used it"] = Array.from(
    text.matchAll(access),
    ([, kind = "", stack = ""], at) => {
      const [place] = ownPlacesIn(stack, folder);
      const isRead = kind.toLowerCase() === "read";
      const deed = at === 0 ? `one ${isRead ? "reads" : "writes"}` : `another has ${isRead ? "read" : "written"}`;
      return place === undefined ? `${deed} it` : `${deed} it at ${place}`;
    },
  );
  return `data race: two goroutines use a variable without a common lock: ${later}, and ${earlier}.`;
}

function ownPlacesIn(stack: string, folder: string): readonly string[] {
  // Go prints slashes on Windows too.
  const prefix = `${folder.replaceAll("\\", "/")}/`;
  return Array.from(stack.matchAll(frame)).flatMap(([, packagePath, file = "", line]) => {
    const name = file.slice(file.lastIndexOf("/") + 1);
    const isOfGo = file.endsWith(`/src/${packagePath}/${name}`) || /\/src\/(?:runtime|internal)\//.test(file);
    const path = file.startsWith(prefix) ? file.slice(prefix.length) : file;
    return isOfGo || /^adrift[.-]/.test(name) ? [] : `${isAbsolute(path) ? name : path}:${line}`;
  });
}
