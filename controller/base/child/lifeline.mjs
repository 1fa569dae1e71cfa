// A thread that kills its process when the parent has ended, even while the main thread computes or is paused in a debugger.
// An orphan gets another parent, except on Windows. There, the system ends all children of Node that are not detached.
import { workerData as parent } from "node:worker_threads";

setInterval(() => {
  if (process.ppid !== parent) process.kill(process.pid, "SIGKILL");
}, 100);
