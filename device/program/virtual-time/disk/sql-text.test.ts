import { createRequire } from "node:module";
import { expect, test } from "vitest";

const sqlText: typeof import("./sql-text.cjs") = createRequire(import.meta.url)("./sql-text.cjs");
const { mayWrite, replaceFileNames, splitStatements, summaryOf } = sqlText;

test.each([
  [[""]],
  [["DELETE FROM a;", " INSERT INTO a VALUES (1)"]],
  [["INSERT INTO [a;] VALUES ('it''s;', \"b;\", `c;`);", " -- one;\n /* two; */ SELECT 1;", "\n"]],
  [["CREATE TEMP TRIGGER t AFTER INSERT ON a BEGIN SELECT CASE WHEN 1 THEN 2 END; DELETE FROM b; END;", " END;"]],
  [["CREATE VIRTUAL TABLE a USING m(b;c);", "SELECT ';"]],
  [["SELECT 1;\0 DROP TABLE a; SELECT 2"]],
])("%j are the statements of their text", (statements) => {
  expect(splitStatements(statements.join(""))).toEqual(statements);
});

test.each([
  ["/* first */ insert into a values (1)", true],
  ["WITH b AS (SELECT 1) DELETE FROM a", true],
  ["PRAGMA main.user_version = 2", true],
  ["WITH b AS (SELECT replace('update', 'a', 'b')) SELECT * FROM b", false],
  ["PRAGMA foreign_keys = ON", false],
  ["BEGIN IMMEDIATE", false],
])("whether %s may write is %s", (statement, expected) => {
  expect(mayWrite(statement)).toBe(expected);
});

test("a summary has no values and no comments", () => {
  expect(summaryOf("\n UPDATE a1 -- why\n SET b = 'text', c = 12;")).toBe("UPDATE a1 SET b = ?, c = ?");
});

test.each([
  ["ATTACH 'it''s' AS a; select 'attach'", "ATTACH <it's> AS a; select 'attach'"],
  ["attach database /* as */ [b] as a", "attach database /* as */ <b> as a"],
  ["attach cast(? as text) as a", "attach f(cast(? as text)) as a"],
  ["select 1; vacuum main into 'a' || 'b'; -- c", "select 1; vacuum main into f('a' || 'b'); -- c"],
  ["vacuum", "vacuum"],
])("the file in %j is found", (sql, expected) => {
  const replaced = replaceFileNames(sql, (name) =>
    name.literal === null ? `f(${name.expression})` : `<${name.literal}>`,
  );
  expect(replaced).toBe(expected);
});
