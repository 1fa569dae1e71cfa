/** Keeps a panel connected to a bench, while it is unplugged and plugged in again. */

import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../device/errors.ts";
import type { Panel } from "../../../hardware/model.ts";
import { BenchFailure } from "../../base/bench.ts";
import { connectSerial, type SerialConnection } from "../cutters/relay/serial-port.ts";
import { NoFirmata, openArduino } from "./arduino.ts";
import { type ControlsSettings, operate } from "./controls.ts";
import type { PanelBench } from "./panel-bench.ts";
import { findPanelPort } from "./serial-ports.ts";

const retryEveryMs = 500;
/** That of StandardFirmata, and that of ConfigurableFirmata. At the wrong rate, a board only seems silent. */
const baudRates = [57_600, 115_200];

/** Drives the bench until the signal is aborted. @throws {BenchFailure} if the board does not run Firmata, or lacks a pin */
export async function attendPanel(bench: PanelBench, panel: Panel, settings: ControlsSettings): Promise<void> {
  const { log, signal } = settings;
  let rates = baudRates;
  for (;;) {
    const [rate = 0, next] = rates;
    const found = await awaitPort(() => panel.serialPort ?? findPanelPort(bench.bench), rate, settings);
    if (found === null) return;
    const { path, port } = found;
    try {
      const arduino = await openArduino(port, panel, signal).catch((error: unknown) => {
        if (!(error instanceof NoFirmata) || next === undefined)
          throw error instanceof BenchFailure ? new BenchFailure(`${path}: ${error.message}`) : error;
        log(`${path} does not answer at ${rate} baud. Trying ${next}.`);
        rates = rates.slice(1);
        return null;
      });
      if (arduino === null) continue;
      rates = [rate, ...baudRates.filter((other) => other !== rate)];
      log(`The panel at ${path} is ready.`);
      await operate(bench, arduino, { ...settings, signal: AbortSignal.any([signal, arduino.lost]) });
      await arduino.close();
      if (!signal.aborted) log("The panel was unplugged or reset, or does not answer. Its cuts have ended.");
    } finally {
      await port.close();
    }
  }
}

/** Opens the port as soon as that is possible, and logs each obstacle once. `null` if the signal is aborted first. */
async function awaitPort(
  findPath: () => string,
  baudRate: number,
  { log, signal }: ControlsSettings,
): Promise<{ readonly path: string; readonly port: SerialConnection } | null> {
  let obstacle = "";
  while (!signal.aborted) {
    try {
      const path = findPath();
      return { path, port: await connectSerial(path, baudRate) };
    } catch (error) {
      if (messageOf(error) !== obstacle) log(`Waiting for the panel. ${messageOf(error)}`);
      obstacle = messageOf(error);
    }
    await sleep(retryEveryMs);
  }
  return null;
}
