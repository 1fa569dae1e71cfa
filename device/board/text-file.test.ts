import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { temporaryFolder } from "../../test/folders.fixture.ts";
import { decodeText, FileTooLargeError, readTextFile } from "./text-file.ts";

const text = "name: “Zoë” – 5 µs 🙂\r\n";

it.each([
  ["UTF-8", (written: string) => Buffer.from(written)],
  ["UTF-16, little-endian", (written: string) => Buffer.from(written, "utf16le")],
  ["UTF-16, big-endian", (written: string) => Buffer.from(written, "utf16le").swap16()],
])("%s is decoded with and without a byte order mark", (_, encode) => {
  expect(decodeText(encode(text))).toBe(text);
  expect(decodeText(encode(`\ufeff${text}`))).toBe(text);
  expect(decodeText(encode(""))).toBe("");
});

it("bytes that are not UTF-8 are decoded as Windows-1252", () => {
  expect(decodeText(Buffer.from("\x93Zo\xeb\x94\xa0\x96", "latin1"))).toBe("“Zoë”\u00a0–");
});

it("a file is read up to its limit, and refused above it", () => {
  const path = join(temporaryFolder(), "large.yaml");
  writeFileSync(path, "é".repeat(51_200));
  expect(readTextFile(path, 102_400)).toBe("é".repeat(51_200));
  expect(() => readTextFile(path, 101_376)).toThrow(`${path}: it is larger than 99 KiB`);
});

it.runIf(existsSync("/dev/zero"))("a device without an end is refused", () => {
  expect(() => readTextFile("/dev/zero")).toThrow(FileTooLargeError);
});
