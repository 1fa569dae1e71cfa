import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { temporaryFolder } from "../../test/folders.fixture.ts";
import { decodeText, readTextFile, skimTextFile, TextFileError } from "./text-file.ts";

const text = "name: “Zoë” – 5 µs 🙂\r\n";

it.each([
  ["UTF-8", (written: string) => Buffer.from(written)],
  ["UTF-16, little-endian", (written: string) => Buffer.from(written, "utf16le")],
  ["UTF-16, big-endian", (written: string) => Buffer.from(written, "utf16le").swap16()],
])("%s is decoded by its byte order mark", (_, encode) => {
  expect(decodeText(encode(`\ufeff${text}`), "a.yaml")).toBe(text);
  expect(decodeText(encode(""), "a.yaml")).toBe("");
});

it("a file in Windows-1252 is refused with its line, but can be searched", () => {
  const path = join(temporaryFolder(), "ansi.yaml");
  writeFileSync(path, "boards: 3\r\nname: Zoë\r\n", "latin1");
  expect(() => readTextFile(path)).toThrow(`${path}: line 2 is not valid UTF-8. Save the file as UTF-8.`);
  expect(skimTextFile(path)).toBe("boards: 3\r\nname: Zo\ufffd\r\n");
});

it("a file is read up to its limit, and refused above it", () => {
  const path = join(temporaryFolder(), "large.yaml");
  writeFileSync(path, "é".repeat(51_200));
  expect(readTextFile(path, 102_400)).toBe("é".repeat(51_200));
  expect(() => readTextFile(path, 101_376)).toThrow(`${path}: it is larger than 99 KiB`);
});

it.runIf(existsSync("/dev/zero"))("a device without an end is refused", () => {
  expect(() => readTextFile("/dev/zero")).toThrow(TextFileError);
});
