// The entry point of a process that is written in TypeScript. The argument is the URL of its module.
import { importSource } from "../import-source.mjs";

await importSource(new URL(process.argv[2]));
