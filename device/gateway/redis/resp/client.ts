/** The clients' side of the protocol, for the clients of experiments and tests. */

import { bytesOf } from "./binary.ts";
import { Input } from "./input.ts";
import { error, integer, map, members, nullArray, push, type Reply, status, verbatim } from "./reply.ts";

/** Encodes a command's name and arguments, which are binary strings. */
export function encodeRequest(request: readonly string[]): Uint8Array {
  let text = `*${request.length}\r\n`;
  for (const argument of request) text += `$${argument.length}\r\n${argument}\r\n`;
  return bytesOf(text);
}

/** The replies that one connection receives, in either version of the protocol. */
export class ReplyParser {
  readonly #input = new Input();
  /** The unfinished arrays, maps and messages, the innermost last. */
  readonly #open: { readonly type: string; readonly count: number; readonly items: Reply[] }[] = [];
  /** The header of a string whose bytes are incomplete. */
  #header: string | null = null;

  /** Adds received bytes, which must not change afterwards, and returns the finished replies. Throws unless they are RESP. */
  add(bytes: Uint8Array): readonly Reply[] {
    this.#input.add(bytes);
    const replies: Reply[] = [];
    for (let item = this.#nextItem(); item !== undefined; item = this.#nextItem()) {
      let parent = this.#open.at(-1);
      while (parent !== undefined && parent.items.push(item) === parent.count) {
        item = aggregate(parent.type, parent.items);
        this.#open.pop();
        parent = this.#open.at(-1);
      }
      if (parent === undefined) replies.push(item);
    }
    return replies;
  }

  /** Returns the next value that contains no others, and opens the arrays before it. */
  #nextItem(): Reply | undefined {
    for (;;) {
      const line = this.#header ?? this.#input.line(Number.POSITIVE_INFINITY);
      if (line === null) return undefined;
      const type = line.charAt(0);
      const rest = line.slice(1, -2);
      if (type === "+") return status(rest);
      if (type === "-") return error(rest);
      if (type === "," || type === "(") return { kind: type === "," ? "double" : "bigNumber", text: rest };
      if (type === "#") return { kind: "boolean", value: rest === "t" };
      if (line === "_\r\n" || line === "$-1\r\n") return null;
      if (line === "*-1\r\n") return nullArray;
      if (!/^(?::-?|[$=*%~>])\d+\r\n$/.test(line)) {
        throw new Error(`The server sent ${JSON.stringify(line.slice(0, 40))}, which is not a reply in RESP.`);
      }
      if (type === ":") return integer(BigInt(rest));
      if (type === "$" || type === "=") {
        const text = this.#input.text(Number(rest) + 2)?.slice(0, -2);
        this.#header = text === undefined ? line : null;
        return type === "=" && text !== undefined ? verbatim(text.slice(4)) : text;
      }
      if (rest === "0") return aggregate(type, []);
      this.#open.push({ type, count: (type === "%" ? 2 : 1) * Number(rest), items: [] });
    }
  }
}

function aggregate(type: string, items: readonly Reply[]): Reply {
  if (type === "%") return map(items);
  if (type === "~") return members(items);
  return type === ">" ? push(items) : items;
}
