/** What the processes of all comparisons share. The files of this folder run under plain Node and in the simulator. */

import http from "node:http";

/** Whether the bench has started this process. */
export const isSimulated = "ADRIFT_NODE" in process.env;

const hangsAfterMs = isSimulated ? 1_000 : 60_000;
const neverNotified = new Int32Array(new SharedArrayBuffer(4));

/** @type {(programs: (() => Promise<unknown>)[]) => Promise<void>} Prints the result of each program, one after the other. */
export async function runBatch(programs) {
  for (const program of programs) {
    const deadline = setTimeout(() => {
      console.error(`This program hangs: ${program}`);
      process.exit(1);
    }, hangsAfterMs);
    printResult(await program());
    clearTimeout(deadline);
  }
  if (isSimulated) serve();
  else process.stdout.write("", () => process.exit(0));
}

/** @type {(result: unknown) => void} */
export function printResult(result) {
  console.log(`result ${JSON.stringify(result)}`);
}

/** Answers the clients of the bench. */
export function serve() {
  http.createServer((_request, response) => response.end()).listen(process.env.PORT);
}

/** @type {(durationMs: number) => void} Keeps Node from its event loop, while the kernel goes on. */
export function block(durationMs) {
  Atomics.wait(neverNotified, 0, 0, durationMs);
}

/** @type {(error?: NodeJS.ErrnoException | null) => string} */
export function outcomeOf(error) {
  return error ? [error.code ?? error.message, error.syscall].filter(Boolean).join(" ") : "ok";
}
