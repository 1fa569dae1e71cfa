/** The process that replays a failing run for a debugger. It has no watchdog: the user may pause for an hour. */

import { readFileSync } from "node:fs";
import { url as inspectorUrl, open, Session, waitForDebugger } from "node:inspector";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { joinParent } from "../../base/child/parent.mjs";
import { allChecks } from "../labs/checks.ts";
import { type Learner, loadLearner } from "../script/learner.ts";
import { type Position, positionOf, scriptName } from "../script/places.ts";
import { sourceOf } from "./border.ts";
import type { DebuggedCase } from "./debugged-run.ts";

const send = joinParent<string>();

process.once("message", ({ bundle, folder, failure, places }: DebuggedCase) => {
  const { code, map } = bundle;
  const url = pathToFileURL(join(folder, scriptName)).href;
  const learner = loadLearner({ code: `${code}\n//# sourceMappingURL=${mapForDebuggers(map, folder)}`, map }, url);
  const lines = places.map((place) => positionOf(map, place)).filter((position) => position !== null);
  stopAt(url, lines.length > 0 ? lines : beginningsOf(learner, code));
  open(undefined, "127.0.0.1");
  send(inspectorUrl() ?? "");
  waitForDebugger();
  const { repeat, runAgain = repeat } = allChecks[failure.check];
  try {
    runAgain(learner, failure.again);
  } finally {
    // A normal exit would block until the debugger disconnects.
    process.kill(process.pid, "SIGKILL");
  }
});

/** Sets breakpoints, which stop the run only while a debugger is attached. */
function stopAt(url: string, positions: readonly Position[]): void {
  const session = new Session();
  session.connect();
  session.post("Debugger.enable");
  for (const { line, column } of positions) {
    session.post("Debugger.setBreakpointByUrl", { url, lineNumber: line - 1, columnNumber: column - 1 });
  }
}

/** The start of each exported function: just inside its parentheses, so that the breakpoint lands in its body. */
function beginningsOf(learner: Learner, code: string): readonly Position[] {
  const texts = Object.values(learner.instantiate()).flatMap((each) => sourceOf(each) ?? []);
  return texts.flatMap((text) => {
    const start = code.indexOf(text);
    if (start < 0) return [];
    const before = code.slice(0, start + text.indexOf("(") + 1).split("\n");
    return { line: before.length, column: (before.at(-1) ?? "").length + 1 };
  });
}

/** The source map as a data URL. Editors need the paths of the learner's files; browsers need their contents. */
function mapForDebuggers(map: string, folder: string): string {
  const content = JSON.parse(map);
  const paths: readonly string[] = content.sources.map((source: string) => join(folder, source));
  const sources = paths.map((path) => pathToFileURL(path).href);
  const sourcesContent = paths.map((path) => readFileSync(path, "utf8"));
  const text = JSON.stringify({ ...content, sources, sourcesContent });
  return `data:application/json;base64,${Buffer.from(text).toString("base64")}`;
}
