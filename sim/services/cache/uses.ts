/** What the clients of a campaign do with the cache. Each use is a few pipelines, and checks their replies. */

import { isError, type Reply, type Request } from "../../../device/gateway/redis/resp/index.ts";
import type { CacheSettings } from "../../../device/gateway/redis/settings.ts";
import type { Json } from "../../../device/json.ts";
import type { Random } from "../../../device/random.ts";
import type { RecordedOperation } from "../operation-recorder.ts";
import { onceCounter } from "./log-checks.ts";

/** A request. With `operation` it is part of the history; `resultOf` returns `undefined` if it had no effect. */
export type Command = {
  readonly request: Request;
  readonly operation?: RecordedOperation;
  readonly resultOf?: (reply: Reply) => Json | undefined;
};

/** Yields pipelines, and receives their replies: none if the connection was lost. */
export type Steps = Generator<readonly Command[], void, readonly Reply[]>;

/** The client for which a use runs. */
export type User = {
  readonly random: Random;
  readonly settings: CacheSettings;
  /** The value that this client has last read, by key. */
  readonly seen: Map<string, string>;
  /** The ids of its `ONCE` requests so far. */
  readonly ids: string[];
  /** Returns a text that no client has used. */
  fresh(): string;
  /** Reads no replies for this time. */
  stall(forUs: number): void;
  report(invariant: string, detail: string): void;
  /** The replies that the log has saved for the id of a `ONCE`, in RESP3. */
  loggedReplies(id: string): readonly string[];
  /** Whether the log has the change of the `SET` with this value. */
  isLogged(value: string): boolean;
  /** How often the client has sent the push of a job. It repeats a request whose connection is lost. */
  timesSent(push: Request): number;
};

/** The channel on which `news` announces its writes. */
export const newsChannel = "news";

/** All uses. */
export const uses = {
  reads,
  counter,
  once,
  swap,
  transaction,
  hash,
  expiry,
  fill,
  large,
  work,
  wait,
  news,
  scratch,
  queue,
  collections,
};

/** The name of a use. */
export type UseName = keyof typeof uses;

/** The names of all uses. */
export const useNames = Object.keys(uses) as readonly UseName[];

/** Only reads, so that its replies never wait for a change of its own. */
function* reads(user: User): Steps {
  yield [user.random.pick([readNumber(), read(user, "register"), read(user, "left")])];
}

function* counter({ random }: User): Steps {
  const operation = { op: "add", key: "cache:number", value: 1 } as const;
  const increment: Command = { request: ["INCR", "number"], operation, resultOf: Number };
  yield Array.from({ length: random.between(1, 4) }, () => (random.chance(2, 3) ? increment : readNumber()));
}

/** Repeats a request until it has a reply, and sometimes repeats one that had a reply long ago. */
function* once(user: User): Steps {
  const { ids, random, settings } = user;
  const isOld = ids.length > 0 && random.chance(1, 2);
  const id = isOld ? random.pick(ids) : user.fresh();
  if (!isOld) ids.push(id);
  let replies: readonly Reply[] = [];
  while (replies.length === 0) replies = yield [command("ONCE", id, "INCR", onceCounter)];
  const [reply] = replies;
  const logged = user.loggedReplies(id);
  if (settings.mode !== "majority" || isError(reply) || logged.includes(`:${reply}\r\n`)) return;
  user.report("one id has one effect and one reply", `${id} got ${reply}; the log has ${JSON.stringify(logged)}`);
}

/** Takes a key, replaces it and releases it, each under a condition. */
function* swap(user: User): Steps {
  const key = "register";
  const [old, next] = [user.seen.get(key) ?? "none", user.fresh()];
  const swapping = (request: Request, value: Json): Command => ({
    request,
    operation: { op: "cas", key: `cache:${key}`, value },
    resultOf: (reply) => reply !== null && reply !== 0,
  });
  const change = user.random.pick([
    swapping(["SETNX", key, next], [null, next]),
    swapping(["SET", key, next, "IFEQ", old], [old, next]),
    swapping(["DELEX", key, "IFEQ", old], [old, null]),
  ]);
  yield [change, read(user, key)];
}

/** Writes the same value to two keys, unless another client has changed the first. */
function* transaction(user: User): Steps {
  const [, old, pair] = yield [command("WATCH", "left"), read(user, "left"), command("MGET", "left", "right")];
  if (Array.isArray(pair) && pair[0] !== pair[1] && user.settings.eviction !== "allkeys-lru") {
    user.report("a transaction takes effect completely or not at all", `MGET returned ${JSON.stringify(pair)}`);
  }
  if (old !== null && typeof old !== "string") return;
  const next = user.fresh();
  const exec: Command = {
    request: ["EXEC"],
    operation: { op: "cas", key: "cache:left", value: [old, next] },
    resultOf: (reply) => (Array.isArray(reply) && !isError(reply[0]) ? true : undefined),
  };
  yield [command("MULTI"), command("SET", "left", next), command("SET", "right", next), exec];
}

function* hash(user: User): Steps {
  const field = user.random.pick(["a", "b", "c"]);
  const [key, value] = [`cache:hash.${field}`, user.fresh()];
  const change = user.random.pick<Command>([
    { request: ["HSET", "hash", field, value], operation: { op: "write", key, value }, resultOf: () => null },
    { request: ["HDEL", "hash", field], operation: { op: "delete", key }, resultOf: (reply) => reply === 1 },
  ]);
  yield [change, { request: ["HGET", "hash", field], operation: { op: "read", key } }];
}

function* expiry({ random, fresh }: User): Steps {
  const key = `session${random.between(0, 4)}`;
  const lifeMs = random.pick([1, random.between(2, 100), random.between(100, 2_000), random.between(2_000, 20_000)]);
  if (random.chance(1, 8)) {
    const [time] = yield [command("TIME")];
    if (Array.isArray(time)) yield [command("SET", key, fresh(), "PXAT", String(1_000 * Number(time[0]) + lifeMs))];
    return;
  }
  const change = random.pick([command("SET", key, fresh(), "PX", `${lifeMs}`), command("PEXPIRE", key, `${lifeMs}`)]);
  yield [...(random.chance(1, 2) ? [change] : []), command("GET", key)];
}

/** Fills a small cache, so that it evicts keys or rejects writes. */
function* fill({ random, fresh }: User): Steps {
  const key = () => `page${random.between(0, 30)}`;
  const life = random.chance(7, 8) ? ["EX", "60"] : [];
  yield [command("SET", key(), fresh().padEnd(random.between(50, 300), "."), ...life), command("GET", key())];
}

/** Writes values that need several pieces or entries, and reads them slowly. */
function* large({ random, fresh, stall, report }: User): Steps {
  if (random.chance(2, 3)) return;
  if (random.chance(1, 3)) {
    const length = random.chance(1, 8) ? random.between(250_000, 300_000) : random.between(14_000, 40_000);
    yield [command("SET", "large", "".padEnd(length, `${length} ${fresh()}${random.pick([";", "\xff;"])}`), "EX", "2")];
    return;
  }
  if (random.chance(1, 2)) stall(random.between(1_000, 400_000));
  for (const value of yield new Array<Command>(random.between(1, 5)).fill(command("GET", "large"))) {
    if (typeof value !== "string") continue;
    if (value === "".padEnd(Number.parseInt(value, 10), value.slice(0, value.indexOf(";") + 1))) continue;
    report("a large value is read whole", `${value.length} bytes that begin with "${value.slice(0, 20)}"`);
  }
}

function* work({ random, report }: User): Steps {
  const key = `work${random.between(0, 2)}`;
  const write = random.pick([command("DEL", key), command("SET", key, `${key} 0`, "PX", "1")]);
  const [reply] = yield [random.chance(1, 3) ? write : command("FETCH", key, "EX", "1")];
  if (typeof reply !== "string" || reply.startsWith(`${key} `)) return;
  report("FETCH returns the work for its key", `${key} is "${reply}"`);
}

function* wait({ random, fresh, isLogged, report }: User): Steps {
  const value = fresh();
  const [written, copies] = yield [
    command("SET", "safe", value),
    command("WAIT", "1", random.chance(1, 8) ? "300" : "0"),
  ];
  if (isError(written) || typeof copies !== "number" || copies === 0 || isLogged(value)) return;
  report("a write that WAIT confirms is committed", `WAIT confirmed the value "${value}", which the log lacks`);
}

/** Writes a value and publishes it. The subscribers check it. */
function* news({ random, fresh }: User): Steps {
  const value = fresh();
  const [write, publish] = [command("SET", "safe", value), command("PUBLISH", newsChannel, value)];
  yield random.pick([
    [write, publish],
    [command("MULTI"), write, publish, command("EXEC")],
    [command("MULTI"), publish, write, command("EXEC")],
  ]);
}

/** Any changes of a few keys in another database. Only the comparison of the boards with the leader checks them. */
function* scratch({ random, fresh }: User): Steps {
  const key = () => random.pick(["x", "y", "z"]);
  const field = () => random.pick(["a", "b", "\xff"]);
  const any = (): Command =>
    random.pick([
      command("SET", key(), fresh(), ...random.pick([[], ["KEEPTTL"], ["PX", "200"]])),
      command("APPEND", key(), "\0"),
      command("SETRANGE", key(), String(random.between(0, 2_000)), fresh()),
      command("HSET", key(), field(), fresh(), field(), fresh().padEnd(random.pick([0, 1_100]), ".")),
      command("HINCRBY", key(), "n", "1"),
      command("HDEL", key(), field(), field()),
      command("RENAME", key(), key()),
      command("COPY", key(), key(), "REPLACE", "DB", random.pick(["1", "2"])),
      command("PEXPIRE", key(), random.pick(["0", "5", "500"])),
      command("PERSIST", key()),
      command(...random.pick([["DEL", key(), key()], ["FLUSHDB"], ["KEYS", "*"]])),
    ]);
  const commands = Array.from({ length: random.between(1, 8) }, any);
  const steps = random.chance(1, 4) ? [command("MULTI"), ...commands, command("EXEC")] : commands;
  yield [command("SELECT", "1"), ...steps, command("SELECT", "0")];
}

/**
 * Pushes a job and looks for it, while workers move jobs to another list. Only its own client removes a job. As in Redis,
 * each attempt without a reply may have added a further copy.
 */
function* queue({ random, fresh, settings, timesSent, report }: User): Steps {
  if (random.chance(1, 2)) {
    yield [command("BLMOVE", "jobs", "taken", "LEFT", "RIGHT", random.pick(["0.05", "0.5"]))];
    return;
  }
  const job = fresh();
  const push = command("RPUSH", "jobs", job);
  const [length] = yield [push];
  const removal = [
    command("MULTI"),
    command("LREM", "jobs", "0", job),
    command("LREM", "taken", "0", job),
    command("EXEC"),
  ];
  const counts = (yield removal).at(-1);
  const isKept = settings.mode === "majority" && settings.eviction !== "allkeys-lru";
  if (!isKept || typeof length !== "number" || !Array.isArray(counts)) return;
  const [copies, attempts] = [counts[0] + counts[1], timesSent(push.request)];
  if (copies >= 1 && copies <= attempts) return;
  const sent = attempts === 1 ? "once" : `${attempts} times`;
  const detail = `the job ${job} was sent ${sent}, but the two lists had ${counts.join(" and ")} copies of it`;
  report("an acknowledged push is in exactly one list", detail);
}

/** As `scratch`, for lists, sets and sorted sets. */
function* collections({ random, fresh }: User): Steps {
  const key = () => random.pick(["x", "y", "z"]);
  const member = () => random.pick(["a", "b", "\xff"]);
  const any = (): Command =>
    random.pick([
      command("LPUSH", key(), member(), fresh().padEnd(random.pick([0, 1_100]), ".")),
      command("LREM", key(), "1", member()),
      command("LMOVE", key(), key(), "RIGHT", "LEFT"),
      command("LTRIM", key(), "1", "4"),
      command("SADD", key(), member(), member()),
      command("SPOP", key()),
      command("ZINCRBY", key(), "0.5", member()),
      command("ZPOPMIN", key()),
      command("ZUNIONSTORE", key(), "2", key(), key()),
      command("RENAME", key(), key()),
      command("PEXPIRE", key(), random.pick(["0", "5", "500"])),
    ]);
  yield [command("SELECT", "1"), ...Array.from({ length: random.between(1, 8) }, any), command("SELECT", "0")];
}

function command(...request: readonly string[]): Command {
  return { request };
}

function read({ seen }: User, key: string): Command {
  const resultOf = (reply: Reply): Json => {
    if (typeof reply === "string") seen.set(key, reply);
    return reply;
  };
  return { request: ["GET", key], operation: { op: "read", key: `cache:${key}` }, resultOf };
}

function readNumber(): Command {
  const resultOf = (reply: Reply): Json => (reply === null ? null : Number(reply));
  return { request: ["GET", "number"], operation: { op: "read", key: "cache:number" }, resultOf };
}
