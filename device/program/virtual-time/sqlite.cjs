"use strict";
/**
 * Gives SQLite the node's clock and randomness. SQLite asks the operating system for both, so each connection gets functions of
 * the application that hide the built-in ones, also in defaults, triggers and views. A date function replaces "now" by the node's
 * time, and lets a plain connection compute the result.
 */

/** @import { Method, SqlFunction, SqliteConnection, SqliteLibrary, SqliteStatement } from "./internals.ts" */
const { readFileSync } = require("node:fs");
const { basename } = require("node:path");
const { requestRealTime } = require("./bench.cjs");
const { defined } = require("./defined.cjs");
const { findSqlite } = require("./disk/sqlite-libraries.cjs");
const { followStatements } = require("./disk/sqlite-statements.cjs");
const { intercept } = require("./intercept.cjs");
const { createRandom } = require("./seeded.cjs");

const random = createRandom("sqlite/");

/** @typedef {(name: string, args: unknown[]) => unknown} Calculator Calls a built-in function of SQLite. */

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
  /** @type {(file: string, statement: string) => void} */
  const reportCommit = (file, statement) => require("./file-calls.cjs").report({ call: "commit", file, statement });
  findSqlite(
    (library) => {
      defineFunctions(library);
      followStatements(library, process.env["ADRIFT_WATCHED_DATA"] ? reportCommit : null);
    },
    (path) => {
      if (readFileSync(path).includes("SQLite format 3"))
        requestRealTime(`uses the add-on ${basename(path)}, whose SQLite reads the real clock`);
    },
  );
}

/** @type {(library: SqliteLibrary) => void} Defines the functions on each connection, before its first use. */
function defineFunctions(library) {
  const { prototype } = library.Database;
  const calculate = createCalculator(library);
  const functions = functionsWith(calculate);
  /** @type {WeakSet<SqliteConnection>} The open connections that have the functions. */
  const adapted = new WeakSet();
  /** @type {(call: Method, args: unknown[], connection: SqliteConnection) => unknown} */
  const use = (call, args, connection) => {
    // Without that trust, SQLite refuses functions of the application in a schema.
    const isDistrustful = typeof args[0] === "string" && /trusted_schema/i.test(args[0]);
    if (isDistrustful) requestRealTime("sets trusted_schema, with which SQLite reads the real clock");
    if (adapted.has(connection) || connection.isOpen === false || connection.open === false) return call(...args);
    try {
      calculate("abs", [0]);
      for (const each of functions) library.define(connection, each);
      adapted.add(connection);
    } catch {
      requestRealTime("uses a version of SQLite's library that reads the real clock");
    }
    return call(...args);
  };
  for (const name of ["prepare", "exec", "function", "aggregate", "createTagStore", "applyChangeset"]) {
    intercept(prototype, name, use);
  }
  intercept(prototype, "open", (open, args, connection) => {
    open(...args);
    adapted.delete(connection);
  });
}

/** @type {(library: SqliteLibrary) => Calculator} */
function createCalculator({ openPlain }) {
  /** @type {ReturnType<typeof openPlain> | undefined} */
  let prepare;
  /** @type {Map<string, SqliteStatement>} */
  const statements = new Map();
  return (name, args) => {
    const sql = `select ${name}(${args.map(() => "?").join()}) as result`;
    prepare ??= openPlain();
    if (!statements.has(sql)) statements.set(sql, prepare(sql));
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
