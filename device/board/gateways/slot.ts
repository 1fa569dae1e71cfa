/** One short JSON value in shared memory. JSON's text would be slow for binary strings, since it escapes their bytes. */

import { isList, type Json } from "../../json.ts";

/** The size of a slot. It holds about 1,000 characters. */
export const slotBytes = 2_048;

/** Each value begins with a word of 16 bits: its tag in the lowest three, and its length or its place in `constants` above. */
const tags = { constant: 0, number: 1, string: 2, list: 3, object: 4 } as const;
const constants = [null, false, true];

/** Up to this length, a loop copies a string faster than a call into Node does. */
const loopLengthMax = 12;

/** One thread's view of a slot. The threads must take turns. */
export class Slot {
  readonly #bytes: Buffer;
  readonly #words: Uint16Array;
  /** The next word. Reset by `write` and `read`. */
  #at = 0;

  constructor(memory: SharedArrayBuffer, offset: number) {
    this.#bytes = Buffer.from(memory, offset, slotBytes);
    this.#words = new Uint16Array(memory, offset, slotBytes / 2);
  }

  /** Returns whether the value fits. If not, the slot must not be read. */
  write(value: Json): boolean {
    this.#at = 0;
    return this.#put(value);
  }

  /** Returns a copy of the value that was last written. */
  read(): Json {
    this.#at = 0;
    return this.#take();
  }

  #put(value: Json): boolean {
    if (typeof value === "string") return this.#putText(tags.string, value);
    if (typeof value === "number") return this.#putText(tags.number, String(value));
    if (typeof value === "boolean" || value === null) return this.#begin(tags.constant, constants.indexOf(value));
    if (isList(value)) return this.#begin(tags.list, value.length) && value.every((item) => this.#put(item));
    const names = Object.keys(value);
    // An assignment cannot create a field of this name.
    if (names.includes("__proto__") || !this.#begin(tags.object, names.length)) return false;
    return names.every((name) => this.#put(name) && this.#put(value[name] ?? null));
  }

  #putText(tag: number, text: string): boolean {
    if (!this.#begin(tag, text.length)) return false;
    if (text.length > loopLengthMax) this.#bytes.write(text, 2 * this.#at, "utf16le");
    else for (let at = 0; at < text.length; at += 1) this.#words[this.#at + at] = text.charCodeAt(at);
    this.#at += text.length;
    return true;
  }

  /** Writes a value's first word, if `length` further ones fit. */
  #begin(tag: number, length: number): boolean {
    if (this.#at + length >= this.#words.length) return false;
    this.#words[this.#at++] = (length << 3) | tag;
    return true;
  }

  #take(): Json {
    const word = this.#words[this.#at++] ?? 0;
    const length = word >> 3;
    switch (word & 7) {
      case tags.string:
        return this.#takeText(length);
      case tags.number:
        return Number(this.#takeText(length));
      case tags.list: {
        const list: Json[] = [];
        while (list.length < length) list.push(this.#take());
        return list;
      }
      case tags.object: {
        const object: Record<string, Json> = {};
        for (let count = 0; count < length; count += 1) object[String(this.#take())] = this.#take();
        return object;
      }
      default:
        return constants[length] ?? null;
    }
  }

  #takeText(length: number): string {
    const start = this.#at;
    this.#at += length;
    if (length > loopLengthMax) return this.#bytes.toString("utf16le", 2 * start, 2 * this.#at);
    let text = "";
    for (let at = start; at < this.#at; at += 1) text += String.fromCharCode(this.#words[at] ?? 0);
    return text;
  }
}
