/** `MULTI` and `WATCH`. A connection collects the steps, and the backend executes them. */

import type { Pending, TransactionStep } from "../backend.ts";
import { error, ok, type Reply, type Request, status } from "../resp/index.ts";
import type { Connection, Transaction } from "./connection.ts";
import { limits, sizeOf } from "./limits.ts";
import type { ServerCommands } from "./server.ts";

const queued = status("QUEUED");

/** The commands that begin and end transactions. */
export const transactionCommands: ServerCommands = {
  multi: { arity: 1, inTransaction: "runs", run: multi },
  exec: { arity: 1, inTransaction: "runs", run: exec },
  discard: { arity: 1, inTransaction: "runs", run: discard },
  watch: { arity: -2, isUnlimited: true, inTransaction: "runs", run: watch },
  unwatch: { arity: 1, run: unwatch },
};

/** Adds a step to a transaction, and returns the reply to its request. */
export function queue(transaction: Transaction, request: Request, step: TransactionStep): Reply {
  if (transaction.isAborted) return queued;
  transaction.bytes += sizeOf(request);
  if (transaction.bytes > limits.transactionBytes) {
    abort(transaction);
    return error("ERR transaction is larger than 16 MiB");
  }
  transaction.steps.push(step);
  return queued;
}

/** Makes `EXEC` fail. */
export function abort(transaction: Transaction): void {
  transaction.isAborted = true;
  transaction.steps.length = 0;
  transaction.bytes = 0;
}

/** Discards the transaction, if there is one, and ends all watches. */
export function endTransaction(connection: Connection): void {
  connection.transaction = null;
  unwatch(connection);
}

function multi(connection: Connection): Reply {
  if (connection.transaction !== null) return error("ERR MULTI calls can not be nested");
  connection.transaction = { steps: [], bytes: 0, isAborted: false };
  return ok;
}

function exec(connection: Connection): Reply | Pending {
  const { transaction } = connection;
  if (transaction === null) return error("ERR EXEC without MULTI");
  if (transaction.isAborted) {
    endTransaction(connection);
    return error("EXECABORT Transaction discarded because of previous errors.");
  }
  connection.transaction = null;
  // The backend ends the watches itself, when it executes the transaction. That may be later.
  forgetWatches(connection);
  return connection.caller.transact(transaction.steps);
}

function discard(connection: Connection): Reply {
  if (connection.transaction === null) return error("ERR DISCARD without MULTI");
  endTransaction(connection);
  return ok;
}

function watch(connection: Connection, request: Request): Reply {
  if (connection.transaction !== null) return error("ERR WATCH inside MULTI is not allowed");
  const { caller, watched } = connection;
  const keys = request.slice(1);
  const tooMany = error("ERR the watched keys of a connection are limited to 1 MiB");
  if (sizeOf(keys) > limits.watchedBytes) return tooMany;
  const names = [...new Set(keys)].map((key) => `${caller.database} ${key}`).filter((name) => !watched.has(name));
  const bytes = connection.watchedBytes + sizeOf(names);
  if (bytes > limits.watchedBytes) return tooMany;
  for (const name of names) watched.add(name);
  connection.watchedBytes = bytes;
  caller.watch(keys);
  return ok;
}

function unwatch(connection: Connection): Reply {
  if (connection.watched.size > 0) connection.caller.unwatch();
  forgetWatches(connection);
  return ok;
}

function forgetWatches(connection: Connection): void {
  connection.watched.clear();
  connection.watchedBytes = 0;
}
