/**
 * The power source `usb-hub`: a USB hub with switchable ports, controlled by uhubctl (2.4 and later) on this machine.
 * Switching a board off crashes it, but does not cut its cable.
 */

import { existsSync } from "node:fs";
import { platform } from "../../../../device/board/platform.ts";
import { controllerNode, type PowerSource } from "../../../../hardware/bench.ts";
import { CutterFailure, type OpenPowerSource } from "../cutter.ts";
import type { CutterContext } from "../cutter-context.ts";

type UsbHubSettings = Extract<PowerSource, { readonly driver: "usb-hub" }>;

/** Where Debian installs uhubctl. Only root has that folder in its `PATH`. */
const systemProgram = "/usr/sbin/uhubctl";

/** Opens the power source. @throws {CutterFailure} if uhubctl or the hub is missing */
export async function openUsbHub(
  { name, location }: UsbHubSettings,
  { hostOf }: Pick<CutterContext, "hostOf">,
  signal: AbortSignal,
): Promise<OpenPowerSource> {
  const host = hostOf(controllerNode);
  const program = platform.findProgram("uhubctl") === null && existsSync(systemProgram) ? systemProgram : "uhubctl";

  async function run(signal: AbortSignal, ...options: readonly string[]): Promise<Listing> {
    const { status, out, err } = await host.run([program, "-l", location, ...options], "", signal);
    const listing = readListing(out, location);
    if (status === 0 && listing !== null) return listing;
    if (/permission/i.test(err)) {
      throw new CutterFailure(
        "uhubctl has no permission to use USB. Run as root, or add the udev rule from its documentation.",
      );
    }
    throw new CutterFailure(
      `uhubctl finds no hub with switchable ports at ${location} (${err.trim().split("\n")[0] || `status ${status}`}). ` +
        "Is it plugged in? Run uhubctl without options to list all compatible hubs.",
    );
  }

  async function isOn(channel: string, signal: AbortSignal): Promise<boolean> {
    const { ports } = await run(signal);
    const halves = ports.get(portOf(channel));
    if (halves !== undefined) return halves.includes(true);
    throw new CutterFailure(
      `The USB hub ${location} has no switchable port ${channel}. It has: ${[...ports.keys()].join(", ")}.`,
    );
  }

  const hub: OpenPowerSource = {
    name,
    async turn(channel, to, signal) {
      await run(signal, "-p", portOf(channel), "-a", to);
      if ((await isOn(channel, signal)) === (to === "on")) return;
      throw new CutterFailure(
        `The USB hub ${location} did not switch its port ${channel} ${to}. Some hubs only claim to support this: see ` +
          "uhubctl's list of compatible hubs.",
      );
    },
    isOn,
    async identify(signal) {
      const { device, ports } = await run(signal);
      return {
        device: `the USB hub ${location}: ${device}`,
        remarks: [
          `Its switchable ports: ${[...ports.keys()].join(", ")}.`,
          "Many hubs report a port as off but keep it powered. Check once that the board's light goes out.",
          "The ports of a Raspberry Pi switch only all together, although uhubctl lists them one by one.",
          "A port stays off until it is switched on again. Switching a board off crashes it, but does not cut its cable.",
        ],
      };
    },
  };
  await hub.identify(signal);
  return hub;
}

/** The output of uhubctl: the hub's name, and for each port whether its USB 2 and USB 3 halves are powered. */
type Listing = { readonly device: string; readonly ports: ReadonlyMap<string, readonly boolean[]> };

/**
 * Parses the output of uhubctl. It lists a USB 3 hub as two hubs with the same ports. After a change it lists the old and
 * the new state, and the last one counts.
 */
function readListing(text: string, location: string): Listing | null {
  const hubs = new Map<string, Map<string, boolean>>();
  let device: string | null = null;
  let ports = new Map<string, boolean>();
  for (const line of text.split("\n")) {
    const [, where, description = ""] = /^(?:Current|New) status for hub (\S+) \[(.*)\]$/.exec(line) ?? [];
    if (where !== undefined) {
      ports = new Map();
      hubs.set(where, ports);
      if (where === location) device = description;
    }
    // The name of the port's device follows in brackets, and may remain after its power is off.
    const [, port, state] = /^ {2}Port ([0-9]+): [0-9a-f]{4}([^[]*)/.exec(line) ?? [];
    if (port !== undefined && state !== undefined) ports.set(port, state.split(" ").includes("power"));
  }
  if (device === null) return null;
  const numbers = new Set([...hubs.values()].flatMap((each) => [...each.keys()]));
  const halvesOf = (port: string): boolean[] => [...hubs.values()].flatMap((each) => each.get(port) ?? []);
  return { device, ports: new Map([...numbers].map((port) => [port, halvesOf(port)])) };
}

function portOf(channel: string): string {
  if (/^[0-9]+$/.test(channel)) return channel;
  throw new CutterFailure(`"${channel}" is not a port of a USB hub. Write its number, as in "usb:2".`);
}
