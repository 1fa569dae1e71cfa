/** The logic of the control panel: what its buttons and its knob do to a bench, and what its LEDs and its needle show. */

import { off, type Pattern, patterns, type Signal } from "../../../device/board/indicators/led-patterns.ts";
import { messageOf } from "../../../device/errors.ts";
import type { Time } from "../time.ts";
import { type BenchReading, cablesOfBoard, type PanelBench } from "./panel-bench.ts";

/** The parts of a panel. Buttons and LEDs are addressed by their board's place in the bench. Missing parts do nothing. */
export type PanelParts = {
  onPress(listener: (place: number) => void): void;
  /** The knob's position, from 0 to 1. */
  onTurn(listener: (position: number) => void): void;
  light(place: number, isLit: boolean): void;
  /** Moves the needle, from 0 to 180 degrees. */
  point(degrees: number): void;
};

/** The environment of the panel's logic. */
export type ControlsSettings = {
  readonly time: Time;
  readonly log: (sentence: string) => void;
  /** Aborted when the panel must stop. */
  readonly signal: AbortSignal;
};

/** Every LED pattern consists of whole ticks. */
const tickUs = 50_000;
const readEveryUs = 100_000;
/** After this time without a reading the LEDs go dark, rather than show outdated roles. */
const outdatedAfterUs = 3_000_000;
const needleWindowUs = 1_000_000;
/** The knob counts when it has rested this long, so that one turn is one change in the run. */
const knobRestUs = 300_000;
const lossPercentMax = 90;
const lossPercentStep = 10;

/** Connects the parts to a bench until the signal is aborted. Then ends the faults that the panel has caused. */
export async function operate(bench: PanelBench, parts: PanelParts, settings: ControlsSettings): Promise<void> {
  const { time, signal } = settings;
  const inputs = new Inputs(bench, parts, settings);
  const display = new Display(parts, bench.bench.boards.length);
  void keepReading(bench, display, settings);
  while (!signal.aborted) {
    inputs.applyKnob();
    display.show(time.nowUs());
    await time.sleep(tickUs);
  }
  await inputs.release();
}

/** The needle's scale is logarithmic: 10 answers a second are at 60 degrees, 100 at 120, and 1000 at 180. */
function degreesOf(answersPerSecond: number): number {
  return Math.round(Math.min(180, 60 * Math.log10(1 + answersPerSecond)));
}

async function keepReading(bench: PanelBench, display: Display, { time, signal }: ControlsSettings): Promise<void> {
  while (!signal.aborted) {
    const reading = await bench.read().catch(() => null);
    if (reading !== null) display.add(reading, time.nowUs());
    await time.sleep(readEveryUs);
  }
}

/** The buttons and the knob. */
class Inputs {
  readonly #bench: PanelBench;
  readonly #settings: ControlsSettings;
  /** The latest act of each button, by its board, and of the knob, by `null`. The acts of one part keep their order. */
  readonly #acts = new Map<string | null, Promise<void>>();
  #knob = { percent: 0, sinceUs: 0 };
  #lossPercent = 0;

  constructor(bench: PanelBench, parts: PanelParts, settings: ControlsSettings) {
    this.#bench = bench;
    this.#settings = settings;
    parts.onPress((place) => {
      const board = bench.bench.boards[place]?.name;
      if (board !== undefined) this.#queue(board, () => this.#toggle(board));
    });
    parts.onTurn((position) => {
      const percent = Math.round((position * lossPercentMax) / lossPercentStep) * lossPercentStep;
      if (percent !== this.#knob.percent) this.#knob = { percent, sinceUs: settings.time.nowUs() };
    });
  }

  applyKnob(): void {
    const { percent, sinceUs } = this.#knob;
    if (percent === this.#lossPercent || this.#settings.time.nowUs() - sinceUs < knobRestUs) return;
    this.#lossPercent = percent;
    this.#queue(null, async () => {
      await this.#bench.setLoss(percent * 10_000);
      return percent === 0 ? "No packets are lost." : `${percent} % of the packets are lost.`;
    });
  }

  async release(): Promise<void> {
    await Promise.all(this.#acts.values());
    await this.#bench.release().catch((error: unknown) => this.#settings.log(messageOf(error)));
  }

  async #toggle(board: string): Promise<string> {
    const cables = cablesOfBoard(this.#bench.bench, board);
    const { cut } = await this.#bench.read();
    const isCut = cables.every((cable) => cut.includes(cable));
    await Promise.all(cables.map((cable) => (isCut ? this.#bench.heal(cable) : this.#bench.cut(cable))));
    return isCut ? `${board} is connected again.` : `${board} is cut off.`;
  }

  /** @param act resolves with a sentence about its effect */
  #queue(part: string | null, act: () => Promise<string>): void {
    const { log, signal } = this.#settings;
    const done = (this.#acts.get(part) ?? Promise.resolve()).then(async () => {
      if (!signal.aborted) log(await act().catch(messageOf));
    });
    this.#acts.set(part, done);
  }
}

/** The LEDs and the needle. */
class Display {
  readonly #parts: PanelParts;
  /** What each LED shows, and when its pattern began. */
  readonly #leds: { signal: Signal | null; sinceUs: number }[];
  /** The readings of the needle's window, and the last one before it. */
  readonly #readings: (BenchReading & { readonly atUs: number })[] = [];

  constructor(parts: PanelParts, boards: number) {
    this.#parts = parts;
    this.#leds = Array.from({ length: boards }, () => ({ signal: null, sinceUs: 0 }));
  }

  add(reading: BenchReading, atUs: number): void {
    this.#readings.push({ ...reading, atUs });
    while ((this.#readings[1]?.atUs ?? atUs) <= atUs - needleWindowUs) this.#readings.shift();
  }

  show(nowUs: number): void {
    const first = this.#readings[0];
    const last = this.#readings.at(-1);
    if (first === undefined || last === undefined) return;
    const isOutdated = nowUs - last.atUs > outdatedAfterUs;
    for (const [place, led] of this.#leds.entries()) {
      const signal = isOutdated ? null : (last.signals[place] ?? null);
      if (signal !== led.signal) Object.assign(led, { signal, sinceUs: nowUs });
      this.#parts.light(place, isLitAt(signal === null ? off : patterns[signal], (nowUs - led.sinceUs) / 1_000));
    }
    const seconds = Math.max(needleWindowUs, last.atUs - first.atUs) / 1_000_000;
    this.#parts.point(isOutdated ? 0 : degreesOf((last.answers - first.answers) / seconds));
  }
}

function isLitAt(pattern: Pattern, atMs: number): boolean {
  let leftMs = atMs % pattern.reduce((sum, forMs) => sum + forMs, 0);
  for (const [step, forMs] of pattern.entries()) {
    if (leftMs < forMs) return step % 2 === 0;
    leftMs -= forMs;
  }
  return false;
}
