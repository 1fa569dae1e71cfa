/**
 * An emulated ATmega328P at 16 MHz in virtual time. Time advances only in `runFor` and `runUntil`, and equal inputs give
 * equal outputs in the same cycle.
 *
 * Adds what avr8js does not emulate: sleep, the delayed effect of `sei`, resets that keep the memory, and the speed of the
 * serial line.
 */

import {
  AVRClock,
  AVRIOPort,
  AVRTimer,
  AVRUSART,
  AVRWatchdog,
  avrInstruction,
  CPU,
  clockConfig,
  PinState,
  portBConfig,
  portCConfig,
  portDConfig,
  timer0Config,
  timer1Config,
  timer2Config,
  usart0Config,
  watchdogConfig,
} from "avr8js";

export const cyclesPerMs = 16_000;

/** A port and its bit, such as `D2`. */
export type PinName = `${"B" | "C" | "D"}${0 | 1 | 2 | 3 | 4 | 5 | 6 | 7}`;
export type PinLevel = "high" | "low" | "floating";
/** Why the chip starts: the bit that is set in MCUSR. */
export type ResetCause = keyof typeof resetFlags;

export type ChipOptions = { readonly skipsIdleTime?: boolean; readonly clearsResetFlags?: boolean };

type Peripherals = {
  readonly cpu: CPU;
  readonly usart: AVRUSART;
  readonly ports: { readonly B: AVRIOPort; readonly C: AVRIOPort; readonly D: AVRIOPort };
};

const flashBytes = 32_768;
const memoryBytes = 2_048;
const memoryStart = 0x100;
const frequencyHz = 16_000_000;
const resetFlags = { power: 0x01, external: 0x02, "brown-out": 0x04, watchdog: 0x08 };
const registers = { sleepControl: 0x53, resetFlags: 0x54, watchdogControl: 0x60 };
const sleepEnable = 0x01;
const watchdogEnable = 0x08;
const instructions = { enableInterrupts: 0x9478, sleep: 0x9588, resetWatchdog: 0x95a8, jumpToItself: 0xcfff };
/** Longer than the longest watchdog timeout. */
const watchdogMsMax = 10_000;
/** The last word of the flash, which the tested firmware does not use. */
const unusedAddress = flashBytes / 2 - 1;

export class AvrChip {
  /** Called for each sent byte, at its first bit. */
  onByte: (byte: number) => void = () => {};
  /** Called when the level of a pin may have changed. */
  onPins: () => void = () => {};
  readonly #flash: Uint16Array;
  /** Whether sleep advances directly to the next event. `false` runs each cycle, to test that both give the same result. */
  readonly #skipsIdleTime: boolean;
  /** Whether to behave like a boot loader that clears the reset flags before the firmware starts. */
  readonly #clearsResetFlags: boolean;
  readonly #held = new Set<PinName>();
  #input: number[] = [];
  #parts: Peripherals;
  #isAsleep = false;
  #pendingReset: ResetCause | null = null;

  /** Powers the chip on. @param hex firmware in Intel HEX format */
  constructor(hex: string, { skipsIdleTime = true, clearsResetFlags = false }: ChipOptions = {}) {
    this.#clearsResetFlags = clearsResetFlags;
    this.#flash = readIntelHex(hex);
    this.#skipsIdleTime = skipsIdleTime;
    this.#parts = this.#start("power", null);
  }

  /** Since power-on. */
  get cycles(): number {
    return this.#parts.cpu.cycles;
  }

  runFor(ms: number): void {
    this.#run(this.cycles + Math.round(ms * cyclesPerMs), () => false);
  }

  /** Runs until the condition holds or the time is over. Checks after each instruction. Returns whether the condition holds. */
  runUntil(condition: () => boolean, msMax: number): boolean {
    if (condition()) return true;
    return this.#run(this.cycles + Math.round(msMax * cyclesPerMs), condition);
  }

  /** Queues bytes, which the chip receives at the speed of the line. */
  receive(bytes: Iterable<number>): void {
    this.#input.push(...bytes);
    this.#ensurePower();
  }

  pin(name: PinName): PinLevel {
    switch (this.#port(name).pinState(bitOf(name))) {
      case PinState.High:
        return "high";
      case PinState.Low:
        return "low";
      default:
        return "floating";
    }
  }

  /** Connects a pin to ground, as a pressed button does, or disconnects it. */
  hold(name: PinName, isHeld: boolean): void {
    if (isHeld) this.#held.add(name);
    else this.#held.delete(name);
    this.#port(name).setPin(bitOf(name), !isHeld);
  }

  /** Keeps the memory, except after a power loss. */
  reset(cause: ResetCause): void {
    const { cpu } = this.#parts;
    this.#input = [];
    this.#parts = this.#start(cause, cause === "power" ? null : cpu);
    this.onPins();
  }

  /**
   * Runs until the firmware is about to reset the watchdog, then makes it loop forever on one instruction.
   */
  hang({ withInterrupts }: { readonly withInterrupts: boolean }): void {
    const isAtWatchdogReset = (): boolean => this.#flash[this.#parts.cpu.pc] === instructions.resetWatchdog;
    if (!this.runUntil(isAtWatchdogReset, watchdogMsMax)) throw new Error("This firmware does not reset the watchdog.");
    const { cpu } = this.#parts;
    this.#flash[unusedAddress] = instructions.jumpToItself;
    cpu.pc = unusedAddress;
    const interruptFlag = 0x80;
    const status = 95;
    const flags = cpu.SREG & ~interruptFlag;
    cpu.data[status] = withInterrupts ? flags | interruptFlag : flags;
    this.#isAsleep = false;
  }

  #run(until: number, condition: () => boolean): boolean {
    while (this.#parts.cpu.cycles < until) {
      this.#step(this.#parts.cpu, until);
      if (this.#pendingReset !== null) this.reset(this.#pendingReset);
      if (condition()) return true;
    }
    return false;
  }

  #step(cpu: CPU, until: number): void {
    if (this.#isAsleep) {
      this.#sleep(cpu, until);
      return;
    }
    const instruction = this.#flash[cpu.pc];
    avrInstruction(cpu);
    if (instruction === instructions.enableInterrupts) return;
    if (instruction === instructions.sleep)
      this.#isAsleep = ((cpu.data[registers.sleepControl] ?? 0) & sleepEnable) !== 0;
    this.#tick(cpu);
  }

  /** During sleep only peripherals change anything, so time can advance directly to their next event. */
  #sleep(cpu: CPU, until: number): void {
    const next = this.#skipsIdleTime ? Math.max(cpu.cycles + 1, nextEventAt(cpu)) : cpu.cycles + 1;
    cpu.cycles = Math.min(next, until);
    this.#tick(cpu);
  }

  /** Runs the due events of the peripherals. An interrupt wakes the CPU. */
  #tick(cpu: CPU): void {
    const before = cpu.pc;
    cpu.tick();
    if (cpu.pc !== before) this.#isAsleep = false;
  }

  #ensurePower(): void {
    const { usart } = this.#parts;
    if (this.#input.length === 0 || usart.rxBusy) return;
    if (!usart.rxEnable) return;
    const byte = this.#input.shift();
    if (byte !== undefined) usart.writeByte(byte);
  }

  #port(name: PinName): AVRIOPort {
    const { B, C, D } = this.#parts.ports;
    return name.startsWith("B") ? B : name.startsWith("C") ? C : D;
  }

  #start(cause: ResetCause, before: CPU | null): Peripherals {
    const cpu = new CPU(this.#flash, memoryBytes);
    if (before !== null) {
      cpu.cycles = before.cycles;
      cpu.data.set(before.data.subarray(memoryStart), memoryStart);
    }
    const ports = {
      B: new AVRIOPort(cpu, portBConfig),
      C: new AVRIOPort(cpu, portCConfig),
      D: new AVRIOPort(cpu, portDConfig),
    };
    for (const port of Object.values(ports)) port.addListener(() => this.onPins());
    for (const config of [timer0Config, timer1Config, timer2Config]) new AVRTimer(cpu, config);
    const usart = new AVRUSART(cpu, usart0Config, frequencyHz);
    usart.onByteTransmit = (byte) => this.onByte(byte);
    usart.onRxComplete = () => this.#ensurePower();
    usart.onConfigurationChange = () => this.#ensurePower();
    new AVRWatchdog(cpu, watchdogConfig, new AVRClock(cpu, frequencyHz, clockConfig));
    cpu.data[registers.resetFlags] = this.#clearsResetFlags ? 0 : resetFlags[cause];
    if (cause === "watchdog") cpu.data[registers.watchdogControl] = watchdogEnable;
    cpu.reset = () => {
      this.#pendingReset = "watchdog";
    };
    this.#isAsleep = false;
    this.#pendingReset = null;
    for (const [letter, port] of Object.entries(ports)) pullUp(letter, port, this.#held);
    return { cpu, usart, ports };
  }
}

/** Unconnected inputs read as high, because the firmware enables their pull-up resistors. */
function pullUp(letter: string, port: AVRIOPort, held: ReadonlySet<string>): void {
  for (let bit = 0; bit < 8; bit++) port.setPin(bit, !held.has(`${letter}${bit}`));
}

function bitOf(name: PinName): number {
  return Number(name[1]);
}

/** The time of the next event of a peripheral. avr8js has no public API for it, so the private field is checked here. */
function nextEventAt(cpu: CPU): number {
  const event: unknown = Reflect.get(cpu, "nextClockEvent");
  if (event === null) return Number.POSITIVE_INFINITY;
  if (typeof event === "object" && event !== undefined && "cycles" in event && typeof event.cycles === "number") {
    return event.cycles;
  }
  throw new Error("This version of avr8js stores its events differently: update nextEventAt.");
}

/** Decodes Intel HEX into the words of the flash. @throws {Error} if a checksum is wrong */
function readIntelHex(hex: string): Uint16Array {
  const flash = new Uint8Array(flashBytes).fill(0xff);
  for (const line of hex.split(/\r?\n/)) {
    if (!line.startsWith(":")) continue;
    const bytes = Buffer.from(line.slice(1), "hex");
    if ((bytes.reduce((sum, byte) => sum + byte, 0) & 0xff) !== 0)
      throw new Error(`Damaged line of Intel HEX: ${line}`);
    const isData = bytes[3] === 0;
    if (isData) flash.set(bytes.subarray(4, -1), bytes.readUInt16BE(1));
  }
  return new Uint16Array(flash.buffer);
}
