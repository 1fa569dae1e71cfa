/** The library `redis`, and Redis's version of `pcall`. */

import { createHash } from "node:crypto";
import { redisVersion } from "../../gateway/redis/connections/server.ts";
import { type ErrorReply, error, isError, type Reply, type RespVersion } from "../../gateway/redis/resp/reply.ts";
import { pushError, pushReply } from "./conversions.ts";
import { formatNumber } from "./numbers.ts";
import { bytesAt, type Library, pop, push, pushField, pushTable, type State, textAt, typeAt } from "./stack.ts";
import { c, LimitExceeded } from "./wasm.ts";

/** Executes a command, and blocks until its reply has arrived. */
export type Call = (request: readonly string[], version: RespVersion) => Reply;

const requestBytesMax = 16 * 2 ** 20;

/** @param script Returns the state of the running script. */
export function redisLibrary(call: Call, script: () => { version: RespVersion }): Library {
  function execute(L: State, raises: boolean): number {
    const { version } = script();
    const request = readRequest(L);
    const reply = isError(request) ? request : call(request, version);
    c.lua_settop(L, 0);
    pushReply(L, reply, version);
    return raises && isError(reply) ? c.lua_error(L) : 1;
  }

  return {
    call: (L) => execute(L, true),
    pcall: (L) => execute(L, false),
    error_reply: (L) => withText(L, (text) => pushError(L, text.replace(/^-|\r?\n$/g, ""))),
    status_reply: (L) => withText(L, (text) => pushTable(L, { ok: text })),
    sha1hex: (L) => {
      if (c.lua_gettop(L) !== 1) return fail(L, "wrong number of arguments");
      return push(L, createHash("sha1").update(bytesAt(L, 1)).digest("hex"));
    },
    setresp: (L) => {
      if (c.lua_gettop(L) !== 1) return fail(L, "redis.setresp() requires one argument.");
      const version = Math.trunc(c.lua_tonumber(L, 1));
      if (version !== 2 && version !== 3) return fail(L, "RESP version must be 2 or 3.");
      script().version = version;
      return 0;
    },
    log: (L) => {
      if (c.lua_gettop(L) < 2) return fail(L, "redis.log() requires two arguments or more.");
      if (c.lua_isnumber(L, 1) === 0) return fail(L, "First argument must be a number (log level).");
      return isFrom0To3(L) ? 0 : fail(L, "Invalid debug level.");
    },
    // All effects of a script are replicated, whatever it asks for.
    replicate_commands: (L) => push(L, true),
    set_repl: (L) => {
      if (c.lua_gettop(L) !== 1) return fail(L, "redis.set_repl() requires two arguments.");
      if (isFrom0To3(L)) return 0;
      return fail(L, "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
    },
    ...{ LOG_DEBUG: 0, LOG_VERBOSE: 1, LOG_NOTICE: 2, LOG_WARNING: 3 },
    ...{ REPL_NONE: 0, REPL_AOF: 1, REPL_SLAVE: 2, REPL_REPLICA: 2, REPL_ALL: 3 },
    REDIS_VERSION: redisVersion,
    REDIS_VERSION_NUM: redisVersion.split(".").reduce((sum, part) => 256 * sum + Number(part), 0),
  };
}

/** The global `pcall`. For an error such as those of `redis.call`, it returns the text instead of the table. */
export function protectedCall(L: State): number {
  c.luaL_checkany(L, 1);
  const allResults = -1;
  const isOk = c.lua_pcall(L, c.lua_gettop(L) - 1, allResults, 0) === 0;
  if (!isOk && typeAt(L, 1) === "table") {
    if (pushField(L, 1, "err") === "string") c.lua_replace(L, 1);
    else pop(L);
  }
  c.lua_checkstack(L, 1);
  push(L, isOk);
  c.lua_insert(L, 1);
  return c.lua_gettop(L);
}

function readRequest(L: State): readonly string[] | ErrorReply {
  const count = c.lua_gettop(L);
  if (count === 0) return error("ERR Please specify at least one argument for this redis lib call");
  const request: string[] = [];
  let bytes = 0;
  for (let index = 1; index <= count; index += 1) {
    if (c.lua_isstring(L, index) === 0) return error("ERR Lua redis lib command arguments must be strings or integers");
    const text = typeAt(L, index) === "number" ? formatNumber(L, c.lua_tonumber(L, index), 17) : textAt(L, index);
    bytes += text.length;
    if (bytes > requestBytesMax) {
      throw new LimitExceeded(`A command of the script has more than ${requestBytesMax / 2 ** 20} MB of arguments`);
    }
    request.push(text);
  }
  return request;
}

function withText(L: State, use: (text: string) => number): number {
  const hasText = c.lua_gettop(L) === 1 && typeAt(L, 1) === "string";
  return hasText ? use(textAt(L, 1)) : pushError(L, "ERR wrong number or type of arguments");
}

function isFrom0To3(L: State): boolean {
  return [0, 1, 2, 3].includes(Math.trunc(c.lua_tonumber(L, 1)));
}

/** Raises an error table, which has no position in its text. */
function fail(L: State, message: string): number {
  pushError(L, `ERR ${message}`);
  return c.lua_error(L);
}
