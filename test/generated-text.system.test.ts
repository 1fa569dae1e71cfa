/** Real programs read the text that Adrift generates, with awkward names in it. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { commandText } from "../controller/base/command-text.ts";
import { commandOverSsh } from "../controller/bench/cutters/hosts/ssh.ts";
import { lacks } from "./parts.fixture.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "a-"));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

test("bash reads the words of a suggested command as they were", () => {
  const words = [
    "plain/é.yaml",
    "",
    "a b",
    "it's",
    '"',
    "$HOME",
    "`pwd`",
    "*",
    "~",
    "#",
    "a\\",
    "a;b",
    "a\n'\\\u001b[2J",
  ];
  const printed = execFileSync("bash", ["-c", `printf '%s\\0' ${commandText(words)}`], { encoding: "utf8" });
  expect(printed.split("\0").slice(0, -1)).toEqual(words);
});

test.skipIf(lacks("ssh"))("ssh reads the path of its shared connection as it is", () => {
  const temporary = join(folder, 'a "b" \\ 5%');
  vi.stubEnv("TMPDIR", temporary);
  const [ssh = "", ...args] = commandOverSsh({ kind: "ssh", host: "127.0.0.1", user: null }, ["true"]);
  // With -G, ssh prints its settings and does not connect.
  expect(execFileSync(ssh, ["-F", "none", "-G", ...args], { encoding: "utf8" })).toContain(`controlpath ${temporary}/`);
});
