/** The commands that search keys or fields. They yield after each page, and within long names. */

import type { Fields, Page } from "../../../machine/cache/index.ts";
import { type ErrorReply, error, isError, type Request } from "../resp/index.ts";
import { notAnInteger, optionAt, parseInteger, syntaxError } from "./arguments.ts";
import { collectionAt } from "./collections.ts";
import { Glob } from "./glob.ts";
import type { Command, Keyspace, Steps } from "./keyspace.ts";

const invalidCursor = error("ERR invalid cursor");

/** `RANDOMKEY` begins at a cursor below this. */
const randomCursors = 1_024;

type Search = {
  glob: Glob | null;
  /** The search ends with the page on which it has seen this many names, whether they match or not. */
  count: number;
  type?: string;
  omitsValues?: true;
};

/** `KEYS pattern` */
export function* keys(keyspace: Keyspace, [, pattern = ""]: Request): Steps {
  const glob = Glob.compile(pattern);
  if (isError(glob)) return glob;
  return (yield* find(keyspace, 0, { glob, count: Number.POSITIVE_INFINITY })).names;
}

/** `SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]` */
export function* scan(keyspace: Keyspace, request: Request): Steps {
  const cursor = parseCursor(request[1] ?? "");
  if (cursor === null) return invalidCursor;
  const search = parseSearch(request, 2, "type");
  if (isError(search)) return search;
  const { type } = search;
  const page = yield* find(keyspace, cursor, search, (key) => type === undefined || keyspace.typeOf(key) === type);
  return [String(page.next), page.names];
}

/** `HSCAN key cursor [MATCH pattern] [COUNT count] [NOVALUES]`, and `SSCAN` and `ZSCAN` without the last option. */
export function scanFields(type: Fields["type"]): Command["run"] {
  return function* (keyspace, request): Steps {
    const cursor = parseCursor(request[2] ?? "");
    if (cursor === null) return invalidCursor;
    const fields = collectionAt(keyspace, request[1] ?? "", type);
    if (isError(fields)) return fields;
    if (fields.size === 0) return ["0", []];
    const search = parseSearch(request, 3, type === "hash" ? "novalues" : null);
    if (isError(search)) return search;
    const items: string[] = [];
    const page = yield* find(fields, cursor, search, (name) => {
      const text = fields.get(name) ?? "";
      items.push(name);
      if (type === "zset") items.push(text.replace("Infinity", "inf"));
      else if (type === "hash" && !search.omitsValues) items.push(text);
      return false;
    });
    return [String(page.next), items];
  };
}

/** `RANDOMKEY`: a key of the first page that has any, from a random cursor on. */
export function* randomKey(keyspace: Keyspace): Steps {
  const search = { glob: null, count: 1 };
  let { names } = yield* find(keyspace, keyspace.randomBelow(randomCursors), search);
  if (names.length === 0) ({ names } = yield* find(keyspace, 0, search));
  return names.length === 0 ? null : (names[keyspace.randomBelow(names.length)] ?? null);
}

/** Collects the names that match and that `keeps` accepts. */
function* find(
  source: Pick<Keyspace, "scan">,
  cursor: number,
  { glob, count }: Search,
  keeps: (name: string) => boolean = () => true,
): Steps<Page> {
  const names: string[] = [];
  let seen = 0;
  for (let page = source.scan(cursor); ; page = source.scan(page.next)) {
    for (const name of glob === null ? page.names : yield* glob.filter(page.names)) if (keeps(name)) names.push(name);
    seen += page.names.length;
    if (page.next === 0 || seen >= count) return { names, next: page.next };
    yield;
  }
}

/** Accepts what C's `strtoul` does. A cursor that no reply can have contained becomes one after the last page. */
function parseCursor(text: string): number | null {
  if (!/^(?:[+-]?\d{1,20})?$/.test(text)) return null;
  const magnitude = BigInt(text.replace(/^[+-]/, ""));
  if (BigInt.asUintN(64, magnitude) !== magnitude) return null;
  return Math.min(Number(BigInt.asUintN(64, text.startsWith("-") ? -magnitude : magnitude)), 0x7fff_ffff);
}

/** `ownOption` is the option that only this command has. */
function parseSearch(request: Request, first: number, ownOption: "type" | "novalues" | null): Search | ErrorReply {
  const search: Search = { glob: null, count: 10 };
  let pattern: string | null = null;
  for (let at = first; at < request.length; at += 1) {
    const option = optionAt(request, at);
    if (option === "novalues" && option === ownOption) {
      search.omitsValues = true;
      continue;
    }
    at += 1;
    const argument = request[at];
    if (argument === undefined) return syntaxError;
    if (option === "match") pattern = argument;
    else if (option === ownOption) search.type = optionAt(request, at);
    else if (option === "count") {
      const count = parseInteger(argument);
      if (count === null) return notAnInteger;
      if (count < 1) return syntaxError;
      search.count = Number(count);
    } else return syntaxError;
  }
  const glob = pattern === null ? null : Glob.compile(pattern);
  return isError(glob) ? glob : { ...search, glob };
}
