/**
 * The event queue of virtual time.
 *
 * Events are executed in the order of their time, and events of the same time in the order of scheduling, so that runs
 * are reproducible. Scheduling allocates nothing: a 4-ary heap over parallel arrays holds times and orders, and
 * reusable slots hold handlers.
 */

/** Handles an event. `a` and `b` are the 32-bit signed integers with which it was scheduled. */
export type EventHandler = (a: number, b: number) => void;

/** Identifies a scheduled event for `cancel`. Invalid after the event. */
export type Ticket = number;

/** A ticket without an event: cancelling it has no effect. */
export const noTicket: Ticket = -1;

/** The maximum number of waiting events: a run that needs more has a leak. A ticket is slot + version * slotsMax. */
const slotsMax = 1 << 20;
/** The arrays double as needed. They start small, since a search creates thousands of short runs. */
const initialSlots = 8;

/** The events of one world, and its clock. */
export class EventQueue {
  private timeUs = 0;
  private scheduledCount = 0;
  private happenedCount = 0;

  // The heap: one position for each waiting event, including cancelled ones.
  private size = 0;
  private heapTimes = new Float64Array(initialSlots);
  private heapOrders = new Float64Array(initialSlots);
  private heapSlots = new Int32Array(initialSlots);

  // The slots. A slot's version counts its uses, so that a stale ticket cannot cancel a later event.
  private readonly handlers: EventHandler[] = [];
  private as = new Int32Array(initialSlots);
  private bs = new Int32Array(initialSlots);
  private versions = new Uint32Array(initialSlots);
  private freeSlots = new Int32Array(initialSlots);
  private freeCount = 0;

  /** The present time in microseconds: that of the current or latest event. */
  get nowUs(): number {
    return this.timeUs;
  }

  /** The number of executed events. */
  get happened(): number {
    return this.happenedCount;
  }

  /** The time of the next event; `Infinity` if none waits. */
  get nextUs(): number {
    this.dropCancelled();
    return this.size === 0 ? Number.POSITIVE_INFINITY : (this.heapTimes[0] ?? 0);
  }

  /** Calls `handler(a, b)` at `atUs`, a whole number not in the past. Create the handler once, not for each event. */
  schedule(atUs: number, handler: EventHandler, a: number, b: number): Ticket {
    if (!(atUs >= this.timeUs)) {
      throw new RangeError(`Cannot schedule an event at ${atUs} µs: the present time is ${this.timeUs} µs.`);
    }
    const slot = this.takeSlot();
    this.handlers[slot] = handler;
    this.as[slot] = a;
    this.bs[slot] = b;
    this.push(atUs, slot);
    return slot + (this.versions[slot] ?? 0) * slotsMax;
  }

  /** Calls `callback` at `atUs`. For rare events; use `schedule` for frequent ones. */
  at(atUs: number, callback: () => void): Ticket {
    return this.schedule(atUs, callback, 0, 0);
  }

  /** Cancels an event. No effect if it was executed or cancelled before. */
  cancel(ticket: Ticket): void {
    if (ticket < 0) return;
    const slot = ticket % slotsMax;
    if (this.versions[slot] === (ticket - slot) / slotsMax) this.handlers[slot] = cancelled;
  }

  /** Executes the next event. Returns false if none waits. */
  step(): boolean {
    return this.stepUntil(Number.POSITIVE_INFINITY);
  }

  /** Executes the next event if it is not later than `untilUs`. Returns false if there is none. */
  stepUntil(untilUs: number): boolean {
    this.dropCancelled();
    if (this.size === 0 || (this.heapTimes[0] ?? 0) > untilUs) return false;
    const slot = this.heapSlots[0] ?? 0;
    this.timeUs = this.heapTimes[0] ?? 0;
    this.happenedCount += 1;
    this.removeFirst();
    const handler = this.handlers[slot] ?? cancelled;
    const a = this.as[slot] ?? 0;
    const b = this.bs[slot] ?? 0;
    this.releaseSlot(slot);
    handler(a, b);
    return true;
  }

  /** Executes all events up to and including `untilUs`, and sets the present time to it. */
  runUntil(untilUs: number): void {
    while (this.stepUntil(untilUs));
    if (untilUs > this.timeUs) this.timeUs = untilUs;
  }

  private dropCancelled(): void {
    while (this.size > 0) {
      const slot = this.heapSlots[0] ?? 0;
      if (this.handlers[slot] !== cancelled) return;
      this.removeFirst();
      this.releaseSlot(slot);
    }
  }

  private push(atUs: number, slot: number): void {
    if (this.size === this.heapTimes.length) this.growHeap();
    const order = this.scheduledCount;
    this.scheduledCount += 1;
    const { heapTimes, heapOrders, heapSlots } = this;
    let hole = this.size;
    this.size += 1;
    while (hole > 0) {
      const parent = (hole - 1) >> 2;
      const parentTime = heapTimes[parent] ?? 0;
      // The new event has the highest order, so it stays below events of the same time.
      if (parentTime <= atUs) break;
      heapTimes[hole] = parentTime;
      heapOrders[hole] = heapOrders[parent] ?? 0;
      heapSlots[hole] = heapSlots[parent] ?? 0;
      hole = parent;
    }
    heapTimes[hole] = atUs;
    heapOrders[hole] = order;
    heapSlots[hole] = slot;
  }

  /** Removes the first event from the heap: the last one sinks from the top to its position. */
  private removeFirst(): void {
    const { heapTimes, heapOrders, heapSlots } = this;
    this.size -= 1;
    const size = this.size;
    const time = heapTimes[size] ?? 0;
    const order = heapOrders[size] ?? 0;
    let hole = 0;
    for (;;) {
      let child = hole * 4 + 1;
      if (child >= size) break;
      let first = child;
      let firstTime = heapTimes[child] ?? 0;
      const end = Math.min(child + 4, size);
      for (child += 1; child < end; child += 1) {
        const childTime = heapTimes[child] ?? 0;
        if (childTime > firstTime) continue;
        if (childTime === firstTime && (heapOrders[child] ?? 0) > (heapOrders[first] ?? 0)) continue;
        first = child;
        firstTime = childTime;
      }
      if (firstTime > time || (firstTime === time && (heapOrders[first] ?? 0) > order)) break;
      heapTimes[hole] = firstTime;
      heapOrders[hole] = heapOrders[first] ?? 0;
      heapSlots[hole] = heapSlots[first] ?? 0;
      hole = first;
    }
    heapTimes[hole] = time;
    heapOrders[hole] = order;
    heapSlots[hole] = heapSlots[size] ?? 0;
  }

  private takeSlot(): number {
    if (this.freeCount > 0) {
      this.freeCount -= 1;
      return this.freeSlots[this.freeCount] ?? 0;
    }
    const slot = this.handlers.length;
    if (slot === slotsMax)
      throw new RangeError(`More than ${slotsMax} events are waiting: a component schedules events without end.`);
    if (slot === this.as.length) this.growSlots();
    return slot;
  }

  private releaseSlot(slot: number): void {
    this.versions[slot] = (this.versions[slot] ?? 0) + 1;
    this.handlers[slot] = done;
    this.freeSlots[this.freeCount] = slot;
    this.freeCount += 1;
  }

  private growHeap(): void {
    const length = this.heapTimes.length * 2;
    this.heapTimes = copied(this.heapTimes, new Float64Array(length));
    this.heapOrders = copied(this.heapOrders, new Float64Array(length));
    this.heapSlots = copied(this.heapSlots, new Int32Array(length));
  }

  private growSlots(): void {
    const length = this.as.length * 2;
    this.as = copied(this.as, new Int32Array(length));
    this.bs = copied(this.bs, new Int32Array(length));
    this.versions = copied(this.versions, new Uint32Array(length));
    this.freeSlots = copied(this.freeSlots, new Int32Array(length));
  }
}

/** The handler of a cancelled event. */
function cancelled(): void {}

/** The handler in a free slot, so that it keeps no reference to an old one. */
function done(): void {}

function copied<Numbers extends Float64Array | Int32Array | Uint32Array>(from: Numbers, to: Numbers): Numbers {
  to.set(from);
  return to;
}
