/** The entry point of `adrift`. */

import { realpathSync } from "node:fs";
import { findInvocation } from "./find-invocation.ts";

const { argv, env: environment, platform } = process;
const script = argv[1] ?? "";
const start = { script, realScript: realpathSync(script), folder: process.cwd(), environment, platform };
environment["ADRIFT_INVOCATION"] = findInvocation(start);

// The commands read the variable while they load.
const { runProcess } = await import("./process.ts");
await runProcess();
