import type { Memory, Thread } from "adrift-raft/labs";

export default function* addOne({ load, add, compareAndSwap }: Memory): Thread {
  for (let pause = 1; ; pause *= 2) {
    const old = yield load("counter");
    if (yield compareAndSwap("counter", old, old + 1)) return;
    for (let step = 0; step < pause; step += 1) yield add(0, 0);
  }
}
