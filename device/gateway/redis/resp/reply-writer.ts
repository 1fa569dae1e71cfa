/** Encodes replies, in pieces of a limited size. */

import { joinBytes } from "../../../bytes.ts";
import type { Reply, RespVersion } from "./reply.ts";

const pieceBytesMax = 65_536;

/** Shared by all writers: `take` returns a copy. The last header of a piece may exceed the piece's limit. */
const scratch = new Uint8Array(pieceBytesMax + 32);

/** What `waitingBytes` counts for each reply and each item, beside its text. */
const itemBytes = 8;

/** The first bytes of the types that RESP2 writes as bulk strings or arrays. */
const markers = { double: ",", bigNumber: "(", set: "~", push: ">" } as const;

/** The replies of one connection that are not yet sent. Large values are not copied until they are taken. */
export class ReplyWriter {
  /** Replies before `#next` are begun. Both lists are reset when all are begun. */
  #replies: Reply[] = [];
  #versions: RespVersion[] = [];
  #next = 0;
  /** The version of the reply that is being written. */
  #version: RespVersion = 2;
  /** Its unfinished arrays, the innermost last. */
  readonly #open: { readonly items: readonly Reply[]; next: number }[] = [];
  /** Its unfinished text, which a line break must follow. */
  #text: string | null = null;
  #textAt = 0;
  #waitingBytes = 0;
  #listedItems = 0;

  /** An estimate of the bytes that are not yet taken. Zero exactly if there are none. */
  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** The items of all arrays that are not completely taken. */
  get listedItems(): number {
    return this.#listedItems;
  }

  /** Adds a reply after all earlier ones. */
  add(reply: Reply, version: RespVersion): void {
    this.#replies.push(reply);
    this.#versions.push(version);
    this.#count(reply);
  }

  /** Returns the next bytes: about `bytesMax` or fewer, and never much more than 64 KiB. */
  take(bytesMax = pieceBytesMax): Uint8Array {
    const end = Math.min(bytesMax, pieceBytesMax);
    let at = 0;
    while (at < end && this.#waitingBytes > 0) {
      at = this.#text === null ? this.#begin(this.#nextItem(), at) : this.#writeText(this.#text, at, end);
    }
    return scratch.slice(0, at);
  }

  #count(reply: Reply): void {
    this.#waitingBytes += itemBytes;
    if (typeof reply === "number" || reply === null) return;
    if (typeof reply === "string") this.#waitingBytes += reply.length;
    else if ("text" in reply) this.#waitingBytes += reply.text.length;
    else if (!("kind" in reply) || "items" in reply) {
      const items = "items" in reply ? reply.items : reply;
      this.#listedItems += items.length;
      for (const item of items) this.#count(item);
    }
  }

  #nextItem(): Reply {
    const array = this.#open.at(-1);
    if (array !== undefined) {
      array.next += 1;
      if (array.next === array.items.length) {
        this.#open.pop();
        this.#listedItems -= array.next;
      }
      return array.items[array.next - 1] ?? null;
    }
    const reply = this.#replies[this.#next] ?? null;
    this.#version = this.#versions[this.#next] ?? 2;
    this.#next += 1;
    if (2 * this.#next >= this.#replies.length) {
      this.#replies = this.#replies.slice(this.#next);
      this.#versions = this.#versions.slice(this.#next);
      this.#next = 0;
    }
    return reply;
  }

  #begin(reply: Reply, at: number): number {
    const isResp3 = this.#version === 3;
    if (typeof reply === "string") return this.#beginText(`$${reply.length}\r\n`, reply, at);
    if (typeof reply === "number") return this.#line(`:${reply}\r\n`, at);
    if (reply === null) return this.#line(isResp3 ? "_\r\n" : "$-1\r\n", at);
    if (!("kind" in reply)) return this.#beginItems(`*${reply.length}\r\n`, reply, at);
    switch (reply.kind) {
      case "status":
        return this.#beginText("+", reply.text, at);
      case "error":
        return this.#beginText("-", reply.text, at);
      case "integer":
        return this.#beginText(":", reply.text, at);
      case "double":
      case "bigNumber": {
        const { kind, text } = reply;
        return this.#beginText(isResp3 ? markers[kind] : `$${text.length}\r\n`, text, at);
      }
      case "boolean":
        return this.#line(isResp3 ? `#${reply.value ? "t" : "f"}\r\n` : `:${Number(reply.value)}\r\n`, at);
      case "verbatim": {
        const { text } = reply;
        return this.#beginText(isResp3 ? `=${text.length + 4}\r\ntxt:` : `$${text.length}\r\n`, text, at);
      }
      case "map": {
        const { items } = reply;
        return this.#beginItems(isResp3 ? `%${items.length / 2}\r\n` : `*${items.length}\r\n`, items, at);
      }
      case "set":
      case "push":
        return this.#beginItems(`${isResp3 ? markers[reply.kind] : "*"}${reply.items.length}\r\n`, reply.items, at);
      case "nullArray":
        return this.#line(isResp3 ? "_\r\n" : "*-1\r\n", at);
    }
  }

  #beginItems(header: string, items: readonly Reply[], at: number): number {
    if (items.length > 0) this.#open.push({ items, next: 0 });
    return this.#line(header, at);
  }

  #beginText(header: string, text: string, at: number): number {
    this.#text = text;
    this.#textAt = 0;
    return copy(header, 0, header.length, at);
  }

  #writeText(text: string, at: number, end: number): number {
    const count = Math.min(text.length - this.#textAt, end - at);
    copy(text, this.#textAt, count, at);
    this.#textAt += count;
    this.#waitingBytes -= count;
    if (this.#textAt < text.length) return at + count;
    this.#text = null;
    return this.#line("\r\n", at + count);
  }

  /** Writes the last bytes of an item, or the header of an array. */
  #line(line: string, at: number): number {
    this.#waitingBytes -= itemBytes;
    return copy(line, 0, line.length, at);
  }
}

/** Encodes a reply in one piece. For replies that are known to be small. */
export function encodeReply(reply: Reply, version: RespVersion): Uint8Array {
  const writer = new ReplyWriter();
  writer.add(reply, version);
  const first = writer.take();
  if (writer.waitingBytes === 0) return first;
  const pieces = [first];
  while (writer.waitingBytes > 0) pieces.push(writer.take());
  return joinBytes(pieces);
}

function copy(text: string, start: number, count: number, at: number): number {
  for (let i = 0; i < count; i += 1) scratch[at + i] = text.charCodeAt(start + i);
  return at + count;
}
