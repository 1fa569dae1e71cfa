// The entry point of the cut healer process.
import { importSource } from "../../../base/import-source.mjs";

// Ctrl-C or a closed terminal ends the controller. The cut healer ignores these signals, because it must heal afterwards.
for (const signal of ["SIGINT", "SIGHUP", "SIGTERM"]) process.on(signal, () => undefined);

const { healAfterController } = await importSource(new URL("./cut-healer-duty.ts", import.meta.url));
const [folder, owner] = process.argv.slice(2);
await healAfterController(folder, owner);
process.exit();
