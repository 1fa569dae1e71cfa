import type { Memory, Thread } from "adrift-raft/labs";

/**
 * Adds 1 to the counter. Two threads run this at the same time. Each
 * `yield` is one step.
 */
export default function* addOne({ load, add, store }: Memory): Thread {
  const old = yield load("counter");
  const sum = yield add(old, 1);
  yield store("counter", sum);
}
