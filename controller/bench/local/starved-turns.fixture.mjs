// Preloaded into a bench's processes, on Linux. Records when two successive turns of the event loop exceeded `slackMs` only
// because they waited for a processor. Two turns count together, because a heartbeat and its reply each need one of the broker.
// Real boards have their own processors, but here all of them share a few with their attacker.
import { appendFileSync, readFileSync } from "node:fs";

const settings = new URL(import.meta.url).searchParams;
const slackMs = Number(settings.get("slackMs"));
const starts = [times(), times()];

setInterval(() => {
  const [before, now] = [starts.shift(), times()];
  starts.push(now);
  const [turnsMs, waitMs] = [now.atMs - before.atMs, now.waitedMs - before.waitedMs].map(Math.round);
  if (turnsMs <= slackMs || turnsMs - waitMs > slackMs) return;
  appendFileSync(settings.get("file"), `Two turns took ${turnsMs} ms, and waited ${waitMs} ms for a processor.\n`);
}, 10).unref();

function times() {
  const [, waitedNs] = readFileSync("/proc/thread-self/schedstat", "latin1").split(" ");
  return { atMs: performance.now(), waitedMs: Number(waitedNs) / 1_000_000 };
}
