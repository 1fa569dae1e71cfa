/** `npm run speed:slow -- OPTIONS` runs `adrift bench OPTIONS` with an eighth of a core for each board. Peers keep their speed. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { withSlowBoards } from "./slow-boards.fixture.ts";

if (process.platform !== "linux" || process.getuid?.() !== 0) throw new Error("Slow boards need Linux and root.");
const bench = spawn(process.execPath, ["bin/adrift.mjs", "bench", ...process.argv.slice(2)], { stdio: "inherit" });
// Ctrl-C also reaches the benchmark, which then stops its boards.
process.on("SIGINT", () => undefined);
process.on("SIGTERM", () => bench.kill());
const slowed = await withSlowBoards(() => once(bench, "exit"));
process.stderr.write(`${slowed} processes of boards had an eighth of a core each.\n`);
process.exitCode = bench.exitCode ?? 1;
