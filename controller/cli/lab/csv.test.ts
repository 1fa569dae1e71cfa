import { expect, test } from "vitest";
import { csvOf } from "./csv.ts";

test.each([
  ['Zoë, "Z"', 'Zoë, ""Z""'],
  ["May", "May"],
  ["a;=1", "a;'=1"],
  ["\t=1", "' =1"],
  ...["+1", "-1", "@a", "007", "TRUE", "May 5"].map((name) => [name, `'${name}`]),
])("the name %j stays text in a spreadsheet", (name, cell) => {
  expect(csvOf([{ name, folder: "a", id: null, labs: [], absentLabs: [], problem: null, notes: [] }])).toContain(
    `\r\n"${cell}",0,`,
  );
});
