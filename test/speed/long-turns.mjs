/** Preloaded into a board on Linux: appends the main thread's processor time of each long turn to a file, in milliseconds. */

import { appendFileSync, openSync, readSync } from "node:fs";

/** The resolution: shorter turns are added up. */
const everyMs = 10;

if (process.argv[1]?.endsWith("board.mjs")) {
  const file = openSync("/proc/thread-self/schedstat", "r");
  const text = Buffer.alloc(24);
  const usedMs = () =>
    Number.parseInt(text.toString("latin1", 0, readSync(file, text, { position: 0 })), 10) / 1_000_000;
  let lastMs = Number.POSITIVE_INFINITY;
  setInterval(() => {
    const nowMs = usedMs();
    if (nowMs - lastMs > everyMs) appendFileSync(process.env.LONG_TURNS_FILE, `${Math.round(nowMs - lastMs)}\n`);
    lastMs = nowMs;
  }, everyMs).unref();
}
