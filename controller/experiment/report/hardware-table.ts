/** Tabulates the hardware's time apart from Raft's. */

import { seconds } from "../../base/words.ts";
import type { HardwareTimes } from "../analysis/hardware-times.ts";
import type { Table } from "./cut-table.ts";
import { faultLabel } from "./fault-words.ts";

/** A row for each step for which the schedule waited. */
export function hardwareTable(waits: readonly HardwareTimes[]): Table {
  return {
    headings: ["step", "commanded", "hardware", "Raft: leader", "Raft: answer"],
    rows: waits.map(({ step, fault, targets, commandedUs, readyUs, ledUs, answeredUs }) => [
      `${step === "end" ? "end of " : ""}${faultLabel({ kind: fault }, targets)}`,
      seconds(commandedUs),
      after(readyUs, commandedUs),
      ledUs === readyUs ? "has one" : after(ledUs, readyUs),
      after(answeredUs, readyUs),
    ]),
  };
}

/** Explains the table. */
export function hardwareSentence(waits: readonly HardwareTimes[]): string {
  return `The hardware took ${seconds(hardwareUs(waits))} in all. Deadlines and Raft's times count from when it was done.`;
}

/** The hardware's time in the whole run. */
export function hardwareUs(waits: readonly HardwareTimes[]): number {
  return waits.reduce((sumUs, { commandedUs, readyUs }) => sumUs + readyUs - commandedUs, 0);
}

function after(atUs: number | null, fromUs: number): string {
  return atUs === null ? "–" : `+ ${seconds(atUs - fromUs)}`;
}
