/** Replies as values, independent of the protocol's version. */

/** RESP2, or RESP3 after `HELLO 3`. */
export type RespVersion = 2 | 3;

/** A reply, as plain JSON data. A string is a bulk string, and a number is an integer. */
export type Reply =
  | string
  | number
  | null
  | readonly Reply[]
  | ErrorReply
  | { readonly kind: "status" | "verbatim" | "integer" | "double" | "bigNumber"; readonly text: string }
  | { readonly kind: "map" | "set" | "push"; readonly items: readonly Reply[] }
  | { readonly kind: "boolean"; readonly value: boolean }
  | { readonly kind: "nullArray" };

/** An error. Clients identify it by the first word of its text, such as `ERR`. */
export type ErrorReply = { readonly kind: "error"; readonly text: string };

/** The reply `+OK`. */
export const ok: Reply = status("OK");

/** The null that RESP2 writes as an array: the reply to `EXEC` after a failed `WATCH`. */
export const nullArray: Reply = { kind: "nullArray" };

/** A simple string. `text` must have no line break. */
export function status(text: string): Reply {
  return { kind: "status", text };
}

/** An error. Line breaks become spaces, so that a quoted argument cannot forge a further reply. */
export function error(text: string): ErrorReply {
  return { kind: "error", text: text.replace(/[\r\n]/g, " ") };
}

/** An integer of 64 bits. */
export function integer(value: number | bigint): Reply {
  return Number.isSafeInteger(Number(value)) ? Number(value) : { kind: "integer", text: String(value) };
}

/** A floating-point number, with the fewest digits that identify it. A bulk string in RESP2. */
export function double(value: number): Reply {
  return { kind: "double", text: String(value).replace("Infinity", "inf").replace("NaN", "nan") };
}

/** The members of a set. An array in RESP2. */
export function members(items: readonly Reply[]): Reply {
  return { kind: "set", items };
}

/** A map, from a list in which each name is followed by its value. An array in RESP2. */
export function map(items: readonly Reply[]): Reply {
  return { kind: "map", items };
}

/** A message for a subscriber. An array in RESP2. */
export function push(items: readonly Reply[]): Reply {
  return { kind: "push", items };
}

/** Text for people, such as the reply to `INFO`. A bulk string in RESP2. */
export function verbatim(text: string): Reply {
  return { kind: "verbatim", text };
}

/** Whether a reply, or the result of parsing an argument, is an error. */
export function isError(value: unknown): value is ErrorReply {
  return typeof value === "object" && value !== null && "kind" in value && value.kind === "error";
}

/** About the size of a reply, in memory and encoded. */
export function lengthOf(reply: Reply): number {
  if (typeof reply === "string") return 16 + reply.length;
  if (typeof reply !== "object" || reply === null) return 16;
  if ("text" in reply) return lengthOf(reply.text);
  if ("kind" in reply) return "items" in reply ? lengthOf(reply.items) : 16;
  return reply.reduce((sum: number, item) => sum + lengthOf(item), 16);
}
