// The process of one worker of a campaign. It is a process because V8 aborts all threads when one runs out of memory.
// The jobs run on a second thread, so that this one can pass on a request to stop, and notice an endless run.
import { setFlagsFromString } from "node:v8";
import { Worker } from "node:worker_threads";
import { joinParent } from "../../base/child/parent.mjs";

// The profile is flat, so compiling takes much of a short campaign. With less inlining it ends about a sixth earlier.
setFlagsFromString("--max-inlined-bytecode-size-cumulative=200");

const send = joinParent();
const [entry, runMsMax] = [new URL(process.argv[2]), Number(process.argv[3])];
const stop = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
// Simulations create much short-lived garbage; a large young generation avoids copying it.
const thread = new Worker(entry, { workerData: { stop }, resourceLimits: { maxYoungGenerationSizeMb: 64 } });
/** The processor time at which the current run began; `null` between jobs. */
let runBeganMs = null;

process.on("message", (message) => (message === "stop" ? Atomics.store(stop, 0, 1) : thread.postMessage(message)));

thread.on("message", (message) => {
  runBeganMs = message.kind === "progress" ? processorMs() : null;
  send(message);
});
// An error can overtake the thread's last messages, but its exit cannot.
let thrown = null;
thread.on("error", (error) => {
  thrown = error?.stack ?? String(error);
});
thread.on("exit", (status) => crash("a crash of the simulation", thrown ?? `Its thread exited with status ${status}.`));

// Processor time stands still while the machine is busy with other work, or asleep.
setInterval(() => {
  if (runBeganMs === null || processorMs() - runBeganMs <= runMsMax) return;
  crash("a run that does not end", `It was stopped after ${runMsMax / 1_000} s of CPU time. Look for an endless loop.`);
}, 200);

function crash(by, detail) {
  send({ kind: "crash", failure: { by, detail, atUs: null } });
}

function processorMs() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
