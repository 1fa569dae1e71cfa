// The child's side of `child.ts`.
import { Worker } from "node:worker_threads";

/**
 * Makes this process end with its parent.
 *
 * @template Message
 * @returns {(message: Message) => void} sends to the parent
 */
export function joinParent() {
  // The parent may have ended already, so it passes its id. A confined process lacks that id, and ends with its namespace.
  const workerData = Number(process.env["ADRIFT_PARENT"] ?? process.ppid);
  new Worker(new URL("./lifeline.mjs", import.meta.url), { workerData, execArgv: [] }).unref();
  // A terminal and `timeout` signal the whole process group. The parent decides what that means.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => undefined);
  // Sending fails only if the parent has ended.
  return (message) => void process.send?.(message, () => undefined);
}
