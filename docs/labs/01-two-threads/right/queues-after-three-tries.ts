import type { Memory, Thread } from "adrift-raft/labs";

export default function* addOne({ load, compareAndSwap, lock, unlock }: Memory): Thread {
  function* tryOnce() {
    const old: number = yield load("counter");
    const isStored: number = yield compareAndSwap("counter", old, old + 1);
    return isStored;
  }
  for (let tries = 0; tries < 3; tries += 1) if (yield* tryOnce()) return;
  yield lock();
  while (!(yield* tryOnce()));
  yield unlock();
}
