import { describe, expect, it } from "vitest";
import { parseBench } from "./bench.ts";
import { panelOf } from "./panel.ts";

const panelIn = (text: string) => panelOf(parseBench(text, "bench.yaml"));

describe("the panel of a bench", () => {
  it("given no panel in the file, then the first five boards get the pins of an Uno", () => {
    const uno = { serialPort: null, buttons: [2, 3, 4, 5, 6], leds: [8, 9, 10, 11, 12], knob: "A0", servo: 7 };
    expect(panelIn("boards: 7")).toEqual(uno);
    expect(panelIn("boards: 3")).toEqual({ ...uno, buttons: [2, 3, 4], leds: [8, 9, 10] });
  });

  it("given some parts, then the others keep their defaults, unless they are left out", () => {
    expect(panelIn("boards: 3\npanel: { buttons: [A1, 7], servo: none, leds: none }")).toMatchObject({
      buttons: ["A1", 7],
      leds: [],
      knob: "A0",
      servo: null,
    });
  });

  it.each([
    ["{ buttons: [7] }", 'pin 7 twice. It is a default of "servo": give that other pins, or write "servo: none".'],
    ["{ leds: [13, 13] }", "pin 13 twice. Give each part its own pin."],
    ["{ leds: [8, 9, 10, 11] }", "The panel has 4 leds, one for each board, but the bench has 3."],
    ["{ servo: 1 }", "0 and 1 are the serial port"],
    ["{ knob: 3 }", "an analogue pin"],
  ])("given %s, then the error explains it", (panel, message) => {
    expect(() => panelIn(`boards: 3\npanel: ${panel}`)).toThrow(message);
  });
});
