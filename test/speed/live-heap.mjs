/** Preloaded into the processes of a bench: on SIGUSR2, collects garbage and writes the memory in use to `HEAP_FOLDER`. */

import { renameSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc");
const file = join(process.env.HEAP_FOLDER, String(process.pid));

process.on("SIGUSR2", () => {
  // Buffers are freed only after the collection that finds them unused.
  collect();
  collect();
  writeFileSync(`${file}.new`, JSON.stringify(process.memoryUsage()));
  renameSync(`${file}.new`, `${file}.json`);
});
writeFileSync(`${file}.${basename(process.argv[1] ?? "", ".mjs")}`, "");
