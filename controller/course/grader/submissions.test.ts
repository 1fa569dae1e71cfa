import { readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import AdmZip from "adm-zip";
import { expect, test } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { answer, lab, labs, moodle, program, start, workOf, writeIn, zipOf } from "./submissions.fixture.ts";
import { findSubmissions } from "./submissions.ts";

const folder = useTemporaryFolder();
const write = (name: string, content: string | Buffer) => writeIn(folder, name, content);
const find = (name: string) => findSubmissions(folder, [name], labs, folder);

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
  ["long.json", "larger than 5 MB", workOf("a", " ".repeat(5_000_000))],
  ["secret.zip", "needs a password", withField(packed.lastIndexOf("PK\x01\x02") + 8, 1)],
  ["nothing.json", "It is empty", ""],
  ["labs.rar", "Only zip archives", "Rar!"],
  ["tell.ts", "may belong to 14-tell-everybody or 18-", "code"],
  ["later.json", "A later version", '{"adriftWork":2}'],
])("%s is refused: %s", (name, problem, content) => {
  expect(find(write(name, content))).toMatchObject([{ labs: [], problem: expect.stringContaining(problem) }]);
});

const saved = workOf("", answer);

/** Each row as its name, id and number of labs, with "?" for a problem. */
const rowsOf = (...given: string[]) =>
  findSubmissions(folder, given, labs, folder)
    .map(
      ({ name, id, labs, problem }) =>
        `${name}${id === null ? "" : `#${id}`} ${labs.length}${problem === null ? "" : "?"}`,
    )
    .sort();

const contentOf = (file: string) => (file.endsWith(".zip") ? packed : file.endsWith(".json") ? saved : answer);

const platforms: [string, string[], string[]][] = [
  [
    "Moodle",
    [
      `${moodle("a b_1")}/adrift-work.json`,
      `${moodle("a b_1")}/my-labs.zip`,
      "a b_1_assignsubmission_onlinetext/onlinetext.html",
      `${moodle("a b_2")}_/lease.ts`,
      `${moodle("Default group")}/essay.pdf`,
    ],
    ["Default group 0?", "a b#1 2", "a b#2 1"],
  ],
  ["flat Moodle", [`${moodle("a_1")}_x.json`, `${moodle("a_1")}_y.zip`, `${moodle("b_2")}_z.rar`], ["a#1 2", "b#2 0?"]],
  ["Moodle with one", [`${moodle("a_1")}/x.zip`, `${moodle("a_1")}/y.zip`], ["a#1 2"]],
  [
    "Canvas",
    [
      "a_1_70_lease-1.ts",
      "a_1_71_my-labs-2.zip",
      "b_LATE_2_72_lab_8_1_x.json",
      "c_3_text.html",
      "LATE_anon_xY3zA_73_x.zip",
    ],
    ["a#1 2", "anon#xY3zA 1", "b#2 1", "c#3 0?"],
  ],
  ["raft-submissions", [`raft-a-b/${program}`, "raft-c/README.md"], ["raft-a-b#a-b 1", "raft-c#c 0?"]],
  ["Raft-01-31-2026-09-00-00", [`a/${program}`], ["a#a 1"]],
];

test.each<[string, string[], string[]]>([
  ...platforms,
  ["one readable", [`a/${program}`, "b/essay.pdf", "c.pdf", "grades.csv"], ["a 1", "b 0?", "c 0?"]],
  ["none readable", ["a/essay.pdf", "b/essay.pdf"], ["a 0?", "b 0?"]],
  ["wrapped", ["x/y/a.zip", "x/y/a.json", "x/y/o\u0308/lease (1).ts"], ["a 2", "ö 1"]],
  ["class of one", [`a/${program}`], ["a 1"]],
  [
    "both",
    [program, "work.json", "pictures/a.png", "shot_1_2_a.png", `my-labs/.versions/${lab.name}/lease.ts`],
    ["both 2"],
  ],
  ["checkout", [program, "package.json/x", "source/lease.ts"], ["checkout 1"]],
  ["dated", ["a/work_2026_01_31.zip", "a/work.json", "b.zip"], ["a 2", "b 1"]],
  ["chance", ["a/lab_8_2_final.zip", "b.zip"], ["a 1", "b 1"]],
  ["stray", ["a.zip", "b.zip", program], ["a 1", "b 1", "my-labs 1"]],
  ["mixed", ["a.zip", program], ["mixed 0?"]],
  ["downloads", ["adrift-work.json", "adrift-work (1).json"], ["downloads 0?"]],
  ["numbered", ["lab_8_101_a.zip", "lab_8_102_b.zip"], ["numbered 0?"]],
  ["no common lab", ["x/a/votes.ts", "x/b/lease.ts", "y/a.json", "y/b.json", "z.zip"], ["x 0?", "y 0?", "z 1"]],
  ["by lab", ["a/lab 5/votes.ts", "a/Lab8.zip", "x/lab5/b/votes.ts", "x/lab8/c/lease.ts"], ["a 2", "x 0?"]],
  ["sections", ["x/a.zip", "x/b.zip", "y/my-labs/a.zip", "y/my-labs/b.zip"], ["x 0?", "y 2"]],
])("the layout %j has the same rows as a folder and as a zip", (name, files, rows) => {
  for (const file of files) write(`${name}/${file}`, contentOf(file));
  write(`${name}.zip`, zipOf(Object.fromEntries(files.map((file) => [file, contentOf(file)]))));
  expect([rowsOf(name), rowsOf(`${name}.zip`)]).toEqual([rows, rows]);
});

test.each(platforms)("the export %j has the same rows if each entry is an argument", (name, files, rows) => {
  for (const file of files) write(`${name}/${file}`, contentOf(file));
  expect(rowsOf(...readdirSync(join(folder, name)).map((entry) => `${name}/${entry}`))).toEqual(rows);
});

test.each([
  [14, "tell.ts"],
  [18, "tell.ts"],
  [19, "raft.py"],
])("a single file of lab %i, %s, is recognised", (number, file) => {
  const code = readFileSync(join(labs[number - 1].path, "answer", file));
  expect(find(write(file, code))).toMatchObject([{ labs: [{ lab: { number }, isUntouched: false }], problem: null }]);
});

test.each([
  ["start", 1],
  ["answer", 2],
])("given a stored command beside the %s in TypeScript, then lab 19 has %i versions", (kind, versions) => {
  const { name, path, file } = labs[18];
  write(`languages/my-labs/${name}/command.json`, '["python3", "raft.py"]');
  write(`languages/my-labs/${name}/${file}`, readFileSync(join(path, kind, file)));
  expect(rowsOf("languages")).toEqual([`languages ${versions}`]);
});

test.each([
  ["raft_log", [19]],
  ["raft_snapshot", [19, 23]],
])("a single Raft that reports %s counts for the labs %j", (report, numbers) => {
  const found = find(write(`${report}/raft.ts`, `report("${report}");`));
  expect(found).toMatchObject([{ labs: numbers.map((number) => ({ lab: { number } })), problem: null }]);
});

test("a typed name adds nothing to another learner's row", () => {
  const files = { [`a/${program}`]: start, "b/work.json": workOf("a", answer), "c.json": workOf("a", answer) };
  expect(find(write("claims.zip", zipOf(files)))).toMatchObject([
    { name: "a", labs: [{}], notes: [expect.stringContaining("c.json has it too")] },
    { name: "b", labs: [{}], notes: ['work.json was saved under the name "a".'] },
    { name: "a", folder: "claims.zip/c.json" },
  ]);
});

test("a bad entry of a class's zip affects only its learner", () => {
  const zip = zipOf({
    "a/x.zip": packed,
    "b/../a/y.zip": packed,
    [`b/${"x".repeat(300)}/y`]: "",
    "c/x.zip": "PK",
    "c/x.json": saved,
    "d/x.zip": packed,
  });
  zip.writeUInt32LE(3_000_000_000, zip.lastIndexOf("PK\x01\x02") + 24);
  expect(rowsOf(write("faults.zip", zip))).toEqual(["a 1", "b 0?", "c 1?", "d 0?"]);
});

test.skipIf(process.platform === "win32")("links are reported, not followed", () => {
  const target = join(folder, write(`links/a/${program}`, answer));
  write(`links/b/my-labs/${lab.name}/README.md`, "");
  symlinkSync(target, join(folder, "links/b", program));
  symlinkSync("a", join(folder, "links/c"));
  expect(rowsOf("links")).toEqual(["a 1", "b 0?", "c 0?"]);
});

test("names without the flag for UTF-8 keep their letters", () => {
  const decoder = {
    efs: false,
    encode: (text: string) => Buffer.from(text, "latin1"),
    decode: (bytes: Uint8Array) => Buffer.from(bytes).toString("latin1"),
  };
  const zip = new AdmZip({ decoder });
  for (const name of ["\x84\xe1", "\x94", "\xc3\xbc"]) zip.addFile(`${name}.zip`, packed);
  const field = Buffer.from("up\x0b\x00\x01....ł.zip");
  field.writeUInt32LE(crc32("_.zip"), 5);
  zip.addFile("_.zip", packed).extra = field;
  expect(rowsOf(write("letters.zip", zip.toBuffer()))).toEqual(["äß 1", "ö 1", "ü 1", "ł 1"]);
});
