import type { Memory, Thread } from "adrift-raft/labs";

export default function* addOne(memory: Memory): Thread {
  let swapped = 0;
  while (swapped !== 1) {
    const before = yield memory.load("counter");
    const after = yield memory.add(before, 1);
    swapped = yield memory.compareAndSwap("counter", before, after);
  }
}
