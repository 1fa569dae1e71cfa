import { expect, test } from "vitest";
import { commandLineOverride, splitCommandLine } from "./firmware-files.ts";

test.each([
  ["rootwait", ""],
  ["rootwait \n\n", ""],
  ["\n# quiet\nrootwait\n", ""],
  ["rootwait\nquiet\nsplash\n", "quiet splash"],
])("given the cmdline.txt %j, then one line counts", (text, ignored) => {
  expect(splitCommandLine(text)).toEqual({ line: "rootwait", ignored });
});

test.each([
  ["cmdline=cmdline.txt\nos_prefix=\n#cmdline=a.txt", null],
  ["[pi2]\ncmdline=a.txt", null],
  ["[tryboot]\n[pi5]\nos_prefix=new/", null],
  ["[pi2]\r\n[pi4]\r\ncmdline=a.txt\r\n", "cmdline=a.txt"],
  ["[none]\n[all]\nos_prefix=new/", "os_prefix=new/"],
])("given the config.txt %j, then cmdline.txt is overridden by %s", (text, override) => {
  expect(commandLineOverride(text)).toBe(override);
});
