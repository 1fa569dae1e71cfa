// A thread that watches the judge's main thread. If the learner's code hangs or uses too much memory, it reports the
// running line on file descriptor 3 and kills the process. It measures CPU time, so a busy machine does not trigger it.
import { writeSync } from "node:fs";
import { Session } from "node:inspector";
import { workerData } from "node:worker_threads";

const { pulse, scriptName, callMsMax, checkMsMax, memoryMax } = workerData;
const checkEveryMs = 50;
/** If the main thread has not paused after this long, it is not running JavaScript. */
const pauseMsMax = 3_000;

let run = 0;
let beganMs = 0;

const timer = setInterval(() => {
  const now = Atomics.load(pulse, 0);
  const { user, system } = process.cpuUsage();
  const usedMs = (user + system) / 1_000;
  if (now !== run) {
    run = now;
    beganMs = usedMs;
  }
  if (run === 0) return;
  if (process.memoryUsage.rss() > memoryMax) stop("memory");
  else if (Atomics.load(pulse, 1) === 1 && usedMs - beganMs > callMsMax) stop("endless");
  else if (usedMs - beganMs > checkMsMax) stop("check");
}, checkEveryMs);

/** @param {"memory" | "endless" | "check"} reason */
function stop(reason) {
  clearInterval(timer);
  // Node's permission model forbids the inspector.
  if (process.permission !== undefined) return end({ reason, line: null, column: 0 });
  const session = new Session();
  session.connectToMainThread();
  const scripts = new Set();
  session.on("Debugger.scriptParsed", ({ params }) => params.url === scriptName && scripts.add(params.scriptId));
  session.on("Debugger.paused", ({ params }) => {
    const frame = params.callFrames.find(({ location }) => scripts.has(location.scriptId));
    const { lineNumber = null, columnNumber = 0 } = frame?.location ?? {};
    end({ reason, line: lineNumber === null ? null : lineNumber + 1, column: columnNumber + 1 });
  });
  session.post("Debugger.enable");
  session.post("Debugger.pause");
  setTimeout(() => end({ reason, line: null, column: 0 }), pauseMsMax);
}

/** @param {{ reason: string, line: number | null, column: number }} report */
function end(report) {
  try {
    writeSync(3, JSON.stringify(report));
  } finally {
    process.kill(process.pid, "SIGKILL");
  }
}
