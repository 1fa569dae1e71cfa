import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { withPython3 } from "../../base/child/python-names.ts";
import { checkedWords, findCommand, isModule } from "./find-program.ts";

let folder = "";
beforeEach(() => {
  folder = temporaryFolder();
  vi.stubEnv("PATH", folder);
  // cross-spawn reads this spelling, and in a thread even Windows distinguishes cases.
  vi.stubEnv("comspec", process.env["COMSPEC"] ?? process.env["ComSpec"]);
});
afterEach(() => {
  vi.unstubAllEnvs();
});

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text, { mode: 0o755 });
  return join(folder, name);
}

function install(name: string, output = "Python 3.12.0", status = 0): string {
  return process.platform === "win32"
    ? write(`${name}.cmd`, `@echo ${output}\r\n@exit ${status}\r\n`)
    : write(name, `#!/bin/sh\necho ${output}\nexit ${status}\n`);
}

const find = (...words: string[]) => findCommand(undefined, words, folder);

test("a command with a version in its name is found like any other", () => {
  const file = install("python3.11");
  expect(find("python3.11", "echo.py").file).toBe(file);
});

test.each([
  ["python3", "python"],
  ["python3", "py"],
  ["python", "python3"],
  ["py -3", "python3"],
])("%s runs on a machine that has only %s, and as python3 on boards", (typed, installed) => {
  const [file, words] = [install(installed), [...typed.split(" "), "echo.py"]];
  expect(find(...words)).toMatchObject({ file, args: ["echo.py"] });
  expect(withPython3(words)).toEqual(["python3", "echo.py"]);
});

test("the stub of the Microsoft Store and Python 2 do not count as python3", () => {
  install("python3", "Python was not found", 49);
  install("python", "Python 2.7.18");
  expect(() => find("python3")).toThrow("None of the commands python3, python and py");
  expect(install("py")).toBe(find("python3").file);
});

test.each([
  ["#!/usr/bin/env python3\n", ["python3"]],
  ["#!/usr/bin/env -S ruby -w\r\n", ["ruby", "-w"]],
  ["#! /opt/node\r\n", ["/opt/node"]],
  ["\uFEFF#!/usr/bin/env ruby\n", ["ruby"]],
  ["#!/usr/bin/env ruby\n", []],
])("a script that begins with %j is started by %j", (line, interpreter) => {
  const path = write("echo", line);
  expect(checkedWords("echo", ["x"], folder)).toEqual([...interpreter, path, "x"]);
});

test.each(["./echo.sh", "bash -e echo.sh"])("given a shell script with CRLF, then %s names the line ends", (typed) => {
  write("echo.sh", "#!/bin/sh\r\nexec ./node\r\n");
  expect(() => find(...typed.split(" "))).toThrow(/echo\.sh has the line ends of Windows/);
});

test.each([
  ["export default store;", true],
  ["  export default store;", true],
  ["#!/usr/bin/env node\nexport default store;", true],
  ["#!/usr/bin/env node\n/*\n  export default store;\n*/", false],
  ["export {\n  store as default,\n};", true],
  ['export { default } from "./store.ts";', true],
  ['export { default as store } from "./store.ts";', false],
])("whether %j has a default export: %s", (text, expected) => {
  write("node.ts", text);
  expect(isModule(["node.ts"], folder)).toBe(expected);
});
