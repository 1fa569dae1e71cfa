// Preloaded into a bench's processes, on Linux. Records each turn of the event loop that exceeded `slackMs` only because it
// waited for a processor. Real boards have their own processors, but here all of them share a few with their attacker.
import { appendFileSync, readFileSync } from "node:fs";

const settings = new URL(import.meta.url).searchParams;
const slackMs = Number(settings.get("slackMs"));
let before = times();

setInterval(() => {
  const now = times();
  const [turnMs, waitMs] = [now.atMs - before.atMs, now.waitedMs - before.waitedMs].map(Math.round);
  before = now;
  if (turnMs <= slackMs || turnMs - waitMs > slackMs) return;
  appendFileSync(settings.get("file"), `A turn took ${turnMs} ms, of which it waited ${waitMs} ms for a processor.\n`);
}, 10).unref();

function times() {
  const [, waitedNs] = readFileSync("/proc/thread-self/schedstat", "latin1").split(" ");
  return { atMs: performance.now(), waitedMs: Number(waitedNs) / 1_000_000 };
}
