import type { Memory, Thread } from "adrift-raft/labs";

export default function* addOne(memory: Memory): Thread {
  const old = yield memory.load("counter");
  if (!(yield memory.compareAndSwap("counter", old, old + 1))) yield* addOne(memory);
}
