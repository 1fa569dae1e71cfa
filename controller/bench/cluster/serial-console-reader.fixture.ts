/**
 * Prints the statuses from a serial console as JSON lines until standard input ends. Runs as its own process, since
 * the native serial library does not work in the worker threads of the test runner.
 */

import { readSerialConsole } from "./serial-console.ts";

const [path = ""] = process.argv.slice(2);
const print = (event: object): void => void process.stdout.write(`${JSON.stringify(event)}\n`);
const reader = readSerialConsole({
  path,
  onStatus: ({ seq }) => print({ seq }),
  onTrouble: (trouble) => print({ trouble }),
  retryMs: 20,
});
process.stdin.on("end", () => void reader.close().then(() => process.exit(0)));
process.stdin.resume();
