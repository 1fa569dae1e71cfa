// The entry point of processes that run learners' code. The argument is their module: `judge-process` or `debugged-process`.
import { importSource } from "../../base/compile.mjs";

await importSource(new URL(`./${process.argv[2]}.ts`, import.meta.url));
