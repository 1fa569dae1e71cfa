import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { beforeEach, expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { LogFile } from "./log-file.ts";

let folder: string;
let out: PassThrough;
let err: PassThrough;
beforeEach(() => {
  folder = temporaryFolder();
  out = new PassThrough();
  err = new PassThrough();
});

test("given a board that fails, then the last errors contain the reason in its log, once", async () => {
  const log = new LogFile(join(folder, "log"));
  log.follow(out, err);
  out.write('{"level":"info","msg":"started"}\n{"level":"fatal","reason":"log-1 is ');
  out.write('damaged","msg":"this board cannot continue"}\n');
  err.write("log-1 is damaged\n\nand more\n");
  await expect.poll(() => log.lastErrors).toEqual(["log-1 is damaged", "and more"]);
  expect(readFileSync(log.path, "utf8")).toContain("cannot continue");
});

test("given that the file cannot be written, then the errors are still collected", async () => {
  const log = new LogFile(join(folder, "missing", "log"));
  log.follow(out, err);
  err.write("still collected\n");
  await expect.poll(() => log.lastErrors).toEqual(["still collected"]);
});

test("given a full log that cannot be renamed for a while, then no line is lost", () => {
  const [path, before] = [join(folder, "log"), join(folder, "log.before")];
  writeFileSync(path, Buffer.alloc(4 << 20));
  mkdirSync(before);
  new LogFile(path).follow(out, null);
  out.emit("data", Buffer.from("one"));
  rmSync(before, { recursive: true });
  out.emit("data", Buffer.from("two"));
  expect([before, path].map((file) => readFileSync(file, "utf8").slice(-3))).toEqual(["one", "two"]);
});
