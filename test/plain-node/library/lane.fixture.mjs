/** Starts and changes callbacks whose order does not depend on durations, and records that order. */

import { scheduler, setInterval as ticks, setTimeout as wait } from "node:timers/promises";

/** Intervals that start intervals would otherwise multiply. */
const callbacksMax = 60;

/** A change names a timer or an immediate by the order of their starts. */
export class Lane {
  /** @type {unknown[]} The number of each callback that has run, among other observations. */
  seen = [];
  #handles = [];
  #callbacks = 0;
  #isInTimer = false;
  #isStopped = false;

  timeout(delay, body) {
    this.#handles.push(setTimeout(this.#ofTimer(body), delay));
  }

  interval(delay, body) {
    this.#handles.push(setInterval(this.#ofTimer(body), delay));
  }

  immediate(body) {
    this.#handles.push(setImmediate(this.#recorded(body)));
  }

  wait(delay, body) {
    wait(delay).then(this.#recorded(body));
  }

  schedulerWait(delay, body) {
    scheduler.wait(delay).then(this.#recorded(body));
  }

  async ticks(delay, body) {
    const callback = this.#recorded(body);
    let count = 0;
    for await (const _tick of ticks(delay)) {
      callback();
      if (++count === 2) break;
    }
  }

  signal(delay, body) {
    AbortSignal.timeout(delay).addEventListener("abort", this.#recorded(body));
  }

  nextTick(body) {
    process.nextTick(this.#recorded(body));
  }

  microtask(body) {
    queueMicrotask(this.#recorded(body));
  }

  promise(body) {
    void Promise.resolve().then(this.#recorded(body));
  }

  clear(at) {
    clear(this.#handles[at]);
  }

  clearById(at) {
    clearTimeout(Number(this.#handles[at]));
  }

  close(at) {
    this.#handles[at]?.close();
  }

  /** Node picks the next due timer before it runs ticks and promises. So a refresh from one of those may or may not come too late. */
  refresh(at) {
    if (this.#isInTimer) this.#handles[at]?.refresh();
  }

  unref(at) {
    this.#handles[at]?.unref();
  }

  /** `_destroyed` is not documented, but programs have no other way to ask whether a timer still runs. */
  inspect(at) {
    this.seen.push({ hasRef: this.#handles[at]?.hasRef(), isDestroyed: this.#handles[at]?._destroyed });
  }

  stop() {
    this.#isStopped = true;
    for (const handle of this.#handles) clear(handle);
  }

  /** @type {(body: () => void) => () => void} */
  #ofTimer(body) {
    return this.#recorded(() => {
      this.#isInTimer = true;
      body();
      this.#isInTimer = false;
    });
  }

  /** @type {(body: () => void) => () => void} */
  #recorded(body) {
    const number = ++this.#callbacks;
    return () => {
      if (this.#isStopped || number > callbacksMax) return;
      this.seen.push(number);
      body();
    };
  }
}

/** @param {NodeJS.Timeout | NodeJS.Immediate | undefined} handle */
function clear(handle) {
  if (handle !== undefined && "refresh" in handle) clearTimeout(handle);
  else clearImmediate(handle);
}
