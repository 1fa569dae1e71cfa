// The entry point of the load process.
import { importSource } from "../../base/compile.mjs";

await importSource(new URL("./load-main.ts", import.meta.url));
