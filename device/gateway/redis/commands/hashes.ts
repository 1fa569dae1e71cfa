/** The commands on hashes. */

import type { Hash } from "../../../machine/cache/index.ts";
import { type ErrorReply, isError, map, ok, type Reply, type Request } from "../resp/index.ts";
import { eachArgument, optionAt, wrongArity, wrongType } from "./arguments.ts";
import { collectionAt } from "./collections.ts";
import type { Keyspace, Steps } from "./keyspace.ts";

/** A field's value, or `null` if the field or its key is absent. */
export function fieldAt(keyspace: Keyspace, key: string, field: string): string | null | ErrorReply {
  const hash = collectionAt(keyspace, key, "hash");
  return isError(hash) ? hash : (hash.get(field) ?? null);
}

/** Calls `visit` for every field, in short steps. */
function* eachField(hash: Hash, visit: (field: string, value: string) => void): Steps<void> {
  for (let page = hash.scan(0); ; page = hash.scan(page.next)) {
    for (const field of page.names) visit(field, hash.get(field) ?? "");
    if (page.next === 0) return;
    yield;
  }
}

/** `HSET key field value …` and `HMSET`, which differ in their replies. */
export function* set(keyspace: Keyspace, request: Request): Steps {
  const [, key = ""] = request;
  const name = optionAt(request, 0);
  if (request.length % 2 === 1) return wrongArity(name);
  const sizeBefore = size(keyspace, request);
  if (isError(sizeBefore)) return sizeBefore;
  yield* eachArgument(request, 2, 2, (field, value) => keyspace.setField(key, field, value));
  return name === "hmset" ? ok : Number(size(keyspace, request)) - sizeBefore;
}

/** `HSETNX key field value` */
export function setIfAbsent(keyspace: Keyspace, [, key = "", field = "", value = ""]: Request): Reply {
  const old = fieldAt(keyspace, key, field);
  if (old === null) keyspace.setField(key, field, value);
  return isError(old) ? old : Number(old === null);
}

/** `HDEL key field …` */
export function* deleteFields(keyspace: Keyspace, request: Request): Steps {
  const [, key = ""] = request;
  if ((keyspace.typeOf(key) ?? "hash") !== "hash") return wrongType;
  let count = 0;
  yield* eachArgument(request, 2, 1, (field) => {
    if (fieldAt(keyspace, key, field) === null) return;
    keyspace.deleteField(key, field);
    count += 1;
  });
  return count;
}

/** `HGET key field` */
export function get(keyspace: Keyspace, [, key = "", field = ""]: Request): Reply {
  return fieldAt(keyspace, key, field);
}

/** `HMGET key field …` */
export function* getSome(keyspace: Keyspace, request: Request): Steps {
  const hash = collectionAt(keyspace, request[1] ?? "", "hash");
  if (isError(hash)) return hash;
  const items: Reply[] = [];
  yield* eachArgument(request, 2, 1, (field) => items.push(hash.get(field) ?? null));
  return items;
}

/** `HGETALL key` */
export function* getAll(keyspace: Keyspace, request: Request): Steps {
  const items = yield* list(keyspace, request, (field, value) => [field, value]);
  return isError(items) ? items : map(items);
}

/** `HKEYS key` */
export function fields(keyspace: Keyspace, request: Request): Steps {
  return list(keyspace, request, (field) => [field]);
}

/** `HVALS key` */
export function values(keyspace: Keyspace, request: Request): Steps {
  return list(keyspace, request, (_, value) => [value]);
}

/** `HEXISTS key field` */
export function exists(keyspace: Keyspace, [, key = "", field = ""]: Request): Reply {
  const value = fieldAt(keyspace, key, field);
  return isError(value) ? value : Number(value !== null);
}

/** `HLEN key` */
export function size(keyspace: Keyspace, [, key = ""]: Request): number | ErrorReply {
  const hash = collectionAt(keyspace, key, "hash");
  return isError(hash) ? hash : hash.size;
}

/** `HSTRLEN key field` */
export function length(keyspace: Keyspace, [, key = "", field = ""]: Request): Reply {
  const value = fieldAt(keyspace, key, field) ?? "";
  return isError(value) ? value : value.length;
}

function* list(
  keyspace: Keyspace,
  [, key = ""]: Request,
  itemsOf: (field: string, value: string) => readonly string[],
): Steps<readonly string[] | ErrorReply> {
  const hash = collectionAt(keyspace, key, "hash");
  if (isError(hash)) return hash;
  const items: string[] = [];
  yield* eachField(hash, (field, value) => items.push(...itemsOf(field, value)));
  return items;
}
