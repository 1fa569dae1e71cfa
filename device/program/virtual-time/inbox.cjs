"use strict";
/**
 * The messages that have arrived, and wait for their step. A real process often reads several at once. Only then do their
 * handlers interleave at an `await` that takes no time, and only then does a chunk have several lines. So if a program can notice
 * either, some messages wait a little for further ones.
 */

const { createHook } = require("node:async_hooks");
const { agenda } = require("./agenda.cjs");
const { outputSize } = require("./bench.cjs");
const { pipe } = require("./pipe.cjs");
const { createDelayRandom } = require("./seeded.cjs");

const random = createDelayRandom("inbox/", agenda);
const waiting = { share: 1 / 4, msMax: 5 };

/**
 * Only the first messages from nodes and services in each window may wait. A wait hides from the bench which message caused which,
 * and it needs that to recognize messages that bounce without end. Its limit for those is ten times this quota.
 */
const quota = { messages: 1_000, windowMs: 5_000 };

/** The resources with which a handler continues in the same step. Ticks prove nothing, since each write creates one. */
const continuations = new Set(["PROMISE", "Microtask", "Immediate"]);

class Inbox {
  /** @type {string[]} */
  #lines = [];
  /** Whether one of the lines is a client's request. */
  #hasRequest = false;
  /** Set once `init` has arrived, which never waits. */
  #hasBegun = false;
  /** The lines wait until this time. */
  #dueMs = 0;
  /** Set once the program has not reacted to a request at once. From then on, requests may wait. */
  #reactsLater = false;
  /** Set once a handler has left work for later in its step. From then on, all messages may wait. */
  #isAsynchronous = false;
  /** @type {number | null} The size of the output when the handlers returned; `null` in a step without messages. */
  #sizeAtReturn = null;
  #window = { index: 0, messages: 0 };
  #continuationHook = createHook({
    init: (_id, type) => {
      this.#isAsynchronous ||= continuations.has(type);
    },
  });

  get isDue() {
    return !pipe.isEmpty || (this.#lines.length > 0 && this.#dueMs <= agenda.nowMs);
  }

  /**
   * @param {string} line
   * @param {boolean} isRequest
   */
  add(line, isRequest) {
    this.#hasRequest ||= isRequest;
    const isFirst = this.#lines.push(line) === 1;
    const interleaves = this.#isAsynchronous || (isRequest && this.#reactsLater);
    const mayWait = (interleaves || (pipe.hasChunkReader && this.#hasBegun)) && (isRequest || this.#takeQuota());
    this.#hasBegun = true;
    if (!(isFirst && mayWait) || random() >= waiting.share) return;
    this.#dueMs = agenda.nowMs + 1 + (interleaves ? Math.floor(random() * waiting.msMax) : 0);
    // This event only wakes the node.
    agenda.add({ atMs: this.#dueMs, rank: 1, run: () => undefined });
  }

  /** @param {import("node:stream").Readable} input Gets one chunk. The rest of a cut one follows in the next step. */
  deliver(input) {
    if (pipe.isEmpty) pipe.write(this.#lines.splice(0));
    const chunk = pipe.read();
    // A request has arrived only with the end of its line.
    const hadRequest = this.#hasRequest && pipe.isEmpty;
    const sizeBefore = outputSize();
    if (pipe.isEmpty) this.#hasRequest = false;
    if (!this.#isAsynchronous) this.#continuationHook.enable();
    try {
      input.push(chunk);
    } finally {
      this.#continuationHook.disable();
    }
    this.#sizeAtReturn = outputSize();
    this.#reactsLater ||= hadRequest && this.#sizeAtReturn === sizeBefore;
  }

  /** Notices output after the handlers have returned, as from `process.nextTick` or `for await`. */
  endStep() {
    this.#isAsynchronous ||= this.#sizeAtReturn !== null && outputSize() > this.#sizeAtReturn;
    this.#sizeAtReturn = null;
  }

  /** Counts a message, and returns whether it is within the quota. */
  #takeQuota() {
    const index = Math.floor(agenda.nowMs / quota.windowMs);
    if (index !== this.#window.index) this.#window = { index, messages: 0 };
    this.#window.messages += 1;
    return this.#window.messages <= quota.messages;
  }
}

/** The inbox of this process. */
const inbox = new Inbox();

module.exports = { inbox };
