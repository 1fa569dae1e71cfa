import type { Memory, Thread } from "adrift-raft/labs";

/**
 * Store the sum only if no other thread has changed the counter since
 * it was loaded. Otherwise, begin again.
 */
export default function* addOne({
  load,
  compareAndSwap,
}: Memory): Thread {
  for (;;) {
    const old = yield load("counter");
    const isStored = yield compareAndSwap("counter", old, old + 1);
    if (isStored) return;
  }
}
