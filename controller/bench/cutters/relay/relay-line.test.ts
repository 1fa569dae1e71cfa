import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decodeLine, encodeLine, textsIn } from "./relay-line.ts";

const text = fc
  .string({ unit: "binary-ascii", minLength: 1, maxLength: 60 })
  .map((each) => each.replaceAll(/[^ -~]/g, "x"));

describe("a line of the relay firmware", () => {
  test("has the checksum that the CRC catalogue gives for IBM-3740", () => {
    expect(encodeLine("123456789")).toBe("123456789*29B1\n");
  });

  test("given any text, when it is encoded and decoded, then it is unchanged", async () => {
    await fc.assert(fc.property(text, (each) => decodeLine(encodeLine(each).slice(0, -1)) === each));
  });

  test("given a line with one changed character, then it is rejected as damaged", async () => {
    await fc.assert(
      fc.property(text, fc.nat(), fc.integer({ min: 1, max: 127 }), (each, place, change) => {
        const line = encodeLine(each).slice(0, -1);
        const at = place % line.length;
        const damaged = line.slice(0, at) + String.fromCharCode(line.charCodeAt(at) ^ change) + line.slice(at + 1);
        expect(decodeLine(damaged)).toBeNull();
      }),
    );
  });

  test("given complete, damaged and incomplete lines, then the texts of the complete ones are read", async () => {
    await fc.assert(
      fc.property(fc.array(text, { maxLength: 5 }), (texts) => {
        expect(textsIn(`#*0000\n${texts.map(encodeLine).join("")}${encodeLine("next").slice(0, -1)}`)).toEqual(texts);
      }),
    );
  });
});
