"use strict";
/** Finds `node:sqlite` and better-sqlite3, and hides how they differ. */

/** @import { BetterSqlite, NodeSqlite, SqliteLibrary } from "../internals.ts" */
const { intercept, withoutWarnings } = require("../intercept.cjs");

/**
 * @param {(library: SqliteLibrary) => void} onLibrary Called before the program can use a library.
 * @param {(path: string) => void} [onOtherAddOn]
 */
function findSqlite(onLibrary, onOtherAddOn) {
  const builtIn = /** @type {NodeSqlite | undefined} */ (
    withoutWarnings(() => /** @type {unknown} */ (process.getBuiltinModule?.("node:sqlite")))
  );
  if (builtIn !== undefined) onLibrary(nodeSqlite(builtIn));
  intercept(process, "dlopen", (load, args) => {
    load(...args);
    const [module, path] = args;
    const { exports } = /** @type {{ exports: unknown }} */ (module);
    if (isBetterSqlite(exports)) onLibrary(betterSqlite(exports));
    else onOtherAddOn?.(path);
  });
}

/** @type {(exports: NodeSqlite) => SqliteLibrary} */
function nodeSqlite(exports) {
  const { DatabaseSync: Database, StatementSync: Statement } = exports;
  const { function: define, prepare } = Database.prototype;
  return {
    Database,
    Statement,
    replaceDatabase: (replacement) => Object.assign(exports, { DatabaseSync: replacement }),
    define(connection, { name, deterministic, compute }) {
      if (define === undefined) throw new Error("Node 22.13 has added functions of the application.");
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
  return {
    Database,
    Statement,
    replaceDatabase: (replacement) => Object.assign(exports, { Database: replacement }),
    define(connection, { name, deterministic, compute }) {
      const [argumentCount, safeIntegers, isDirectOnly] = [-1, 1, false];
      define?.call(connection, compute, name, argumentCount, safeIntegers, deterministic, isDirectOnly);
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

module.exports = { findSqlite };
