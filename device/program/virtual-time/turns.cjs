"use strict";
/**
 * Runs the program in turns. A turn begins with a line from the bench, and consists of steps: the due events, then the
 * messages. Each step lasts until Node's event loop is empty, so real durations never decide the order of two steps.
 */

const { Readable } = require("node:stream");
const { setImmediate, setInterval } = require("node:timers");
const { agenda } = require("./agenda.cjs");
const bench = require("./bench.cjs");
const { defined } = require("./defined.cjs");
const { inbox } = require("./inbox.cjs");
const { intercept } = require("./intercept.cjs");
const { storeModuleCache } = require("./module-cache.cjs");
const { delayOptimizer } = require("./optimizer.cjs");
const { checkPatience, checkResources, renewPatience } = require("./outside.cjs");
const { pipe } = require("./pipe.cjs");
const { dispatch, hasLiveSockets, hasUsedSockets } = require("./sockets/open-sockets.cjs");

const realNowMs = performance.now.bind(performance);

const watchEveryMs = 50;

/** A program that reads the clock this often in one step has computed for 1 ms. */
const readsPerMs = 5_000;

/** A step may go on for this many iterations of the event loop that take time, while Node would long have run an event. */
const lateIterationsMax = 3;

/** @type {"loading" | "inTurns" | "released"} Changes once: when the program first waits, or takes the real input. */
let phase = "loading";
/** @type {Readable | null} Created when the program first uses `process.stdin`. */
let input = null;
let steps = 0;
/** Reads of the clock in this step. */
let reads = 0;
/** The iterations of the event loop in this step that have ended with an overdue event. */
let lateIterations = 0;
/** Set from a call of `stayBusy` until the end of its iteration. */
let hasBeenBusy = false;
/** The time that has passed in all calls of `stayBusy`. */
let totalBusyMs = 0;
/** When each turn began, on the real clock of `performance` and on the virtual one. Only grows. */
const turnStarts = { realMs: [0], virtualMs: [agenda.nowMs] };

/** Takes over standard input and the end of the event loop. */
function keepTurns() {
  Object.defineProperty(process, "stdin", { configurable: true, enumerable: true, get: openInput });
  // The end of a turn must not overtake buffered output.
  /** @type {{ _handle?: { setBlocking(isBlocking: boolean): void } }} */ (process.stdout)._handle?.setBlocking(true);
  // The hook for `serve`.
  Reflect.set(process, Symbol.for("adrift.virtualTime"), {
    wallClockMs: () => readClock() + bench.clockSkewMs(),
    post: bench.post,
  });
  // That `serve` would end each turn a second time.
  Reflect.set(process, Symbol.for("adrift.keepOwnTurns"), () =>
    bench.requestRealTime(
      "has the `serve` of Adrift 0.4.0 or earlier. Update adrift-raft, and build the program again",
    ),
  );
  intercept(process, "emit", (emit, /** @type {unknown[]} */ args) => {
    if (args[0] !== "beforeExit") return emit(...args);
    // The program's own listeners must not run, since it is not about to exit.
    if (isWaiting()) return step();
    if (phase === "inTurns") bench.requestRealTime("has a Node.js process that ends without reading its input");
    return emit(...args);
  });
  setInterval(watch, watchEveryMs).unref();
}

/** Leaves standard input to a program that reads it directly. That is possible only before the first turn. */
function release() {
  const isTooLate = phase === "inTurns" || agenda.hasOperations || hasUsedSockets() || bench.holdsLine();
  if (isTooLate) bench.requestRealTime("reads its input without process.stdin");
  phase = "released";
}

/** @returns {number} Identifies the running step; 0 while the program loads. */
function currentStep() {
  return steps;
}

/** Whether no more events of the agenda will run. */
function isReleased() {
  return phase === "released";
}

/** @returns {number} The time for the program. It moves on if a loop waits for it. */
function readClock() {
  reads += 1;
  if (phase === "inTurns") checkPatience("waits for the clock in a loop");
  if (reads % readsPerMs === 0) stayBusy(1);
  return agenda.nowMs;
}

/** @returns {number} For how much virtual time the program has computed or blocked. */
function busyMs() {
  return totalBusyMs;
}

/** @type {(realMs: number) => number} The virtual time at which Node's internal `performance.now` had that value. */
function virtualMsAt(realMs) {
  return turnStarts.virtualMs[turnStarts.realMs.findLastIndex((startMs) => startMs <= realMs)] ?? agenda.nowMs;
}

/**
 * Lets time pass within a step. The world moves on too, or this clock would run ahead and go back at a restart.
 *
 * @param {number} durationMs
 */
function stayBusy(durationMs) {
  const untilMs = agenda.nowMs + Math.ceil(durationMs);
  totalBusyMs += Math.ceil(durationMs);
  if (isReleased()) agenda.nowMs = untilMs;
  while (agenda.nowMs < untilMs) awaitTurn(untilMs);
  if (isReleased() || hasBeenBusy) return;
  hasBeenBusy = true;
  setImmediate(checkLateness);
}

/** Node runs timers and reads sockets between immediates, but a step lasts until there is none left. */
function checkLateness() {
  hasBeenBusy = false;
  if ((agenda.nextMs ?? Number.POSITIVE_INFINITY) <= agenda.nowMs || inbox.isDue) lateIterations += 1;
  if (lateIterations > lateIterationsMax) bench.requestRealTime("calls setImmediate in a loop while time passes");
}

function openInput() {
  if (input !== null) return input;
  input = Object.assign(new Readable({ read() {} }), { fd: 0, ref: () => input, unref: () => input });
  pipe.watch(input);
  return input;
}

/** Whether the program waits for something that only a turn can bring. */
function isWaiting() {
  return !isReleased() && (input !== null || hasLiveSockets() || agenda.hasRef);
}

function watch() {
  if (phase !== "inTurns" && !isWaiting()) return;
  checkResources();
  checkPatience("calls setImmediate without end, or waits for something outside, such as a MessagePort");
}

function step() {
  inbox.endStep();
  let actions = takeActions();
  while (actions.length === 0) {
    awaitTurn(agenda.nextMs);
    renewPatience();
    actions = takeActions();
  }
  delayOptimizer(steps);
  steps += 1;
  reads = 0;
  lateIterations = 0;
  // After each immediate, Node runs the callbacks of promises, and handles an uncaught error as usual.
  for (const action of actions) setImmediate(action);
  setImmediate(checkResources);
}

function takeActions() {
  if (phase === "loading") return [];
  const due = agenda.takeDue();
  if (due.length > 0) return due.map(({ run }) => run);
  return input !== null && inbox.isDue ? [() => inbox.deliver(defined(input))] : [];
}

/** @type {(wakeMs: number | null) => void} Ends the open turn, if there is one, and blocks until the next. */
function awaitTurn(wakeMs) {
  if (phase === "loading") storeModuleCache();
  const awaits = agenda.pendingOperations > 0 || undefined;
  bench.send(phase === "loading" ? { type: "turns" } : { type: "turn", wake: wakeMs, awaits });
  phase = "inTurns";
  const { atMs, line, isRequest, socketEvents } = bench.receive();
  agenda.nowMs = atMs;
  turnStarts.realMs.push(realNowMs());
  turnStarts.virtualMs.push(atMs);
  if (line !== null) inbox.add(line, isRequest);
  dispatch(socketEvents);
}

module.exports = { busyMs, currentStep, isReleased, keepTurns, readClock, release, stayBusy, virtualMsAt };
