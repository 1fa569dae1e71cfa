/**
 * A store in SQLite that replaces a row by DELETE and INSERT.
 * Bug: the two statements are not in a transaction. A crash between them loses the old value.
 */

import { DatabaseSync } from "node:sqlite";
import { data, isRepaired, serve, valueResponse } from "../kit.mjs";

const database = new DatabaseSync(`${data}/values.db`);
// In its default mode, SQLite does not flush the removal of the journal, which is the commit.
database.exec("PRAGMA synchronous = EXTRA");
database.exec("CREATE TABLE IF NOT EXISTS entries (path TEXT PRIMARY KEY, value INTEGER)");
const select = database.prepare("SELECT value FROM entries WHERE path = ?");
const remove = database.prepare("DELETE FROM entries WHERE path = ?");
const insert = database.prepare("INSERT INTO entries VALUES (?, ?)");

function replace(path, value) {
  remove.run(path);
  insert.run(path, value);
}

function inTransaction(change) {
  database.exec("BEGIN");
  try {
    change();
    database.exec("COMMIT");
  } catch (error) {
    // This throws too if SQLite has rolled back by itself, as it may on a full disk.
    database.exec("ROLLBACK");
    throw error;
  }
}

serve(({ method, path, body }) => {
  if (method === "GET") return valueResponse(select.get(path)?.value);
  if (isRepaired) inTransaction(() => replace(path, body.value));
  else replace(path, body.value);
  return { status: 204 };
});
