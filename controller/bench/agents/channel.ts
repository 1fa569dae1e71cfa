/**
 * Carries lines between the controller and an agent, over payloads that are lost while a cable is cut. TCP's pauses between
 * retries grow with the length of a cut; this channel retries at a fixed rate, and so resumes within half a second after the
 * heal.
 *
 * Lines are delivered exactly once and in order, by go-back-N. The sender packs them into numbered segments, and keeps up to 32
 * in flight until they are acknowledged. The receiver accepts only the next number, and every segment in the other direction
 * reports how many it has accepted. After every four ticks (400 ms) without progress, the sender repeats all unacknowledged
 * segments.
 *
 * For example, the controller sends segments 0, 1 and 2, and segment 1 is lost. The agent delivers the lines of 0, drops 2, and
 * reports `received: 1` at its next tick. The controller discards 0, and sends 1 and 2 again four ticks later.
 */

/** A part of the lines. Without `text`, it is only an acknowledgement and a sign of life. */
export type Segment = {
  readonly number: number;
  readonly text: string;
  /** How many segments have arrived from the other side. */
  readonly received: number;
};

/** How often the owner of a channel must call `tick`. */
export const tickMs = 100;

const segmentLengthMax = 32 * 1024;
const unacknowledgedMax = 32;
const ticksUntilRetry = 4;

/** One end of a channel. */
export class Channel {
  readonly #send: (segment: Segment) => void;
  readonly #onLine: (line: string) => void;
  /** Text that is in no segment yet, in pieces that each fit into one. */
  readonly #waiting: string[] = [];
  /** The segments from the number `#acknowledged` on. */
  readonly #unacknowledged: string[] = [];
  #acknowledged = 0;
  #ticksWithoutProgress = 0;
  #received = 0;
  /** The value of `#received` in the last segment that was sent. */
  #reported = 0;
  /** The beginning of a line whose end has not arrived. */
  #rest = "";

  constructor(send: (segment: Segment) => void, onLine: (line: string) => void) {
    this.#send = send;
    this.#onLine = onLine;
  }

  /** Whether the other side has received all lines. */
  get isDrained(): boolean {
    return this.#waiting.length === 0 && this.#unacknowledged.length === 0;
  }

  /** Queues a line. The lines of one turn of the event loop share a segment. */
  write(line: string): void {
    if (this.#waiting.length === 0) setImmediate(() => this.#flush());
    const text = `${line}\n`;
    if ((this.#waiting.at(-1)?.length ?? segmentLengthMax) + text.length <= segmentLengthMax) {
      this.#waiting.push(`${this.#waiting.pop()}${text}`);
      return;
    }
    for (let at = 0; at < text.length; at += segmentLengthMax)
      this.#waiting.push(text.slice(at, at + segmentLengthMax));
  }

  receive({ number, text, received }: Segment): void {
    if (received > this.#acknowledged) {
      this.#unacknowledged.splice(0, received - this.#acknowledged);
      this.#acknowledged = received;
      this.#ticksWithoutProgress = 0;
      this.#flush();
    }
    if (text === "" || number !== this.#received) return;
    this.#received += 1;
    const [first = "", ...others] = text.split("\n");
    const lines = [this.#rest + first, ...others];
    this.#rest = lines.pop() ?? "";
    for (const line of lines) this.#onLine(line);
    if (this.#received - this.#reported >= unacknowledgedMax / 4) this.#transmit(0, "");
  }

  /** Sends a sign of life, and repeats the segments that were not acknowledged in time. */
  tick(): void {
    this.#transmit(0, "");
    if (this.#unacknowledged.length === 0) return;
    this.#ticksWithoutProgress += 1;
    if (this.#ticksWithoutProgress % ticksUntilRetry !== 0) return;
    for (const [at, text] of this.#unacknowledged.entries()) this.#transmit(this.#acknowledged + at, text);
  }

  #flush(): void {
    for (const text of this.#waiting.splice(0, unacknowledgedMax - this.#unacknowledged.length)) {
      this.#unacknowledged.push(text);
      this.#transmit(this.#acknowledged + this.#unacknowledged.length - 1, text);
    }
  }

  #transmit(number: number, text: string): void {
    this.#reported = this.#received;
    this.#send({ number, text, received: this.#received });
  }
}
