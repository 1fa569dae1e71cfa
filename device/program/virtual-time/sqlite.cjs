"use strict";
/**
 * Gives SQLite the node's clock and randomness. SQLite asks the operating system for both, so each connection gets functions of
 * the application that hide the built-in ones, also in defaults, triggers and views. A date function replaces "now" by the node's
 * time, and lets a plain connection compute the result.
 */

/** @import { Class, Method, SqliteConnection, SqliteStatement } from "./internals.ts" */
const { readFileSync } = require("node:fs");
const { basename } = require("node:path");
const { requestRealTime } = require("./bench.cjs");
const { defined } = require("./defined.cjs");
const { intercept, withoutWarnings } = require("./intercept.cjs");
const { createRandom } = require("./seeded.cjs");

const random = createRandom("sqlite/");

/** @typedef {Class<SqliteConnection>} Database */
/** @typedef {(name: string, args: unknown[]) => unknown} Calculator Calls a built-in function of SQLite. */
/** @typedef {{ name: string, deterministic: boolean, compute: Method }} SqlFunction */

/**
 * For each date function, the positions of its time values. If the first is omitted, it means "now".
 *
 * @type {Record<string, number[]>}
 */
const timePositions = {
  date: [0],
  time: [0],
  datetime: [0],
  julianday: [0],
  unixepoch: [0],
  strftime: [1],
  timediff: [0, 1],
};

/** SQLite evaluates these keywords by calling a function of the same name. */
const keywords = { current_date: "date", current_time: "time", current_timestamp: "datetime" };

/** Covers `node:sqlite` and better-sqlite3. Any other add-on with SQLite needs real time. */
function adaptSqlite() {
  const builtIn = /** @type {{ DatabaseSync: Database } | undefined} */ (
    withoutWarnings(() => process.getBuiltinModule?.("node:sqlite"))
  );
  if (builtIn !== undefined) adapt(builtIn.DatabaseSync, (statement) => statement.setReadBigInts(true));
  intercept(process, "dlopen", (load, args) => {
    load(...args);
    const [, path] = args;
    const Database = basename(path) === "better_sqlite3.node" ? findBetterSqlite() : undefined;
    if (Database !== undefined) adapt(Database, (statement) => statement.safeIntegers(true));
    else if (readFileSync(path).includes("SQLite format 3")) {
      requestRealTime(`uses the add-on ${basename(path)}, whose SQLite reads the real clock`);
    }
  });
}

/**
 * The class loads its add-on when it opens the first database, so it is the latest such module.
 *
 * @type {() => Database | undefined}
 */
function findBetterSqlite() {
  const files = Object.keys(require.cache).filter((file) =>
    /better-sqlite3[^\\/]*[\\/]lib[\\/]database\.js$/.test(file),
  );
  return require.cache[files.at(-1) ?? ""]?.exports;
}

/**
 * Defines the functions on each connection of a class, before its first use.
 *
 * @param {Database} Database
 * @param {(statement: SqliteStatement) => void} keepIntegers Makes a statement return integers as bigints, which tells them from reals.
 */
function adapt(Database, keepIntegers) {
  const { prototype } = Database;
  const { function: define, prepare } = prototype;
  const functions = functionsWith(createCalculator(Database, prepare, keepIntegers));
  /** @type {WeakSet<SqliteConnection>} The open connections that have the functions. */
  const adapted = new WeakSet();
  /** @type {(call: Method, args: unknown[], connection: SqliteConnection) => unknown} */
  const use = (call, args, connection) => {
    // Without that trust, SQLite refuses functions of the application in a schema.
    const isDistrustful = typeof args[0] === "string" && /trusted_schema/i.test(args[0]);
    if (isDistrustful) requestRealTime("sets trusted_schema, with which SQLite reads the real clock");
    if (define === undefined) requestRealTime("uses a node:sqlite that reads the real clock, as before Node 22.13");
    else if (!adapted.has(connection)) {
      for (const { name, deterministic, compute } of functions) {
        // The two libraries have different names for the last option.
        const options = { deterministic, varargs: true, useBigIntArguments: true, safeIntegers: true };
        define.call(connection, name, options, compute);
      }
      adapted.add(connection);
    }
    return call(...args);
  };
  for (const name of ["prepare", "exec", "pragma", "function", "aggregate", "createTagStore", "applyChangeset"]) {
    intercept(prototype, name, use);
  }
  intercept(prototype, "open", (open, args, connection) => {
    open(...args);
    adapted.delete(connection);
  });
}

/** @type {(Database: Database, prepare: SqliteConnection["prepare"], keepIntegers: (statement: SqliteStatement) => void) => Calculator} */
function createCalculator(Database, prepare, keepIntegers) {
  /** @type {SqliteConnection | undefined} */
  let connection;
  /** @type {Map<string, SqliteStatement>} */
  const statements = new Map();
  return (name, args) => {
    const sql = `select ${name}(${args.map(() => "?").join()}) as result`;
    if (!statements.has(sql)) {
      connection ??= new Database(":memory:");
      statements.set(sql, prepare.call(connection, sql));
      keepIntegers(defined(statements.get(sql)));
    }
    return defined(statements.get(sql)).get(...args).result;
  };
}

/**
 * Like the built-in ones, the date functions count as deterministic: indexes may use them, and a statement sees one time.
 *
 * @type {(calculate: Calculator) => SqlFunction[]}
 */
function functionsWith(calculate) {
  /** @type {(name: string, builtIn: string) => SqlFunction} */
  const dateFunction = (name, builtIn) => ({
    name,
    deterministic: true,
    compute: (...args) => calculate(builtIn, withNodeTime(args, defined(timePositions[builtIn]))),
  });
  return [
    ...Object.keys(timePositions).map((name) => dateFunction(name, name)),
    ...Object.entries(keywords).map(([name, builtIn]) => dateFunction(name, builtIn)),
    { name: "random", deterministic: false, compute: () => Buffer.from(randomBytes(8)).readBigInt64LE() },
    { name: "randomblob", deterministic: false, compute: (size) => randomBytes(Math.max(1, Number(size) || 1)) },
  ];
}

/**
 * Replaces "now" among the arguments of a date function. "subsec" in its place means "now" with that modifier.
 *
 * @type {(args: unknown[], positions: number[]) => unknown[]}
 */
function withNodeTime(args, positions) {
  const complete = args.length === positions[0] ? [...args, "now"] : args;
  return complete.flatMap((value, at) => {
    const word = positions.includes(at) && typeof value === "string" ? value.toLowerCase() : "";
    if (!["now", "subsec", "subsecond"].includes(word)) return [value];
    const now = new Date().toISOString();
    return word === "now" || positions.length > 1 ? [now] : [now, word];
  });
}

/** @param {number} size */
function randomBytes(size) {
  return Buffer.alloc(size).map(() => random() * 256);
}

module.exports = { adaptSqlite };
