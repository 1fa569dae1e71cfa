import { expect, test } from "vitest";
import { dialects } from "./usb-relay.ts";

const { lines, bytes, frame } = dialects;

test("given complete status lines with any spacing, then the last one about a relay counts", () => {
  expect(lines.stateIn("CH1: OFF\r\nCH2: ON \r\n", 2)).toBe(true);
  expect(lines.stateIn("CH1:OFF \r\nCH2:ON\r\n", 1)).toBe(false);
  expect(lines.stateIn("CH1: ON\r\nCH1: OFF\r\n", 1)).toBe(false);
});

test("given an incomplete line, another relay or invalid text, then the state is unknown", () => {
  for (const text of ["", "CH1: O", "CH1: ON", "CH2: ON\r\n", "CH1: MAYBE\r\n", "\x00\xffCH1 ON\n"]) {
    expect(lines.stateIn(text, 1)).toBeNull();
  }
});

test("given a byte for each relay, then too few bytes, text and an echo are no answer", () => {
  expect([1, 2, 3].map((relay) => bytes.stateIn("\x00\x01", relay))).toEqual([false, true, null]);
  for (const text of ["CH1: ON\r\n", "\xff", "\xa0\x01\x01\xa2"]) expect(bytes.stateIn(text, 1)).toBeNull();
});

test("given a frame, then another relay, a wrong sum, an echo and a contradiction are no answer", () => {
  const [on, off] = ["\xa0\x02\x01\xa3", "\xa0\x02\x00\xa2"];
  expect([frame.stateIn(`\x00${on}`, 2), frame.stateIn(off, 2)]).toEqual([true, false]);
  for (const text of ["\xa0\x01\x01\xa2", "\xa0\x02\x01\xa4", "\xa0\x02\x05\xa7", on + off]) {
    expect(frame.stateIn(text, 2)).toBeNull();
  }
});
