// The entry point of a campaign's worker threads.
import { importSource } from "../../base/import-source.mjs";

await importSource(new URL("./worker.ts", import.meta.url));
