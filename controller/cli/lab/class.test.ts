import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import AdmZip from "adm-zip";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";
import { formatSavedWork } from "../../labs/course/saved-work.ts";
import { readLabs } from "../../labs/lab-folders.ts";
import { csvOf } from "./grades.ts";
import { findSubmissions } from "./submissions.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

const labs = readLabs();
const lab = labs[7];
const [start, answer] = ["start", "answer"].map((kind) => readFileSync(join(lab.path, kind, lab.file), "utf8"));
const program = `my-labs/${lab.name}/${lab.file}`;

function write(name: string, content: string | Buffer): string {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), content);
  return name;
}

function zipOf(files: Record<string, string | Buffer>): Buffer {
  const zip = new AdmZip();
  // The library would correct a name that it is given at first.
  for (const [at, [name, content]] of Object.entries(files).entries()) zip.addFile(`${at}`, content).entryName = name;
  return zip.toBuffer();
}

const workOf = (name: string, source: string) =>
  formatSavedWork({ name, labs: { [lab.name]: { source, prediction: "a", isPassed: true } }, stories: [] });
const find = (name: string) => findSubmissions(join(folder, name), name, labs, folder);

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

test("the archive of a whole class has a result for each learner, however each has packed the work", () => {
  const files = {
    "a/work.json": `\ufeff${workOf("", start).replaceAll("\n", "\r\n")}`,
    "b/labs.ZIP": zipOf({ [program.replaceAll("/", "\\")]: start }),
    [`c/adrift/${program}`]: start,
    "c/notes.txt": "",
    "d/essay.pdf": "%PDF",
    "__MACOSX/a/._work.json": "",
  };
  const found = find(write("class.zip", zipOf(files)));
  expect(found.map((each) => `${each.name} ${each.labs.length}`)).toEqual(["a 1", "b 1", "c 1", "d 0"]);
});

const packed = zipOf({ [program]: answer });
const withField = (offset: number, value: number) => {
  const bytes = Buffer.from(packed);
  bytes.writeUInt32LE(value, offset);
  return bytes;
};

test.each([
  ["outside.zip", "a path leads out", zipOf({ "../x": "1" })],
  ["large.zip", "more than 200 MB", withField(packed.lastIndexOf("PK\x01\x02") + 24, 3_000_000_000)],
  ["damaged.zip", "cannot be unpacked", withField(200, 0)],
  ["half.json", "damaged or incomplete", workOf("a", start).slice(0, 100)],
  ["later.json", "A later version", '{"adriftWork":2}'],
])("%s is refused: %s", (name, problem, content) => {
  expect(find(write(name, content))).toMatchObject([{ labs: [], problem: expect.stringContaining(problem) }]);
});

test.each([
  ['Zoë, "Z"', 'Zoë, ""Z""'],
  ["May", "May"],
  ["a;=1", "a;'=1"],
  ["\t=1", "' =1"],
  ...["+1", "-1", "@a", "007", "TRUE", "May 5"].map((name) => [name, `'${name}`]),
])("the name %j stays text in a spreadsheet", (name, cell) => {
  expect(csvOf([{ name, folder: "a", labs: [], problem: null }])).toContain(`\r\n"${cell}",0,`);
});
