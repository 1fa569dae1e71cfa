import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { encodeConsoleLine } from "../../../device/transport/console-codec.ts";
import { ConsoleLines, type ConsoleStatus, readSerialConsole } from "./serial-console.ts";

const status: ConsoleStatus = {
  board: "pi-1",
  boot: 1_795_382_081,
  seq: 40,
  role: "leader",
  term: 7,
  leader: "pi-1",
  commitIndex: 91,
  carrier: false,
  atUs: 40_123_456,
};
const line = (seq: number): string => `${encodeConsoleLine({ ...status, seq })}\n`;
const bytes = (text: string): Uint8Array => Buffer.from(text, "latin1");

it("given a line that cannot even be tried, then the trouble is reported, once", async () => {
  const troubles: (string | null)[] = [];
  const onTrouble = (trouble: string | null) => troubles.push(trouble);
  const reader = readSerialConsole({ path: "", onTrouble, onStatus: () => undefined });
  await expect.poll(() => troubles).toEqual([expect.stringContaining("path")]);
  await reader.close();
});

describe("lines from a serial console", () => {
  it("given the line shown in the reference, then it is parsed", () => {
    const shown =
      '{"v":1,"crc":"8b2e3bf9","board":"pi-1","boot":1795382081,"seq":40,"role":"leader","term":7,"leader":"pi-1","commitIndex":91,"carrier":false,"atUs":40123456}';
    expect(encodeConsoleLine(status)).toBe(shown);
    expect(new ConsoleLines().take(bytes(`${shown}\r\n`))).toEqual([status]);
  });

  it("given lines in pieces of any size with noise between them, then exactly the lines are parsed", async () => {
    // Noise that resembles a line has a wrong checksum.
    const noise = fc.uint8Array({ maxLength: 700 }).map((each) => Buffer.from(each).toString("latin1"));
    await fc.assert(
      fc.property(fc.array(noise, { maxLength: 6 }), fc.array(fc.integer({ min: 1, max: 400 })), (noises, sizes) => {
        const text = noises.map((each, at) => `${each}\n${line(at)}`).join("");
        const lines = new ConsoleLines();
        const read: number[] = [];
        let at = 0;
        for (let piece = 0; at < text.length; piece += 1) {
          const size = sizes[piece % Math.max(1, sizes.length)] ?? text.length;
          read.push(...lines.take(bytes(text.slice(at, at + size))).map(({ seq }) => seq));
          at += size;
        }
        expect(read).toEqual(noises.map((_, seq) => seq));
      }),
      { numRuns: 60 },
    );
  });

  it("given a line with any one character damaged, then it is dropped", () => {
    const text = line(1);
    for (let at = 0; at < text.length - 1; at += 1) {
      const damaged = text.slice(0, at) + String.fromCharCode(text.charCodeAt(at) ^ 1) + text.slice(at + 1);
      expect(new ConsoleLines().take(bytes(damaged))).toEqual([]);
    }
  });

  it("given an endless line, then memory stays bounded, and the next line is parsed", () => {
    const lines = new ConsoleLines();
    for (let piece = 0; piece < 1_000; piece += 1) expect(lines.take(new Uint8Array(1_000).fill(120))).toEqual([]);
    expect(lines.take(bytes(`\n${line(9)}`))).toMatchObject([{ seq: 9 }]);
  });
});
