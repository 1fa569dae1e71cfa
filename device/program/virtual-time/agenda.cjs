"use strict";
/** The virtual clock, and the events that wait for it: timers, and the steps of asynchronous operations. */

const { defined } = require("./defined.cjs");

/**
 * @typedef {object} Event
 * @property {number} atMs
 * @property {number} rank Orders the events of one millisecond. Those of equal rank keep the order of `add`.
 * @property {() => void} run
 * @property {{ hasRef(): boolean }} [timer] Absent for the step of an operation.
 */

class Agenda {
  /** Whole milliseconds since the start of the run. Never goes back. */
  nowMs = Number(process.env["ADRIFT_AT"] ?? 0);
  /** The operations that have begun, and whose results the program has not received. */
  pendingOperations = 0;
  /** @type {Event[]} Sorted, with the next event first. */
  #events = [];

  /** @returns {number | null} The time of the next event. */
  get nextMs() {
    return this.#events[0]?.atMs ?? null;
  }

  /** Whether Node would keep the process alive for any of the events. */
  get hasRef() {
    return this.#events.some(({ timer }) => timer?.hasRef() ?? true);
  }

  get hasOperations() {
    return this.#events.some(({ timer }) => timer === undefined);
  }

  /** @param {Event} event */
  add(event) {
    this.#events.splice(this.#indexAfter(event), 0, event);
  }

  /** @param {Event} event */
  remove(event) {
    const index = this.#events.lastIndexOf(event, this.#indexAfter(event));
    if (index !== -1) this.#events.splice(index, 1);
  }

  /** @returns {Event[]} Either one step of an operation, or consecutive timers, which Node also runs in one phase. */
  takeDue() {
    /** @param {number} index */
    const isDue = (index) => index < this.#events.length && defined(this.#events[index]).atMs <= this.nowMs;
    if (!isDue(0)) return [];
    let timers = 0;
    while (isDue(timers) && this.#events[timers]?.timer !== undefined) timers += 1;
    return this.#events.splice(0, Math.max(1, timers));
  }

  /** @param {Event} event */
  #indexAfter({ atMs, rank }) {
    let low = 0;
    let high = this.#events.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = defined(this.#events[middle]);
      if (other.atMs < atMs || (other.atMs === atMs && other.rank <= rank)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** The agenda of this process. */
const agenda = new Agenda();

module.exports = { agenda };
