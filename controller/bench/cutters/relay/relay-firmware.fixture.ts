/** The relay firmware on an emulated chip in virtual time, with a serial client. */

import { readFileSync } from "node:fs";
import { AvrChip, type ChipOptions, cyclesPerMs, type PinName } from "./avr-chip.fixture.ts";
import { decodeLine, encodeLine } from "./relay-line.ts";

/** The committed firmware image. */
export const relayHex = readFileSync(new URL("../../../../hardware/firmware/relay.hex", import.meta.url), "utf8");

export const channels = [1, 2, 3, 4, 5, 6] as const;
export type Channel = (typeof channels)[number];

/** Longer than any start takes. */
const startMs = 40;
const answerMsMax = 60;

/** Runs the firmware, sends requests and records what it answers and switches. */
export class RelayFirmware {
  readonly chip: AvrChip;
  /** All lines that the firmware has sent, without checksums. */
  readonly output: string[] = [];
  /** The energised relays after each change, with the time in cycles. */
  readonly changes: { readonly cycles: number; readonly cut: string }[] = [];
  damaged = 0;
  #tag = 0;
  /** The answer to the latest request. */
  #answer: string | null = null;
  #line = "";

  constructor(options: ChipOptions = {}) {
    this.chip = new AvrChip(relayHex, options);
    this.chip.onByte = (byte) => {
      this.#line += String.fromCharCode(byte);
      if (!this.#line.endsWith("\n")) return;
      const text = decodeLine(this.#line.slice(0, -1));
      this.#line = "";
      if (text === null) this.damaged += 1;
      else this.output.push(text);
      if (text?.startsWith(`${this.#tag} `) === true) this.#answer ??= text;
    };
    this.chip.onPins = () => {
      const cut = this.cut;
      if (this.changes.at(-1)?.cut !== cut) this.changes.push({ cycles: this.chip.cycles, cut });
    };
    this.chip.runFor(startMs);
  }

  /** The channels whose relays are energised, such as `13` for 1 and 3. */
  get cut(): string {
    return channels.filter((channel) => this.chip.pin(relayPin(channel)) === "high").join("");
  }

  /** The channels whose LEDs are on. */
  get lit(): string {
    return channels.filter((channel) => this.chip.pin(ledPin(channel)) === "high").join("");
  }

  /** The time of the latest change of a relay. */
  get changedAtMs(): number {
    return (this.changes.at(-1)?.cycles ?? 0) / cyclesPerMs;
  }

  /** Sends a request and returns its answer without the tag; `null` if none arrives in time. */
  ask(request: string): string | null {
    this.#tag++;
    this.#answer = null;
    this.send(`${this.#tag} ${request}`);
    this.chip.runUntil(() => this.#answer !== null, answerMsMax);
    return this.#answerText();
  }

  #answerText(): string | null {
    return this.#answer?.slice(`${this.#tag} `.length) ?? null;
  }

  send(text: string): void {
    this.chip.receive(Buffer.from(encodeLine(text)));
  }

  /** Runs the chip and sends requests often enough that the firmware does not heal its cuts. */
  runWithKeepAlive(ms: number): void {
    const end = this.chip.cycles + ms * cyclesPerMs;
    const keepAliveMs = 2_000;
    while (this.chip.cycles < end) {
      this.send("9 version");
      this.chip.runFor(Math.min(keepAliveMs, (end - this.chip.cycles) / cyclesPerMs));
    }
  }

  press(channel: Channel): void {
    this.chip.hold(buttonPin(channel), true);
  }

  release(channel: Channel): void {
    this.chip.hold(buttonPin(channel), false);
  }

  /** Runs the chip until the firmware has started. */
  start(): void {
    this.chip.runFor(startMs);
  }
}

const relayPins = { 1: "D2", 2: "D3", 3: "D4", 4: "D5", 5: "D6", 6: "D7" } as const;
const ledPins = { 1: "B0", 2: "B1", 3: "B2", 4: "B3", 5: "B4", 6: "B5" } as const;
const buttonPins = { 1: "C0", 2: "C1", 3: "C2", 4: "C3", 5: "C4", 6: "C5" } as const;

export function relayPin(channel: Channel): PinName {
  return relayPins[channel];
}

function ledPin(channel: Channel): PinName {
  return ledPins[channel];
}

export function buttonPin(channel: Channel): PinName {
  return buttonPins[channel];
}
