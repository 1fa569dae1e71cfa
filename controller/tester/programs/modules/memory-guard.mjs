// A thread that interrupts a guarded call, as Ctrl-C does, before its memory grows so far that Node.js ends the process.
import { parentPort, workerData } from "node:worker_threads";

/** `call` is the number of the running call, or 0. `stopped` is that of the last call which this thread has interrupted. */
const { call, stopped, growthBytesMax } = workerData;
const checkEveryMs = 20;

let watched = 0;
let bytesBefore = 0;

setInterval(() => {
  const running = Atomics.load(call, 0);
  if (running === 0) return;
  const bytes = process.memoryUsage.rss();
  if (running !== watched) [watched, bytesBefore] = [running, bytes];
  if (bytes - bytesBefore > growthBytesMax && Atomics.exchange(stopped, 0, running) !== running) {
    process.kill(process.pid, "SIGINT");
  }
}, checkEveryMs);
parentPort?.postMessage("ready");
