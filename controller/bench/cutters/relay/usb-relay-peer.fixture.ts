/**
 * A simulated LCUS relay board, connected to the driver by two pseudo-terminals and socat.
 *
 * Its sources are other drivers, on GitHub:
 * - `lines` and `frame`: Pebble94464/lcus-usb-relay-module-controller, DeviceA.py (commit 1897f73) and DeviceB.py (12017eb).
 * - `bytes` and the commands: chrisuthe/Multi-SendSpin-Player-Container, pull request 169.
 *
 * The stale first answer and the reaction to an unknown frame are worst cases, which these sources do not describe.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CircuitState } from "../cutter.ts";
import { connectSerial, type SerialConnection } from "./serial-port.ts";

const relays = [1, 2, 3, 4];
const statusQuery = 0xff;
const frameStart = 0xa0;
const frameQuery = 5;
const startMsMax = 5_000;

/** How a board reports its state; `null`: not at all. */
export type Answers = "lines" | "bytes" | "frame" | null;

/**
 * The simulated board, which can also be silent, slow or wrong. Its first answer after a command shows the state before that
 * command.
 */
export class UsbRelayPeer {
  /** The serial port that the driver opens. */
  readonly path: string;
  /** The received commands in hexadecimal, such as `a00101a2`. */
  readonly frames: string[] = [];
  isSilent = false;
  isWrong = false;
  delayMs = 0;
  readonly #folder: string;
  readonly #answers: Answers;
  readonly #on = new Set<number>();
  /** The relays that were on before the last command, until an answer has shown them. */
  #stale: ReadonlySet<number> | null = null;
  #socat: ChildProcess | null = null;
  #connection: SerialConnection | null = null;
  #received: number[] = [];

  private constructor(answers: Answers) {
    this.#folder = mkdtempSync(join(tmpdir(), "adrift-usb-relay-"));
    this.path = join(this.#folder, "driver");
    this.#answers = answers;
  }

  static async plugIn(answers: Answers): Promise<UsbRelayPeer> {
    const peer = new UsbRelayPeer(answers);
    await peer.plugIn();
    return peer;
  }

  look(channel: number): CircuitState {
    return this.#on.has(channel) ? "both" : "whole";
  }

  set(channel: number, state: "whole" | "both"): void {
    if (state === "both") this.#on.add(channel);
    else this.#on.delete(channel);
  }

  async plugIn(): Promise<void> {
    const end = join(this.#folder, "board");
    this.#socat = spawn("socat", [`pty,raw,echo=0,link=${end}`, `pty,raw,echo=0,link=${this.path}`]);
    const deadline = performance.now() + startMsMax;
    while (!existsSync(end) || !existsSync(this.path)) {
      if (performance.now() > deadline) throw new Error("socat did not create the pseudo-terminals.");
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    this.#received = [];
    this.#connection = await connectSerial(end, 9_600);
    this.#connection.onBytes((bytes) => {
      this.#received.push(...bytes);
      this.#serve();
    });
  }

  /** Without power no relay is energised. */
  async unplug(): Promise<void> {
    const socat = this.#socat;
    this.#on.clear();
    this.#stale = null;
    if (socat === null) return;
    this.#socat = null;
    await this.#connection?.close();
    const ended = once(socat, "close");
    socat.kill("SIGKILL");
    await ended;
    for (const name of ["driver", "board"]) rmSync(join(this.#folder, name), { force: true });
  }

  async dispose(): Promise<void> {
    await this.unplug();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #serve(): void {
    for (;;) {
      const [first, channel = 0, state = 0, sum] = this.#received;
      if (first === undefined) return;
      if (first === statusQuery) {
        this.#received.shift();
        if (this.#answers !== "frame") this.#answer(0);
      } else if (first !== frameStart) {
        this.#received.shift();
      } else if (sum === undefined) {
        return;
      } else {
        this.frames.push(Buffer.from(this.#received.splice(0, 4)).toString("hex"));
        const isRight = ((first + channel + state) & 0xff) === sum;
        if (isRight && !this.isSilent) this.#execute(channel, state);
      }
    }
  }

  /** A board that does not know the query switches its relay on. */
  #execute(channel: number, operation: number): void {
    if (operation === frameQuery && this.#answers === "frame") {
      this.#answer(channel);
    } else {
      this.#stale = new Set(this.#on);
      this.set(channel, operation === 0 ? "whole" : "both");
    }
  }

  #answer(channel: number): void {
    if (this.#answers === null || this.isSilent) return;
    const on = this.isWrong ? this.#on : (this.#stale ?? this.#on);
    this.#stale = null;
    const stateOf = (relay: number): number => (on.has(relay) !== this.isWrong ? 1 : 0);
    const answer = {
      lines: Buffer.from(relays.map((relay) => `CH${relay}: ${stateOf(relay) === 1 ? "ON " : "OFF"}\r\n`).join("")),
      bytes: Buffer.from(relays.map(stateOf)),
      frame: Buffer.of(frameStart, channel, stateOf(channel), frameStart + channel + stateOf(channel)),
    }[this.#answers];
    const connection = this.#connection;
    // The driver may have closed the port before the answer is ready.
    setTimeout(() => void connection?.write(answer).catch(() => {}), this.delayMs);
  }
}
