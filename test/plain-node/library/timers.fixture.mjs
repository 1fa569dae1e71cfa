/** Observes timers and clocks in ways that a busy machine cannot disturb. */

import dgram from "node:dgram";
import { once } from "node:events";
import { stat } from "node:fs";
import { setImmediate as nextIteration, setTimeout as sleep } from "node:timers/promises";
import { block } from "./batch.fixture.mjs";
import { Lane } from "./lane.fixture.mjs";

const rounds = 5;
/** Node's timers and some clocks count whole milliseconds. */
const roundingMs = 2;

/** @type {(delayMs: number, start: (lane: Lane) => void) => Promise<unknown[]>} All of its timers must have this delay. */
export function timerLane(delayMs, start) {
  return follow(start, () => sleep(delayMs));
}

/** @type {(start: (lane: Lane) => void) => Promise<unknown[]>} */
export function immediateLane(start) {
  return follow(start, nextIteration);
}

/** @type {(start: (lane: Lane) => void, nextRound: () => Promise<void>) => Promise<unknown[]>} */
async function follow(start, nextRound) {
  const lane = new Lane();
  await nextRound();
  start(lane);
  for (let round = 0; round < rounds; round += 1) {
    await nextRound();
    lane.seen.push("round");
  }
  lane.stop();
  return lane.seen;
}

/** @type {Record<string, () => number>} In milliseconds. */
const clocks = {
  date: () => Date.now(),
  newDate: () => Date.parse(new Date().toISOString()),
  performance: () => performance.now(),
  mark: () => performance.mark("now").startTime,
  uptime: () => process.uptime() * 1e3,
  hrtime: () => process.hrtime().reduce((seconds, nanoseconds) => seconds * 1e3 + nanoseconds / 1e6),
  bigint: () => Number(process.hrtime.bigint()) / 1e6,
};

/** @type {Record<string, (durationMs: number) => unknown>} Each waits at least that long. */
const waits = {
  timeout: (durationMs) => new Promise((resolve) => setTimeout(resolve, durationMs)),
  interval: async (durationMs) => {
    const timer = await new Promise((resolve) => {
      const started = setInterval(() => resolve(started), durationMs);
    });
    clearInterval(timer);
  },
  refreshed: (durationMs) =>
    new Promise((resolve) => {
      const timer = setTimeout(resolve, Math.ceil(durationMs / 2));
      block(durationMs / 2);
      timer.refresh();
    }),
  promise: sleep,
  signal: (durationMs) => once(AbortSignal.timeout(durationMs), "abort"),
  block,
  spin: (durationMs) => {
    const endMs = performance.now() + durationMs;
    while (performance.now() < endMs);
  },
};

/** @type {(way: string, durationMs: number) => Promise<string[]>} Returns the clocks on which a wait was too short or too long. */
export async function measure(way, durationMs) {
  const read = () => Object.values(clocks).map((clock) => clock());
  const [outerStartMs, starts] = [performance.now(), read()];
  await waits[way](durationMs);
  const [ends, outerMs] = [read(), performance.now() - outerStartMs];
  return Object.keys(clocks).filter((_name, at) => {
    const elapsedMs = ends[at] - starts[at];
    return !(elapsedMs >= durationMs - roundingMs && elapsedMs <= outerMs + roundingMs);
  });
}

/** @type {Record<string, (callback: () => void) => void>} */
const sources = {
  file: (callback) => stat(".", callback),
  socket: (callback) => {
    const socket = dgram.createSocket("udp4").once("message", () => callback(socket.close()));
    socket.bind(0, "127.0.0.1", () => socket.send("", socket.address().port, "127.0.0.1"));
  },
};

/** @type {(source: string, options: { blocks: boolean }) => Promise<string>} Lets a timer and an immediate race from a callback of I/O. */
export function firstAfter(source, { blocks }) {
  return new Promise((resolve) =>
    sources[source](() => {
      setTimeout(resolve, 1, "timer");
      setImmediate(resolve, "immediate");
      if (blocks) block(2);
    }),
  );
}
