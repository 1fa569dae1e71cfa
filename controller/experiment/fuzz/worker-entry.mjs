// The entry point of a campaign's worker threads.
import { importSource } from "../../base/compile.mjs";

// The stack trace of a crash names the lines of the sources.
process.setSourceMapsEnabled(true);
await importSource(new URL("./worker.ts", import.meta.url));
