/** A progress bar for long commands, on standard error. */

import { printable } from "../../device/printable.ts";
import type { Stream } from "./shell.ts";
import { terminal } from "./terminal.ts";

/** A line that is redrawn in place. Prints nothing unless the stream is a terminal. */
export type ProgressBar = {
  /** Shows progress from 0 to 1 (`null` if unknown) and a short text. */
  show(part: number | null, text: string): void;
  /** Removes the bar. Call it before printing anything else. */
  clear(): void;
};

const barWidth = 24;
const showEveryMs = 100;
const lineEveryMs = 5_000;
/** Shorter work shows no bar. */
const patienceMs = 400;

/** Creates a progress bar for work named `what`. It appears only if the work takes a while. */
export function createProgressBar(stream: Stream, what: string): ProgressBar {
  if (!stream.isTerminal) return { show: () => undefined, clear: () => undefined };
  const startedMs = performance.now();
  let shownMs = startedMs + patienceMs - showEveryMs;
  let isShown = false;
  return {
    show(part, text) {
      const nowMs = performance.now();
      if (nowMs - shownMs < showEveryMs) return;
      shownMs = nowMs;
      isShown = true;
      const line = `${what} ${barOf(part, nowMs - startedMs)} ${text}`;
      stream.write(terminal.clearLine + printable(line).slice(0, stream.columns - 1));
    },
    clear() {
      if (isShown) stream.write(terminal.clearLine);
      isShown = false;
    },
  };
}

/** Progress for a stream that is no terminal, such as the log of a CI job: a line every few seconds. */
export function createProgressLines(stream: Stream, what: string): ProgressBar {
  let shownMs = performance.now();
  return {
    show(_part, text) {
      if (performance.now() - shownMs < lineEveryMs) return;
      shownMs = performance.now();
      stream.write(`${printable(`${what}: ${text}`)}\n`);
    },
    clear: () => undefined,
  };
}

/** Shows a moving bar during work of unknown length, and returns the result. */
export async function showWhile<Result>(stream: Stream, what: string, work: () => Promise<Result>): Promise<Result> {
  const bar = createProgressBar(stream, what);
  const timer = setInterval(() => bar.show(null, ""), showEveryMs);
  try {
    return await work();
  } finally {
    clearInterval(timer);
    bar.clear();
  }
}

function barOf(part: number | null, elapsedMs: number): string {
  if (part === null) {
    const place = Math.floor(elapsedMs / showEveryMs) % barWidth;
    return `[${"·".repeat(place)}█${"·".repeat(barWidth - 1 - place)}]`;
  }
  const full = Math.round(Math.min(Math.max(part, 0), 1) * barWidth);
  return `[${"█".repeat(full)}${"·".repeat(barWidth - full)}] ${String(Math.floor(part * 100)).padStart(3)} %`;
}
