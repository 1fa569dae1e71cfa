/**
 * The driver `gpio`: each line of a GPIO chip drives the relay of one cable, which is cut while the line is active. The
 * driver runs the tools of libgpiod (`gpioset`, `gpioget`, `gpioinfo`, `gpiodetect`; 1.6 and 2.x) on the chip's machine.
 *
 * The kernel assigns a line to one process until that process ends. Afterwards some chips turn the line into an input, and
 * others, such as those of a Raspberry Pi, may keep driving it. So a script on the chip's machine holds each cut, and makes
 * the line inactive when the script is ended or when its standard input ends with the controller.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { type Cable, type Cutter, controllerNode } from "../../../../hardware/bench.ts";
import { type CircuitState, CutterFailure, type OpenCutter } from "../cutter.ts";
import type { CutterContext, HeldCommand } from "../cutter-context.ts";
import { findTools } from "./gpio-tools.ts";

type GpioCutterSettings = Extract<Cutter, { readonly driver: "gpio" }>;

/** The pause between checks whether the kernel has assigned a line. */
const pollMs = 10;

/** Opens the cutter. @throws {CutterFailure} if the tools or the chip are missing */
export async function openGpioCutter(
  { name, chip: label, activeLow, host: machine }: GpioCutterSettings,
  { hostOf }: Pick<CutterContext, "hostOf">,
  signal: AbortSignal,
): Promise<OpenCutter> {
  const host = hostOf(machine === null ? controllerNode : { host: machine, user: null });
  const tools = await findTools(host, activeLow, signal);
  await tools.chipName(label, signal);
  /** The scripts that keep lines active, and the timers that end them when their leases expire. */
  const held = new Map<string, { readonly script: HeldCommand; lease?: NodeJS.Timeout }>();
  /** The end of each line's last script. Until then the line looks held, also while that script makes it inactive. */
  const endings = new Map<string, Promise<void>>();

  function lineOf(cable: Cable): string {
    const { channel } = cable.cutter;
    if (channel !== null && /^[0-9]+$/.test(channel)) return channel;
    throw new CutterFailure(
      `The cable ${cable.name} has no line of the chip ${label}, which ${name} needs. Write the line's number on the ` +
        `cable, as in "cutter: ${name}:17".`,
    );
  }

  async function read(cable: Cable, signal: AbortSignal): Promise<CircuitState> {
    const chip = await tools.chipName(label, signal);
    await endings.get(lineOf(cable));
    return (await tools.isActive(chip, lineOf(cable), signal)) ? "both" : "whole";
  }

  /** Ends the script that holds a line, which makes the line inactive. */
  async function release(line: string): Promise<void> {
    const holding = held.get(line);
    held.delete(line);
    clearTimeout(holding?.lease);
    if (holding !== undefined) endings.set(line, holding.script.end());
    await endings.get(line);
  }

  /** Makes a line active; resolves when the kernel reports it as held. */
  async function hold(line: string, signal: AbortSignal): Promise<void> {
    const chip = await tools.chipName(label, signal);
    const script = host.hold(tools.holdCommand(chip, line));
    held.set(line, { script });
    let reason: string | null = null;
    void script.ended.then(({ err }) => {
      reason = err.trim() || "gpioset ended";
    });
    while (!(await tools.isHeld(chip, line, signal))) {
      if (reason !== null) {
        throw new CutterFailure(`The line ${line} of ${label} (${host.name}) could not be held: ${reason}.`);
      }
      await sleep(pollMs);
    }
  }

  return {
    name,
    healsByItself: true,
    cutsOneWay: false,
    async cut(cable, _direction, leaseMs, signal) {
      const line = lineOf(cable);
      // The lease may expire during the read.
      const isCut = held.has(line) && (await read(cable, signal)) === "both" && held.has(line);
      if (!isCut) {
        await release(line);
        await hold(line, signal).catch(async (error) => {
          await release(line);
          throw error;
        });
      }
      const holding = held.get(line);
      clearTimeout(holding?.lease);
      if (holding !== undefined) holding.lease = setTimeout(() => void release(line), leaseMs);
    },
    async heal(cable, signal) {
      const line = lineOf(cable);
      await release(line);
      await tools.release(await tools.chipName(label, signal), line, signal);
      if ((await read(cable, signal)) === "whole") return;
      throw new CutterFailure(
        `The line ${line} of ${label} (${host.name}) is still active, although this cutter no longer holds it.`,
      );
    },
    read,
    identify: async (signal) => ({
      device: `${await tools.chipName(label, signal)} [${label}] of ${host.name}, by libgpiod ${tools.version}`,
      remarks: [
        "While a line is held, only the process that holds it can read its level.",
        "If the controller dies, a script makes its lines inactive. If that script is killed or its machine loses power, the " +
          "state of the lines depends on the chip: add a resistor that pulls each line to its inactive level.",
      ],
    }),
    close: async () => void (await Promise.all([...held.keys(), ...endings.keys()].map(release))),
  };
}
