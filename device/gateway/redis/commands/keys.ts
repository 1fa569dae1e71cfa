/** The commands on keys of any type. */

import { databaseCount } from "../../../machine/cache/index.ts";
import { error, isError, ok, type Reply, type Request, status } from "../resp/index.ts";
import { eachArgument, notAnInteger, optionAt, parseInteger, syntaxError, wrongArity } from "./arguments.ts";
import type { Keyspace, Steps } from "./keyspace.ts";
import { quotable } from "./unknown.ts";

const noSuchKey = error("ERR no such key");

/** `DEL key …` and `UNLINK` */
export function deleteAll(keyspace: Keyspace, request: Request): Steps {
  return count(request, (key) => keyspace.delete(key));
}

/** `EXISTS key …` */
export function exists(keyspace: Keyspace, request: Request): Steps {
  return count(request, (key) => keyspace.typeOf(key) !== undefined);
}

/** `TOUCH key …`. Unlike `EXISTS`, it counts as a use. */
export function touch(keyspace: Keyspace, request: Request): Steps {
  return count(request, (key) => keyspace.get(key) !== undefined);
}

/** `TYPE key` */
export function type(keyspace: Keyspace, [, key = ""]: Request): Reply {
  return status(keyspace.typeOf(key) ?? "none");
}

/** `MEMORY USAGE key [SAMPLES count]`. The size is exact, so the count has no effect. */
export function memory(keyspace: Keyspace, request: Request): Reply {
  const [, word = "", key, , samples] = request;
  if (optionAt(request, 1) !== "usage") {
    return error(`ERR unknown subcommand '${quotable(word)}'. This cache has MEMORY USAGE.`);
  }
  if (key === undefined) return wrongArity("memory|usage");
  if (request.length > 3 && (request.length !== 5 || optionAt(request, 3) !== "samples")) return syntaxError;
  if (samples !== undefined && parseInteger(samples) === null) return notAnInteger;
  return keyspace.bytesOf(key) ?? null;
}

/** `RENAME key newKey` */
export function rename(keyspace: Keyspace, [, key = "", newKey = ""]: Request): Reply {
  if (keyspace.typeOf(key) === undefined) return noSuchKey;
  if (newKey === key) return ok;
  keyspace.copy(key, keyspace.index, newKey);
  keyspace.delete(key);
  return ok;
}

/** `RENAMENX key newKey` */
export function renameIfAbsent(keyspace: Keyspace, request: Request): Reply {
  const [, key = "", newKey = ""] = request;
  if (keyspace.typeOf(key) !== undefined && keyspace.typeOf(newKey) !== undefined) return 0;
  const reply = rename(keyspace, request);
  return isError(reply) ? reply : 1;
}

/** `COPY key newKey [DB index] [REPLACE]` */
export function copy(keyspace: Keyspace, request: Request): Reply {
  const [, key = "", newKey = ""] = request;
  let target = keyspace;
  let mayReplace = false;
  for (let at = 3; at < request.length; at += 1) {
    const option = optionAt(request, at);
    if (option === "replace") mayReplace = true;
    else if (option === "db" && at + 1 < request.length) {
      at += 1;
      const index = parseInteger(request[at] ?? "");
      if (index === null) return notAnInteger;
      if (index < 0 || index >= databaseCount) return error("ERR DB index is out of range");
      target = keyspace.database(Number(index));
    } else return syntaxError;
  }
  if (target.index === keyspace.index && newKey === key)
    return error("ERR source and destination objects are the same");
  if (!mayReplace && target.typeOf(newKey) !== undefined) return 0;
  return Number(keyspace.copy(key, target.index, newKey));
}

/** `FLUSHDB [ASYNC | SYNC]` */
export function flushDatabase(keyspace: Keyspace, request: Request): Reply {
  if (request.length > 1 && (request.length > 2 || !/^a?sync$/.test(optionAt(request, 1)))) return syntaxError;
  keyspace.flush();
  return ok;
}

/** `FLUSHALL [ASYNC | SYNC]` */
export function flushAll(keyspace: Keyspace, request: Request): Reply {
  for (let index = 0; index < databaseCount; index += 1) {
    const reply = flushDatabase(keyspace.database(index), request);
    if (isError(reply)) return reply;
  }
  return ok;
}

function* count(request: Request, counts: (key: string) => boolean): Steps {
  let total = 0;
  yield* eachArgument(request, 1, 1, (key) => {
    if (counts(key)) total += 1;
  });
  return total;
}
