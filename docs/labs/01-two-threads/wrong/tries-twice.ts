// fails: all-orders, hint: swaps-once
import type { Memory, Thread } from "adrift-raft/labs";

export default function* addOne({ load, store, compareAndSwap }: Memory): Thread {
  const old = yield load("counter");
  if (yield compareAndSwap("counter", old, old + 1)) return;
  yield store("counter", (yield load("counter")) + 1);
}
