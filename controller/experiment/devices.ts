/** The devices that carry out actions, on real benches and in the simulator. */

import type { Bench, CutterDriver } from "../../hardware/model.ts";
import type { BenchAction } from "../base/bench-action.ts";
import type { HardwareFailure } from "./run-result.ts";

/** The driver of a cable's cutter. */
export function driverOf({ cables, cutters }: Bench, cable: string): CutterDriver | undefined {
  const cutter = cables.find(({ name }) => name === cable)?.cutter.name;
  return cutters.find(({ name }) => name === cutter)?.driver;
}

/** Whether a cut of this cable takes its link down, which must then be negotiated again. Drop rules leave it up. */
export function losesLink(bench: Bench, cable: string): boolean {
  const driver = driverOf(bench, cable);
  return driver !== "firewall" && driver !== "broker";
}

/**
 * Names the device that failed to carry out an action.
 *
 * @param isPower Whether the action switches the power of its board: `start` does so only after `powerOff`.
 * @returns `null` if no single device carries out such actions.
 */
export function blameDevice(
  bench: Bench,
  action: BenchAction,
  isPower: boolean,
  why: string,
): Pick<HardwareFailure, "device" | "detail"> | null {
  switch (action.kind) {
    case "cut":
    case "heal": {
      const device = bench.cables.find(({ name }) => name === action.cable)?.cutter.name ?? action.cable;
      return { device, detail: `The cutter ${device} did not ${action.kind} the cable ${action.cable}: ${why}` };
    }
    case "powerOff":
    case "start":
    case "kill":
    case "pause":
    case "resume": {
      const { kind, board } = action;
      if (!isPower) return { device: board, detail: `The board ${board} did not ${kind} its process: ${why}` };
      const source = bench.boards.find(({ name }) => name === board)?.power?.name;
      const subject = source === undefined ? "The power source" : `The power source ${source}`;
      const detail = `${subject} did not switch ${board} ${kind === "start" ? "on" : "off"}: ${why}`;
      return { device: source ?? board, detail };
    }
    default:
      return null;
  }
}
