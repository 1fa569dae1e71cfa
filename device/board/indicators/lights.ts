/** The LEDs that show a board's state. Their failures never affect the board. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../errors.ts";
import type { BoardConfiguration } from "../configuration/configuration.ts";
import { Led } from "./led.ts";
import { lit, off, patterns, type Signal } from "./led-patterns.ts";

type Light = { readonly led: Led; readonly shows: Signal | null };

/** Shows signals on all configured LEDs that work. */
export class Lights {
  readonly #lights: readonly Light[];
  #signal: Signal | null = null;
  #identifying: NodeJS.Timeout | null = null;

  /** @param failed called once for each LED that does not work, with a message for the log */
  constructor(leds: BoardConfiguration["leds"], failed: (reason: string) => void, root = "/sys/class/leds") {
    this.#lights = leds.flatMap(({ name, shows }): readonly Light[] => {
      const fail = (error: unknown): void => {
        failed(`The LED ${name} cannot be switched: ${messageOf(error)}. The board continues without it.`);
      };
      try {
        return [{ led: new Led(join(root, name), fail), shows }];
      } catch (error) {
        failed(`There is no usable LED ${name} (${messageOf(error)}). ${describeLeds(root)}`);
        return [];
      }
    });
  }

  /** Shows a signal from now on; `null`: keeps the current one. */
  show(signal: Signal | null): void {
    this.#signal = signal ?? this.#signal;
    if (this.#identifying !== null || this.#signal === null) return;
    for (const { led, shows } of this.#lights) {
      // An LED that shows one signal is lit during it.
      led.play(shows === null ? patterns[this.#signal] : shows === this.#signal ? lit : off);
    }
  }

  /** Flickers on all LEDs for a while. Returns `false` if none works. */
  identify(forMs: number): boolean {
    if (this.#identifying !== null) clearTimeout(this.#identifying);
    this.#identifying = setTimeout(() => {
      this.#identifying = null;
      for (const { led } of this.#lights) led.play(off);
      this.show(null);
    }, forMs).unref();
    for (const { led } of this.#lights) led.play(patterns.identify);
    return this.#lights.some(({ led }) => led.works);
  }

  /** Makes the kernel play SOS on all LEDs, which continues after this process has exited. */
  signalFailure(): void {
    for (const { led } of this.#lights) led.signalFailure();
  }

  /** Restores the LEDs' earlier triggers. */
  close(): void {
    if (this.#identifying !== null) clearTimeout(this.#identifying);
    for (const { led } of this.#lights) led.close();
  }
}

function describeLeds(root: string): string {
  try {
    return `The LEDs are ${readdirSync(root).toSorted().join(", ")}.`;
  } catch {
    return "This machine has no LEDs.";
  }
}
