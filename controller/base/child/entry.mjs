// The entry point of a process that is written in TypeScript. The argument is the URL of its module.
import { importSource } from "../compile.mjs";

await importSource(new URL(process.argv[2]));
