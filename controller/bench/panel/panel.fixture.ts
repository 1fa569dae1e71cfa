/** A panel with the default wiring, on an emulated Uno. */

import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished } from "vitest";
import { SimavrBoard } from "../cutters/relay/avr-board.fixture.ts";
import type { PinName } from "../cutters/relay/avr-chip.fixture.ts";

const buttons: Readonly<Record<string, PinName>> = {
  "pi-1": "D2",
  "pi-2": "D3",
  "pi-3": "D4",
  "pi-4": "D5",
  "pi-5": "D6",
};
const leds: Readonly<Record<string, PinName>> = {
  "pi-1": "B0",
  "pi-2": "B1",
  "pi-3": "B2",
  "pi-4": "B3",
  "pi-5": "B4",
};
/** Only a leader's LED is lit for this many samples in a row. */
const steadySamples = 12;
const sampleEveryMs = 50;

/** The emulated board, and what a person does with it. */
export type EmulatedPanel = {
  readonly chip: SimavrBoard;
  /** Holds a board's button until the condition holds. */
  press(board: string, isDone: () => boolean): Promise<void>;
  /** Waits until exactly one LED is steadily lit, and returns its board. */
  awaitLeader(except?: string): Promise<string>;
  /** The needle's angle, by the pulses that the servo receives. */
  degrees(): number;
};

/** Plugs a panel in until the end of the test. */
export async function plugInPanel(hex: string): Promise<EmulatedPanel> {
  const chip = await SimavrBoard.plugIn(hex);
  onTestFinished(() => chip.dispose());
  async function steadilyLit(): Promise<readonly string[]> {
    let lit = Object.entries(leds);
    for (let sample = 0; sample < steadySamples && lit.length > 0; sample += 1) {
      await sleep(sampleEveryMs);
      lit = lit.filter(([, pin]) => chip.pin(pin) === "high");
    }
    return lit.map(([board]) => board);
  }
  return {
    chip,
    async press(board, isDone) {
      const pin = buttons[board];
      if (pin === undefined) throw new Error(`The panel has no button for ${board}.`);
      chip.hold(pin, true);
      await expect.poll(isDone).toBe(true);
      chip.hold(pin, false);
    },
    async awaitLeader(except) {
      for (;;) {
        const [leader, ...others] = await steadilyLit();
        if (leader !== undefined && leader !== except && others.length === 0) return leader;
      }
    },
    degrees: () => (chip.lastPulseMs("D7") - 0.6) * 100,
  };
}
