/** Parses the bytes that a client sends. */

import { splitInline } from "./inline.ts";
import { Input } from "./input.ts";
import { type ErrorReply, error } from "./reply.ts";

/** A command's name and its arguments, as binary strings. Never empty. */
export type Request = readonly string[];

/** Input after which the connection must be closed. `reply` is sent first; an HTTP request gets none. */
export type Malformed = {
  readonly kind: "malformed";
  readonly reply: ErrorReply | null;
  /** Set if its only fault is a size above the limits here, which are lower than those of Redis. */
  readonly isTooLarge?: true;
};

/** The maximum size of an argument, and of a stored value. */
export const valueBytesMax = 8 * 1_024 * 1_024;

/** The maximum size of a request, in which each argument counts `argumentBytes` more than its length. */
export const requestBytesMax = 2 * valueBytesMax + 65_536;

/** About the memory of an empty argument. */
const argumentBytes = 32;

const lineBytesMax = 65_536;
const asterisk = 0x2a;
const dollar = 0x24;

/** A web page can make a browser send HTTP to a port on loopback, with commands in the body. */
const httpLine = /^(?:(?:GET|HEAD|PUT|DELETE|OPTIONS|PATCH|CONNECT|TRACE|PRI) \S+ HTTP\/\d|POST\s|Host:\s)/i;

/** The requests of one connection. Time and memory are linear in the input; sizes are checked before the bytes arrive. */
export class RequestParser {
  readonly #input = new Input();
  /** The finished arguments of the current request. */
  #arguments: string[] = [];
  /** How many more it has. 0 between requests. */
  #missing = 0;
  /** The declared length of the current argument; -1 before its header. */
  #length = -1;
  /** The current argument, while its line break is missing. */
  #argument: string | null = null;
  /** The declared size of the current request so far, as `requestBytesMax` counts it. */
  #declaredBytes = 0;
  /** Never reset. */
  #malformed: Malformed | null = null;

  /** The received bytes that `next` has not read yet. The caller bounds them: it stops reading from the socket. */
  get unreadBytes(): number {
    return this.#input.unreadBytes;
  }

  /** The size of the unfinished request: at most `requestBytesMax`, with the arguments that are declared so far. */
  get unfinishedBytes(): number {
    return this.#declaredBytes + (this.#length < 0 ? this.#input.begunBytes : 0);
  }

  /** Adds received bytes, which must not change afterwards. */
  add(bytes: Uint8Array): void {
    if (this.#malformed === null) this.#input.add(bytes);
  }

  /** Returns the next request, or `null` if it is not complete. After malformed input, always returns that. */
  next(): Request | Malformed | null {
    if (this.#malformed !== null) return this.#malformed;
    while (this.#missing === 0) {
      let count = this.#input.header(asterisk);
      if (count === 0) {
        const line = this.#input.line(lineBytesMax);
        if (line === null) return null;
        if (!line.startsWith("*")) {
          const request = this.#parseInline(line);
          if ("kind" in request || request.length > 0) return request;
          continue;
        }
        if (!line.endsWith("\n")) return this.#refuse("too big mbulk count string");
        count = numberIn(line);
      }
      if (!(count * argumentBytes <= requestBytesMax)) return this.#refuse("invalid multibulk length", count > 0);
      this.#missing = Math.max(count, 0);
      this.#declaredBytes = this.#missing * argumentBytes;
    }
    return this.#readArguments();
  }

  #readArguments(): Request | Malformed | null {
    for (; this.#missing > 0; this.#missing -= 1) {
      if (this.#length < 0) this.#readLength();
      if (this.#length < 0) return this.#malformed;
      this.#argument ??= this.#input.text(this.#length);
      if (this.#argument === null) return null;
      const hasLineBreak = this.#input.lineBreak();
      if (hasLineBreak === null) return null;
      if (!hasLineBreak) return this.#refuse("invalid CRLF in request");
      this.#arguments.push(this.#argument);
      this.#argument = null;
      this.#length = -1;
    }
    const request = this.#arguments;
    this.#arguments = [];
    this.#declaredBytes = 0;
    return request;
  }

  /** Sets `#length` if the next header is complete and valid. */
  #readLength(): Malformed | null {
    let length = this.#input.header(dollar);
    if (length === 0) {
      const line = this.#input.line(lineBytesMax);
      if (line === null) return null;
      if (!line.endsWith("\n")) return this.#refuse("too big bulk count string");
      if (!line.startsWith("$")) return this.#refuse(`expected '$', got '${line.charAt(0)}'`);
      length = numberIn(line);
    }
    const fits = length >= 0 && length <= valueBytesMax && this.#declaredBytes + length <= requestBytesMax;
    if (!fits) return this.#refuse("invalid bulk length", length >= 0);
    this.#declaredBytes += length;
    this.#length = length;
    return null;
  }

  #parseInline(line: string): Request | Malformed {
    if (line === "\r\n" || line === "\n") return [];
    if (httpLine.test(line)) return this.#refuse(null);
    if (!line.endsWith("\n")) return this.#refuse("too big inline request");
    return splitInline(line.replace(/\r?\n$/, "")) ?? this.#refuse("unbalanced quotes in request");
  }

  #refuse(problem: string | null, isTooLarge = false): Malformed {
    this.#arguments = [];
    const reply = problem === null ? null : error(`ERR Protocol error: ${problem}`);
    this.#malformed = { kind: "malformed", reply, ...(isTooLarge && { isTooLarge }) };
    return this.#malformed;
  }
}

/** The number in a header, or `NaN`. */
function numberIn(line: string): number {
  return /^.(?:0|-?[1-9]\d{0,17})\r\n$/.test(line) ? Number(line.slice(1)) : Number.NaN;
}
