/** Checks cutters and power sources: whether each answers, and whether all cables are whole. Skips devices that a run uses. */

import { messageOf } from "../../../../device/errors.ts";
import type { Cable, Cutter, PowerSource } from "../../../../hardware/bench.ts";
import { adrift } from "../../../base/invocation.ts";
import type { OpenCutter, OpenPowerSource } from "../../cutters/cutter.ts";
import { callDevice, closeCutter, deviceMsMax } from "../../cutters/deadline.ts";
import { type Finding, ok, unchecked, warning, wrong } from "./finding.ts";

/** Locks and opens the devices of a bench. */
export type DeviceAccess = {
  /** Locks the devices of a cutter or source. Returns the reason if it cannot, otherwise `null`. */
  take(device: Cutter | PowerSource): Promise<string | null>;
  openCutter(cutter: Cutter): Promise<OpenCutter>;
  openSource(source: PowerSource): Promise<OpenPowerSource>;
  /** Whether `adrift heal` would heal this cable, because a killed run had cut it. */
  isLeftCut(cable: string): Promise<boolean>;
};

/** Checks a cutter. @param cables the cables that it opens */
export function checkCutter(
  cutter: Cutter,
  cables: readonly Cable[],
  access: DeviceAccess,
): Promise<readonly Finding[]> {
  const { name, driver } = cutter;
  return checkDevice(cutter, access, async () => {
    const open = await access.openCutter(cutter);
    try {
      const { device, remarks } = await callDevice(name, deviceMsMax.cutter, (signal) => open.identify(signal));
      const findings: Finding[] = [];
      // The state of a cable that only a person pulls cannot be read.
      for (const cable of driver === "hand" ? [] : cables)
        findings.push(...(await checkCable(cutter, cable, open, access)));
      return findings.length > 0 ? findings : [ok(name, wellWords(device, driver, cables), remarks)];
    } finally {
      await closeCutter(open);
    }
  });
}

/** Checks a power source. @param outlets the boards that it supplies, with their outlets */
export function checkPower(
  source: PowerSource,
  outlets: readonly { readonly board: string; readonly channel: string }[],
  access: DeviceAccess,
): Promise<readonly Finding[]> {
  const { name } = source;
  return checkDevice(source, access, async () => {
    const open = await access.openSource(source);
    const { device, remarks } = await callDevice(name, deviceMsMax.powerSource, (signal) => open.identify(signal));
    const findings: Finding[] = [];
    for (const { board, channel } of outlets) {
      try {
        if (await callDevice(name, deviceMsMax.powerSource, (signal) => open.isOn(channel, signal))) continue;
        const cure = "The next run on this rack switches it on. Or do it at the device.";
        findings.push(wrong(board, `it has no power: the outlet ${channel} of ${name} is off`, cure));
      } catch (error) {
        findings.push(wrong(board, messageOf(error), null));
      }
    }
    return findings.length > 0 ? findings : [ok(name, device, remarks)];
  });
}

/** Locks a device, and checks it unless a run uses it. */
async function checkDevice(
  device: Cutter | PowerSource,
  access: DeviceAccess,
  check: () => Promise<readonly Finding[]>,
) {
  const taken = await access.take(device);
  if (taken !== null) return [unchecked(device.name, taken, null)];
  return await check().catch((error: unknown) => [wrong(device.name, messageOf(error), null)]);
}

async function checkCable(
  { name: cutterName, driver }: Cutter,
  cable: Cable,
  open: OpenCutter,
  access: DeviceAccess,
): Promise<readonly Finding[]> {
  const where = `${cutterName}, cable ${cable.name}`;
  try {
    if ((await callDevice(cable.name, deviceMsMax.cutter, (signal) => open.read(cable, signal))) === "whole") return [];
  } catch (error) {
    // Some USB relay boards work, but cannot report their state.
    return driver === "usb-relay" ? [unchecked(where, messageOf(error), null)] : [wrong(where, messageOf(error), null)];
  }
  if (driver === "broker") {
    const cure =
      "A run is doing this, or was killed while it did. Then the brokers end it by themselves: check again in half a minute.";
    return [warning(where, "the brokers withhold its messages", cure)];
  }
  if (await access.isLeftCut(cable.name)) {
    return [wrong(where, "it is cut, and the run that cut it has ended", `"${adrift} heal" heals it.`)];
  }
  const cure = "The next run on this rack heals it at its start. Or close the circuit at the device.";
  return [wrong(where, "it is cut, but not by a run of this user", cure)];
}

function wellWords(device: string, driver: Cutter["driver"], cables: readonly Cable[]): string {
  const whole = cables.length === 1 ? "its cable is whole" : `its ${cables.length} cables are whole`;
  return [device, driver === "hand" ? "" : whole].filter((words) => words !== "").join("; ");
}
