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
const { absolutePath } = require("./layout.cjs");
const { mayWrite, splitStatements, summaryOf } = require("./sql-text.cjs");
const { locateDatabase, withLocatedFiles } = require("./sqlite-files.cjs");

/** @typedef {(file: string, statement: string) => void} OnCommit Gets the first statement that has written in the transaction. */
/** @typedef {{ connection: SqliteConnection, name: string, outside: string | null, uncommitted: string | null }} DatabaseFile */
/** @typedef {{ file: DatabaseFile, write: string | null, rollsBack?: boolean }} Statement `write` is the summary of one that may write. */

const waysToRun = ["run", "get", "all", "iterate"];
/** Stands for a value in a template. */
const gap = "?\uffff";

/** @type {WeakMap<object, DatabaseFile>} By connection. One in memory has none, until it attaches a database. */
const files = new WeakMap();
/** @type {WeakMap<object, Statement>} */
const prepared = new WeakMap();

/** @type {(library: SqliteLibrary, onCommit: OnCommit | null) => void} */
function followStatements(library, onCommit) {
  const { Database, Statement } = library;
  const { prototype } = Database;
  const replacement = new Proxy(Database, { construct: (_, args, newTarget) => open(library, args, newTarget) });
  library.replaceDatabase(replacement);
  prototype.constructor = replacement;
  for (const name of ["prepare", "exec"]) {
    intercept(prototype, name, (call, /** @type {unknown[]} */ [sql, ...rest], connection) =>
      call(typeof sql === "string" ? locatedSql(library, connection, sql) : sql, ...rest),
    );
  }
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
    const file = fileOf(connection, sql);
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
    const runTemplate = (run, [parts, ...values]) => {
      if (!Array.isArray(parts)) return run(parts, ...values);
      const located = locatedSql(library, connection, parts.join(gap)).split(gap);
      return follow(statementOf(connection, parts.join("?")), () => run(located, ...values), onCommit);
    };
    for (const way of waysToRun) intercept(store, way, runTemplate);
    return store;
  });
}

/** @type {(library: SqliteLibrary, connection: SqliteConnection, sql: string) => string} */
function locatedSql(library, connection, sql) {
  return withLocatedFiles(sql, (name, compute) => {
    try {
      library.define(connection, { name, deterministic: false, compute });
    } catch {
      // SQLite refuses to define it again while a statement runs. If it is missing, the statement fails.
    }
  });
}

/** @type {(library: SqliteLibrary, args: unknown[], newTarget: NewableFunction) => SqliteConnection} */
function open({ Database, opensReadOnly }, args, newTarget) {
  const { name, path } = locateDatabase(args[0], opensReadOnly(args));
  if (path === null) return Reflect.construct(Database, args, newTarget);
  const connection = Reflect.construct(Database, args.with(0, name), newTarget);
  files.set(connection, {
    connection,
    name: basename(absolutePath(path)),
    outside: outsidePath(path),
    uncommitted: null,
  });
  return connection;
}

/** @type {(connection: SqliteConnection, sql: unknown) => DatabaseFile | undefined} `sql` is about to run. */
function fileOf(connection, sql) {
  if (!files.has(connection) && /\battach\b/i.test(String(sql)))
    files.set(connection, { connection, name: "an attached database", outside: null, uncommitted: null });
  return files.get(connection);
}

/** @type {(connection: SqliteConnection, sql: unknown) => Statement | undefined} */
function statementOf(connection, sql) {
  const file = fileOf(connection, sql);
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
