/** Opens cutters and power sources. Loads only the driver that the settings name. */

import type { Cutter, PowerSource } from "../../../hardware/bench.ts";
import { adriftElsewhere } from "../../base/invocation.ts";
import { CutterFailure, type OpenCutter, type OpenPowerSource } from "./cutter.ts";
import type { CutterContext } from "./cutter-context.ts";
import { callDevice, openMsMax } from "./deadline.ts";

/** Opens a cutter. @throws {CutterFailure} if its device does not answer */
export async function openCutter(cutter: Cutter, context: CutterContext): Promise<OpenCutter> {
  return await callDevice(cutter.name, openMsMax, (signal) => loadCutter(cutter, context, signal));
}

/** Opens a power source. @throws {CutterFailure} if its device does not answer */
export async function openPowerSource(source: PowerSource, context: CutterContext): Promise<OpenPowerSource> {
  return await callDevice(source.name, openMsMax, (signal) => loadPowerSource(source, context, signal));
}

async function loadCutter(cutter: Cutter, context: CutterContext, signal: AbortSignal): Promise<OpenCutter> {
  switch (cutter.driver) {
    case "firewall":
      return (await import("./firewall/firewall.ts")).openFirewallCutter(cutter, context);
    case "hand":
      return (await import("./hand.ts")).openHandCutter(cutter, context);
    case "broker": {
      if (context.openBrokers !== null) return context.openBrokers();
      throw new CutterFailure(
        `${cutter.name} needs Adrift's own brokers, which this bench does not use. Run them with "${adriftElsewhere} broker", ` +
          "or choose another cutter for its cables.",
      );
    }
    case "virtual": {
      if (context.virtual !== null) return context.virtual;
      throw new CutterFailure(
        `${cutter.name} cuts only virtual cables, and this bench has real ones. Choose another cutter in the bench's file: ` +
          '"cutter: hand" needs no device.',
      );
    }
    case "switch":
      return (await import("./switch/switch.ts")).openSwitchCutter(cutter, context, signal);
    case "relay":
    case "usb-relay":
      return (await import("./relay/relay.ts")).openRelayCutter(cutter, context, signal);
    case "gpio":
      return (await import("./gpio/gpio.ts")).openGpioCutter(cutter, context, signal);
    default:
      return cutter satisfies never;
  }
}

async function loadPowerSource(
  source: PowerSource,
  context: CutterContext,
  signal: AbortSignal,
): Promise<OpenPowerSource> {
  switch (source.driver) {
    case "poe":
      return (await import("./switch/power-poe.ts")).openPoe(source, context, signal);
    case "usb-hub":
      return (await import("./hosts/power-usb-hub.ts")).openUsbHub(source, context, signal);
    default:
      return source satisfies never;
  }
}
