/** `adrift panel`: an Arduino's buttons, LEDs, knob and servo drive a bench, until Ctrl-C. */

import { messageOf } from "../../device/errors.ts";
import { parseBench } from "../../hardware/bench.ts";
import { chooseBench, findBenchHere } from "../base/named-files.ts";
import { loadSerialPort } from "../base/serial-library.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../base/shell.ts";
import { runPanel } from "../runs/serve/panel.ts";
import { announce } from "./serve.ts";

/** The options of `adrift panel`. */
export type PanelOptions = { readonly bench?: string; readonly port: number; readonly browser: boolean };

/** Drives the bench that another command runs in this folder or, while there is none, one of its own. */
export async function panel(shell: Shell, serialPort: string | undefined, options: PanelOptions): Promise<ExitStatus> {
  const { kind, bench: given } = chooseBench(options.bench, shell.folder);
  const benchFile = findBenchHere(given ?? undefined, shell.folder);
  const bench = parseBench(benchFile.text, benchFile.name);
  await loadSerialPort().catch((error: unknown) => {
    throw new UserError(messageOf(error));
  });
  await runPanel({
    shell,
    serialPort,
    kind,
    benchFile,
    bench,
    isNamed: options.bench !== undefined,
    port: options.port,
    onServed: (port, isFirst) => announce(shell, port, options.browser && isFirst),
  });
  return exitStatus.done;
}
