"use strict";
/** What the preload must find in SQLite's SQL: where a statement ends, whether it may write, and which files it names. */

/** A comment, a quoted text or name, a word, or any other character but white space. One that is not closed lasts to the end. */
const tokens = /--[^\n]*|\/\*[\s\S]*?(?:\*\/|$)|'[^']*'?|"[^"]*"?|`[^`]*`?|\[[^\]]*\]?|[\w$\u0080-\uffff]+|\S/g;

const triggerStart = /^(?:explain (?:query plan )?)?create (?:temp |temporary )?trigger\b/;
const writingStart = /^(?:insert|update|delete|replace|create|drop|alter|vacuum|reindex|analyze)\b/;
const writingWith = /^with .*\b(?:insert|update|delete|replace into)\b/;
const writingPragma = /^pragma .*\b(?:journal_mode|user_version|application_id) [=(]/;

const summaryLengthMax = 60;

/**
 * Splits a text as `sqlite3_complete` would: at each semicolon, but in a trigger only at `; END ;`.
 *
 * @param {string} sql
 * @returns {string[]} Together they are the whole text.
 */
function splitStatements(sql) {
  // SQLite ignores all after a zero.
  if (sql.includes("\0")) return [sql];
  const statements = [];
  /** @type {string[]} The tokens of the current statement. */
  let words = [];
  let [start, depth] = [0, 0];
  for (const { 0: token, index } of sql.matchAll(tokens)) {
    if (isComment(token)) continue;
    depth += token === "(" ? 1 : token === ")" ? -1 : 0;
    if (token !== ";" || depth !== 0 || isInTrigger(words)) {
      words.push(token.toLowerCase());
      continue;
    }
    statements.push(sql.slice(start, index + 1));
    [start, words] = [index + 1, []];
  }
  return start < sql.length || start === 0 ? [...statements, sql.slice(start)] : statements;
}

/** @param {string[]} words */
function isInTrigger(words) {
  return triggerStart.test(words.slice(0, 6).join(" ")) && words.slice(-2).join(" ") !== "; end";
}

/** @type {(statement: string) => boolean} Whether it may change a database. */
function mayWrite(statement) {
  const words = (statement.match(tokens) ?? []).filter((token) => !isComment(token) && !/^['"`[]/.test(token));
  const text = words.join(" ").toLowerCase();
  return writingStart.test(text) || writingWith.test(text) || writingPragma.test(text);
}

/** @type {(statement: string) => string} Its beginning in one line, without the values, which differ from call to call. */
function summaryOf(statement) {
  const plain = statement.replace(tokens, (token) => (isComment(token) ? " " : /^['\d]/.test(token) ? "?" : token));
  const line = plain.replace(/\s+/g, " ").replace(/^ |[ ;]+$/g, "");
  return line.length > summaryLengthMax ? `${line.slice(0, summaryLengthMax - 3)}...` : line;
}

/** @typedef {{ expression: string, literal: string | null, isAttached: boolean }} FileName `literal` is the value of a constant. */

/** @type {(sql: string, replace: (name: FileName) => string) => string} Replaces the file in each `ATTACH` and `VACUUM INTO`. */
function replaceFileNames(sql, replace) {
  if (!/\b(?:attach|vacuum)\b/i.test(sql)) return sql;
  return splitStatements(sql)
    .map((statement) => replaceFileName(statement, replace))
    .join("");
}

/** @type {typeof replaceFileNames} */
function replaceFileName(statement, replace) {
  const found = [...statement.matchAll(tokens)].filter(([token]) => !isComment(token) && token !== ";");
  const words = found.map(([token]) => token.toLowerCase());
  const isAttached = words[0] === "attach";
  if (!isAttached && !(words[0] === "vacuum" && words.includes("into"))) return statement;
  const name = isAttached
    ? found.slice(words[1] === "database" ? 2 : 1, words.lastIndexOf("as"))
    : found.slice(words.indexOf("into") + 1);
  const [first, last] = [name[0], name.at(-1)];
  if (first === undefined || last === undefined) return statement;
  const end = last.index + last[0].length;
  const expression = statement.slice(first.index, end);
  const literal = /^(['"`])(?:(?!\1).|\1\1)*\1$|^\[[^\]]*]$|^[a-z_]\w*$/is.test(expression)
    ? unquoted(expression)
    : null;
  return statement.slice(0, first.index) + replace({ expression, literal, isAttached }) + statement.slice(end);
}

/** @param {string} text */
function unquoted(text) {
  const quote = text.charAt(0);
  return /\w/.test(quote) ? text : text.slice(1, -1).replaceAll(quote + quote, quote);
}

/** @param {string} token */
function isComment(token) {
  return token.startsWith("--") || token.startsWith("/*");
}

module.exports = { mayWrite, replaceFileNames, splitStatements, summaryOf };
