/** Emulated ATmega328P boards in real time, each with a serial port. */

import { type ChildProcessWithoutNullStreams, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { cyclesPerMs, type PinLevel, type PinName } from "./avr-chip.fixture.ts";

const slowMs = 250;

/** What a simulated board needs. */
export const simavrParts: readonly string[] = ["/usr/include/simavr/sim_avr.h", "gcc"];

/** A simavr process whose serial port is a pseudo-terminal. Unplugging kills the process; plugging in starts another. */
export class SimavrBoard {
  readonly path: string;
  /** Lines that the process has written since it was plugged in. */
  readonly output: string[] = [];
  readonly #folder: string;
  readonly #hexFile: string;
  #process: ChildProcessWithoutNullStreams | null = null;

  private constructor(folder: string, hex: string) {
    this.#folder = folder;
    this.path = join(folder, "serial");
    this.#hexFile = join(folder, "firmware.hex");
    writeFileSync(this.#hexFile, hex);
  }

  static async plugIn(hex: string): Promise<SimavrBoard> {
    const folder = mkdtempSync(join(tmpdir(), "adrift-simavr-"));
    const source = fileURLToPath(new URL("../../../../hardware/firmware/test/simavr-board.c", import.meta.url));
    const program = join(folder, "simavr-board");
    const options = ["-O2", "-Wall", "-Wextra", "-Werror", "-I/usr/include/simavr"];
    // Not synchronous: tests beside this one must keep sending requests, or their firmware heals its cuts.
    await promisify(execFile)("gcc", [...options, source, "-o", program, "-lsimavr", "-lutil"]);
    const board = new SimavrBoard(folder, hex);
    await board.#start();
    return board;
  }

  readonly troubles = {
    unplugged: { begin: () => this.#kill(), end: () => this.#start() },
    silent: { begin: () => this.#signal("SIGSTOP"), end: () => this.#signal("SIGCONT") },
    slow: { begin: () => this.command(`slow ${slowMs}`), end: () => this.command("slow 0") },
    wrong: { begin: () => this.command("wrong 1"), end: () => this.command("wrong 0") },
  };

  command(text: string): void {
    this.#process?.stdin.write(`${text}\n`);
  }

  /** Floating while the board is unplugged. */
  pin(name: PinName): PinLevel {
    return levelIn(this.#pinChanges.at(-1) ?? "", name);
  }

  /** For how long a pin was high for the first time, by the chip's own clock: a busy machine runs the chip more slowly. */
  highMs(name: PinName): number {
    const changes = this.#pinChanges;
    const from = changes.findIndex((line) => levelIn(line, name) === "high");
    const to = changes.findIndex((line, at) => at > from && levelIn(line, name) !== "high");
    const [fromCycle = 0, toCycle = 0] = [from, to].map((at) => Number(changes[at]?.split(" ")[1]));
    return (toCycle - fromCycle) / cyclesPerMs;
  }

  /** The length of a pin's latest complete pulse, by the chip's own clock; `NaN` if there was none. */
  lastPulseMs(name: PinName): number {
    const changes = this.#pinChanges;
    const isHigh = (at: number): boolean => levelIn(changes[at] ?? "", name) === "high";
    const to = changes.findLastIndex((_, at) => !isHigh(at) && isHigh(at - 1));
    const from = changes.findLastIndex((_, at) => at < to && isHigh(at) && !isHigh(at - 1));
    const [fromCycle = 0, toCycle = 0] = [from, to].map((at) => Number(changes[at]?.split(" ")[1]));
    return (toCycle - fromCycle) / cyclesPerMs;
  }

  /** Lines `pins <cycle> <DDRB> <PORTB> <DDRC> <PORTC> <DDRD> <PORTD>`. */
  get #pinChanges(): readonly string[] {
    return this.output.filter((line) => line.startsWith("pins "));
  }

  hold(name: PinName, isHeld: boolean): void {
    this.command(`${isHeld ? "hold" : "release"} ${name}`);
  }

  async dispose(): Promise<void> {
    await this.#kill();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #start(): Promise<void> {
    this.output.length = 0;
    const board = spawn(join(this.#folder, "simavr-board"), [this.#hexFile, this.path]);
    this.#process = board;
    board.stdin.on("error", () => {});
    const lines = createInterface(board.stdout);
    lines.on("line", (line) => this.output.push(line));
    await once(lines, "line");
  }

  async #kill(): Promise<void> {
    const board = this.#process;
    if (board === null) return;
    this.#process = null;
    const ended = once(board, "close");
    board.kill("SIGKILL");
    await ended;
    this.output.length = 0;
    rmSync(this.path, { force: true });
  }

  #signal(signal: NodeJS.Signals): void {
    this.#process?.kill(signal);
  }
}

function levelIn(pinsLine: string, name: PinName): PinLevel {
  const place = 2 + 2 * ["B", "C", "D"].indexOf(name.charAt(0));
  const bit = 1 << Number(name[1]);
  const fields = pinsLine.split(" ").slice(place);
  const [direction = 0, level = 0] = fields.map((field) => Number.parseInt(field, 16));
  if ((direction & bit) === 0) return "floating";
  return (level & bit) === 0 ? "low" : "high";
}
