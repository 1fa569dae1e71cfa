import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { relative, sep } from "node:path";
import { expect, test } from "vitest";
import { isForTests, sourceFolders } from "../scripts/lint/modules.ts";
import { codeIn } from "../scripts/lint/source.ts";

const typeCheck = JSON.parse(readFileSync("package.json", "utf8")).scripts.types;
const referenced = Array.from(readFileSync("tsconfig.json", "utf8").matchAll(/"path": "(.*)"/g), ([, path]) => path);

/** The files that the compiler reads for a project. */
function filesOf(project) {
  const args = ["node_modules/typescript/lib/tsc.js", "--project", project, "--listFilesOnly"];
  const listed = execFileSync(process.execPath, args, { encoding: "utf8", maxBuffer: 1e8 }).trim().split(/\r?\n/);
  return listed.map((path) => relative(".", path).replaceAll(sep, "/"));
}

test("an editor has a project for each file: a checked one for the source, and an unchecked one for tests", () => {
  const checked = referenced.filter((project) => project !== "test");
  expect(checked.filter((project) => !typeCheck.includes(`tsc -p ${project}`))).toEqual([]);
  const [source, tests] = [new Set(checked.flatMap(filesOf)), new Set(filesOf("test"))];
  const files = [...sourceFolders, "scripts", "test"].flatMap(codeIn).filter((file) => !file.endsWith(".mjs"));
  expect(files.filter((file) => !(isForTests(file) ? tests : source).has(file))).toEqual([]);
});
