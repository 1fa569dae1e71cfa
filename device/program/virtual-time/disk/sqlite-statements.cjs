"use strict";
/**
 * Follows SQLite's statements, since its own system calls pass no part of Node.
 *
 * Whether a statement writes is read from its text. An error in that is harmless to a crash, which may happen anywhere.
 */

/** @import { Method, SqliteConnection, SqliteLibrary } from "../internals.ts" */
const { basename } = require("node:path");
const { intercept } = require("../intercept.cjs");
const { outsidePath, record } = require("./journal.cjs");
const { absolutePath, isPath, redirected } = require("./layout.cjs");
const { mayWrite, splitStatements, summaryOf } = require("./sql-text.cjs");

/** @typedef {(file: string, statement: string) => void} OnCommit Gets the first statement that has written in the transaction. */
/** @typedef {{ connection: SqliteConnection, name: string, outside: string | null, uncommitted: string | null }} DatabaseFile */
/** @typedef {{ file: DatabaseFile, write: string | null, rollsBack?: boolean }} Statement `write` is the summary of one that may write. */

const waysToRun = ["run", "get", "all", "iterate"];

/** @type {WeakMap<object, DatabaseFile>} By connection. One in memory has none. */
const files = new WeakMap();
/** @type {WeakMap<object, Statement>} */
const prepared = new WeakMap();

/** @type {(library: SqliteLibrary, onCommit: OnCommit | null) => void} */
function followStatements({ Database, Statement, replaceDatabase }, onCommit) {
  const { prototype } = Database;
  replaceDatabase(new Proxy(Database, { construct: open }));
  intercept(prototype, "prepare", (prepare, args, connection) => {
    const [result, statement] = [prepare(...args), statementOf(connection, args[0])];
    if (statement !== undefined) prepared.set(result, statement);
    return result;
  });
  for (const way of waysToRun) {
    intercept(Statement.prototype, way, (run, args, self) => follow(prepared.get(self), () => run(...args), onCommit));
  }
  intercept(prototype, "exec", (exec, args, connection) => {
    const [sql] = args;
    const file = files.get(connection);
    const isFollowed = file !== undefined && (onCommit !== null || file.outside !== null);
    if (typeof sql !== "string" || !isFollowed) return exec(...args);
    const run = (/** @type {string} */ part) => follow(statementOf(connection, part), () => exec(part), onCommit);
    return splitStatements(sql).map(run).at(-1);
  });
  intercept(prototype, "applyChangeset", (apply, args, connection) => {
    const file = files.get(connection);
    return follow(file && { file, write: "a changeset" }, () => apply(...args), onCommit);
  });
  intercept(prototype, "createTagStore", (create, args, connection) => {
    const store = /** @type {object} */ (create(...args));
    /** @type {(run: Method, args: unknown[]) => unknown} */
    const runTemplate = (run, args) => {
      const [parts] = args;
      return follow(statementOf(connection, Array.isArray(parts) && parts.join("?")), () => run(...args), onCommit);
    };
    for (const way of waysToRun) intercept(store, way, runTemplate);
    return store;
  });
}

/** @type {(Database: SqliteLibrary["Database"], args: unknown[], newTarget: SqliteLibrary["Database"]) => SqliteConnection} */
function open(Database, args, newTarget) {
  const [given] = args;
  const isUri = typeof given === "string" && given.startsWith("file:");
  if (!isPath(given) || /^$|^(?:file:)?:memory:|^file:.*mode=memory/.test(String(given)))
    return Reflect.construct(Database, args, newTarget);
  const path = isUri ? given.replace(/^file:(?:\/\/[^/]*)?|\?.*/g, "") : redirected(given);
  const connection = Reflect.construct(Database, isUri ? args : [path, ...args.slice(1)], newTarget);
  files.set(connection, {
    connection,
    name: basename(absolutePath(path)),
    outside: outsidePath(path),
    uncommitted: null,
  });
  return connection;
}

/** @type {(connection: SqliteConnection, sql: unknown) => Statement | undefined} */
function statementOf(connection, sql) {
  const file = files.get(connection);
  if (file === undefined || typeof sql !== "string") return undefined;
  return { file, write: mayWrite(sql) ? summaryOf(sql) : null, rollsBack: /^\s*rollback\b/i.test(sql) };
}

/** @type {(statement: Statement | undefined, run: () => unknown, onCommit: OnCommit | null) => unknown} */
function follow(statement, run, onCommit) {
  if (statement === undefined) return run();
  const { file, write, rollsBack = false } = statement;
  if (file.outside !== null) record("read", file.outside);
  if (file.outside !== null && write !== null) record("write", file.outside);
  const result = run();
  if (onCommit === null) return result;
  const end = () => {
    const { connection, name, uncommitted } = file;
    const first = uncommitted ?? write;
    // Before Node 22.16, every write counts as a commit.
    const isOpen = first !== null && (connection.isTransaction ?? connection.inTransaction) === true;
    file.uncommitted = isOpen ? first : null;
    if (first !== null && !isOpen && !rollsBack) onCommit(name, first);
  };
  if (write !== null && isIterator(result)) afterLast(result, end);
  else end();
  return result;
}

/** @type {(value: unknown) => value is Iterator<unknown>} */
function isIterator(value) {
  return typeof Object(value).next === "function";
}

/** @type {(rows: Iterator<unknown>, then: () => void) => void} A write with `RETURNING` commits after its last row. */
function afterLast(rows, then) {
  if (!Object.isExtensible(rows)) return;
  intercept(rows, "next", (next) => {
    const row = next();
    if (row.done === true) then();
    return row;
  });
}

module.exports = { followStatements };
