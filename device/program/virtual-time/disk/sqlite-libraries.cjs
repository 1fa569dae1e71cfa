"use strict";
/** Finds `node:sqlite` and better-sqlite3, and hides how they differ. Of the package sqlite3, only the names of files are followed. */

/** @import { BetterSqlite, NodeSqlite, Sqlite3, SqliteLibrary } from "../internals.ts" */
const { basename } = require("node:path");
const { intercept, withoutWarnings } = require("../intercept.cjs");
const { record } = require("./journal.cjs");
const { locateBackup, locateUnfollowed, withLocatedFiles } = require("./sqlite-files.cjs");

/**
 * @param {(library: SqliteLibrary) => void} onLibrary Called before the program can use a library.
 * @param {(path: string) => void} [onOtherAddOn]
 */
function findSqlite(onLibrary, onOtherAddOn) {
  // In real time, the program may run in a Node without this module.
  const builtIn = /** @type {NodeSqlite | undefined} */ (
    withoutWarnings(() => /** @type {unknown} */ (process.getBuiltinModule?.("node:sqlite")))
  );
  if (builtIn !== undefined) onLibrary(nodeSqlite(builtIn));
  intercept(process, "dlopen", (load, args) => {
    load(...args);
    const [module, path] = args;
    const { exports } = /** @type {{ exports: unknown }} */ (module);
    if (isBetterSqlite(exports)) return onLibrary(betterSqlite(exports));
    if (isSqlite3(exports)) locateFilesOf(exports);
    else record("foreign", basename(path));
    onOtherAddOn?.(path);
  });
}

/** @type {(exports: NodeSqlite) => SqliteLibrary} */
function nodeSqlite(exports) {
  const { DatabaseSync: Database, StatementSync: Statement } = exports;
  const { function: define, prepare } = Database.prototype;
  intercept(exports, "backup", (backup, [source, path, ...rest]) => backup(source, locateBackup(path), ...rest));
  return {
    Database,
    Statement,
    replaceDatabase(replacement) {
      // Later versions of Node 26 export the class by two names.
      for (const [name, value] of Object.entries(exports))
        if (value === Database) Reflect.set(exports, name, replacement);
    },
    opensReadOnly: ([, options]) => Object(options).readOnly === true,
    define(connection, { name, deterministic, compute }) {
      define.call(connection, name, { deterministic, varargs: true, useBigIntArguments: true }, compute);
    },
    openPlain() {
      const connection = new Database(":memory:");
      return (sql) => {
        const statement = prepare.call(connection, sql);
        statement.setReadBigInts(true);
        return statement;
      };
    },
  };
}

/** @type {(exports: unknown) => exports is BetterSqlite} The add-on's file has another name in each version, and in bundles. */
function isBetterSqlite(exports) {
  return ["Database", "Statement", "StatementIterator", "Backup"].every((name) => name in Object(exports));
}

/** @type {(exports: BetterSqlite) => SqliteLibrary} These native classes are below all of the package's entry points. */
function betterSqlite(exports) {
  const { Database, Statement } = exports;
  const { function: define, prepare } = Database.prototype;
  intercept(Database.prototype, "backup", (backup, args) => backup(...args.with(2, locateBackup(args[2]))));
  return {
    Database,
    Statement,
    replaceDatabase: (replacement) => Object.assign(exports, { Database: replacement }),
    opensReadOnly: ([, , , isReadOnly]) => isReadOnly === true,
    define(connection, { name, deterministic, compute }) {
      const [argumentCount, safeIntegers, isDirectOnly] = [-1, 1, false];
      define.call(connection, compute, name, argumentCount, safeIntegers, deterministic, isDirectOnly);
    },
    openPlain() {
      const [isAnonymous, isReadOnly, mustExist, timeoutMs, unused] = [true, false, false, 0, Array(4).fill(null)];
      const connection = new Database(":memory:", ":memory:", isAnonymous, isReadOnly, mustExist, timeoutMs, ...unused);
      return (sql) => {
        const [owner, isPragma, isExplanation] = [{}, false, false];
        const statement = prepare.call(connection, sql, owner, isPragma, isExplanation);
        statement.safeIntegers(true);
        return statement;
      };
    },
  };
}

/** @type {(exports: unknown) => exports is Sqlite3} */
function isSqlite3(exports) {
  return ["Database", "Statement", "Backup", "OPEN_READWRITE"].every((name) => name in Object(exports));
}

/** @param {Sqlite3} exports */
function locateFilesOf(exports) {
  /** @type {(sql: unknown) => unknown} */
  const locateIn = (sql) => (typeof sql === "string" ? withLocatedFiles(sql) : sql);
  /** @type {(name: keyof Sqlite3, at: number, locate: (given: unknown) => unknown) => void} */
  const replaceArgument = (name, at, locate) => {
    exports[name] = new Proxy(exports[name], {
      construct: (Class, args, newTarget) =>
        Reflect.construct(Class, at < args.length ? args.with(at, locate(args[at])) : args, newTarget),
    });
  };
  replaceArgument("Database", 0, locateUnfollowed);
  replaceArgument("Statement", 1, locateIn);
  replaceArgument("Backup", 1, locateUnfollowed);
  intercept(exports.Database.prototype, "exec", (exec, [sql, ...rest]) => exec(locateIn(sql), ...rest));
}

module.exports = { findSqlite };
