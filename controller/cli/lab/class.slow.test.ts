import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";
import type { Graded } from "../../course/grader/grades.ts";
import { answer, moodle, program, start, workOf, writeIn, zipOf } from "../../course/grader/submissions.fixture.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

const write = (name: string, content: string | Buffer) => writeIn(folder, name, content);

test("given bad entries among those of a class, then each is reported, and all others are graded by their code", async () => {
  write(`a/${program}`, answer);
  mkdirSync(join(folder, "empty"));
  const files = [
    write("b.zip", "PK"),
    write("c.zip", zipOf({ [program]: answer })),
    write("d.json", workOf("=1+1", start)),
  ];
  const { status, out, err } = await adrift([
    "lab",
    "--yes",
    "--csv",
    "grades.csv",
    "--grade",
    "missing",
    "a",
    "empty",
    ...files,
  ]);
  expect([status, out]).toEqual([64, expect.stringContaining("c (5 of 6)\n  ✓")]);
  expect(err).toMatch(/^missing: There is no such.*\nempty: It contains no labs.*\nb.zip: The archive cannot be/);
  const rows = readFileSync(join(folder, "grades.csv"), "utf8").trim().split("\r\n");
  expect(rows.map((row) => row.split(",", 3).join())).toEqual([
    ...["name,passed,lab 8", '"missing",0,', '"a",1,passed', '"empty",0,', '"b",0,', '"c",1,passed'],
    `"'=1+1",0,failed`,
  ]);
});

test("the results tell a failed lab from a missing one, and name the version that counts", async () => {
  const files = {
    [`${moodle("a_1")}/adrift-work.json`]: workOf("", "("),
    [`${moodle("a_1")}/lease.ts`]: answer,
    [`${moodle("b_2")}/lease.ts`]: start.replaceAll("\n", "\r\n"),
    [`${moodle("c_3")}/lease.ts`]: "(",
    [`${moodle("d_4")}/`]: "",
    [`${moodle("e_5")}/labs.rar`]: "Rar!",
  };
  await adrift(["lab", "--yes", "--csv", "grades.csv", "--grade", write("results.zip", zipOf(files))]);
  expect(readFileSync(join(folder, "grades.csv"), "utf8").trim().split("\r\n")).toEqual([
    "name,passed,lab 8,source,problem,id,notes,result 8,checks 8,reason 8",
    expect.stringMatching(
      /^"a",1,passed,.*,1,"Lab 8 is there 2 times.*lease.ts.( Graded without confinement.)?",passed,(\d) of \2,""$/,
    ),
    expect.stringMatching(/^"b",0,failed,.*,not handed in,0 of \d,"The starting file is unchanged."$/),
    expect.stringMatching(/^"c",0,failed,.*,failed,0 of \d,"lease.ts:1 /),
    expect.stringMatching(/^"d",0,,.*,not handed in,,$/),
    expect.stringMatching(/^"e",0,,.*,unreadable,,$/),
  ]);
});

test.each(["student,mark\nada,A\n", "name,passed,lab 8,my comment\r\nada,1,passed,good\r\n"])(
  "given a teacher's own table %j for --csv, then nothing is graded, and it stays",
  async (table) => {
    write(`a/${program}`, answer);
    const { status, err } = await adrift(["lab", "--yes", "--csv", write("own.csv", table), "--grade", "a"]);
    expect([status, err]).toEqual([64, expect.stringContaining("would overwrite own.csv")]);
    expect(readFileSync(join(folder, "own.csv"), "utf8")).toBe(table);
  },
);

test("given a mistake that only a longer search finds, then the usual grading passes it, and the longer one names its search", async () => {
  write(`longer/right/${program}`, answer);
  write(
    `longer/rare/${program}`,
    answer.replace("  return", "  if (electionTimeout === 1661) return Infinity;\n  return"),
  );
  const gradeWith = async (...options: readonly string[]) => {
    const { out } = await adrift(["lab", "--yes", "--json", ...options, "--grade", "longer/right", "longer/rare"]);
    const { isLongerSearch, learners } = JSON.parse(out);
    return [isLongerSearch, ...learners.map(({ labs }: Graded) => labs[0]?.text)];
  };
  expect(await gradeWith()).toEqual([false, "Who may read?", "Who may read?"]);
  expect(await gradeWith("--seed", "7")).toEqual([
    true,
    "Who may read? (also in the longer search)",
    expect.stringContaining("Only in the longer search: no old value"),
  ]);
});
