"use strict";
/** Gives asynchronous operations a duration and an order from the seed. */

/** @import { Method } from "./internals.ts" */
const { AsyncResource } = require("node:async_hooks");
const { agenda } = require("./agenda.cjs");
const { defined } = require("./defined.cjs");
const { createDelayRandom } = require("./seeded.cjs");
const { currentStep, isReleased } = require("./turns.cjs");

const random = createDelayRandom("operations/", agenda);

/** Most operations take 1 ms. A slow one can be overtaken by several others. */
const durationsMs = [1, 1, 1, 1, 1, 1, 2, 5];

/**
 * In a long chain of operations, only a share takes time. Otherwise a correct program that reads a log record by record
 * would miss deadlines that it meets on any real disk.
 */
const longChain = { length: 64, timedShare: 1 / 32 };

/** The last completion, and its position in a chain. An operation that begins in the same step is the next link. */
let last = { step: -1, position: 0 };

/**
 * Schedules an operation. It takes effect at some time within its duration, so its result may be stale on arrival.
 *
 * @param {(complete: (notify: () => void) => void) => void} work Does the real work, and then passes `complete` the
 *   function that notifies the program.
 */
function schedule(work) {
  if (isReleased()) return work((notify) => notify());
  const position = last.step === currentStep() ? last.position + 1 : 0;
  const isTimed = position < longChain.length || random() < longChain.timedShare;
  const durationMs = isTimed ? defined(durationsMs[below(durationsMs.length)]) : 0;
  const endMs = agenda.nowMs + durationMs;
  const endRank = random();
  const context = new AsyncResource("Operation");
  /** @param {() => void} notify */
  const complete = (notify) => {
    const run = () => {
      agenda.pendingOperations -= 1;
      last = { step: currentStep(), position };
      context.runInAsyncScope(notify);
    };
    agenda.add({ atMs: endMs, rank: endRank, run });
  };
  agenda.pendingOperations += 1;
  agenda.add({ atMs: agenda.nowMs + below(durationMs + 1), rank: random(), run: () => work(complete) });
}

/**
 * Schedules an operation that returns a promise.
 *
 * @template Result
 * @param {() => Result | Promise<Result>} work
 * @returns {Promise<Result>}
 */
function schedulePromise(work) {
  return new Promise((resolve, reject) =>
    schedule(async (complete) => {
      try {
        const result = await work();
        complete(() => resolve(result));
      } catch (error) {
        complete(() => reject(error));
      }
    }),
  );
}

/**
 * Calls a function at once, but delays its callback or promise. Suits work without side effects.
 *
 * @param {Method} original
 * @param {unknown[]} args
 */
function delayResult(original, args) {
  const callback = args.at(-1);
  if (typeof callback !== "function") {
    const result = original(...args);
    if (!(result instanceof Promise)) return result;
    // The program gets a rejection through the delayed promise.
    result.catch(() => undefined);
    return schedulePromise(() => result);
  }
  /** @type {Method | undefined} */
  let onResults;
  /** @type {Promise<unknown[]>} */
  const finished = new Promise((resolve) => {
    onResults = (...results) => resolve(results);
  });
  const returned = original(...args.slice(0, -1), onResults);
  schedule((complete) => finished.then((results) => complete(() => callback(...results))));
  return returned;
}

/** @param {number} limit */
function below(limit) {
  return Math.floor(random() * limit);
}

module.exports = { delayResult, schedule, schedulePromise };
