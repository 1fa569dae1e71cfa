// The entry point of the process in which `adrift check` reads and checks histories.
import { importSource } from "../base/compile.mjs";

await importSource(new URL("./checker-process.ts", import.meta.url));
