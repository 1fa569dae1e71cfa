/** The control panel in `bench.yaml`: an Arduino with StandardFirmata, and the pins of its parts. */

import * as z from "zod";
import type { Bench, Panel, PanelPin } from "./model.ts";
import type { Problems } from "./yaml-file.ts";

/** The wiring of `wiring/panel.svg`. */
const uno = { buttons: [2, 3, 4, 5, 6], leds: [8, 9, 10, 11, 12], knob: "A0", servo: 7 } as const;

const aPin = "a pin: a number from 2 to 127 (0 and 1 are the serial port), or A0 to A15";
const analogPin = z.string({ error: aPin }).regex(/^A(?:1[0-5]|[0-9])$/, { error: aPin });
const pin = z.union([z.int({ error: aPin }).min(2, { error: aPin }).max(127, { error: aPin }), analogPin], {
  error: aPin,
});
const none = z.literal("none");
const pins = z.union([z.array(pin).max(32), none], { error: "a list of pins, such as [2, 3, 4], or none" });

/** The keys of `panel` that name pins. */
export const panelParts = {
  buttons: pins.optional().describe("The pins of the buttons, in the order of the boards; by default 2 to 6"),
  leds: pins.optional().describe("The pins of the LEDs, in the order of the boards; by default 8 to 12"),
  knob: z
    .union([analogPin, none], { error: "an analogue pin, A0 to A15, or none" })
    .optional()
    .describe("The pin of the knob for packet loss; by default A0"),
  servo: z
    .union([pin, none], { error: `${aPin}; or none` })
    .optional()
    .describe("The pin of the servo that shows answers a second; by default 7"),
};

type PanelEntry = z.output<z.ZodObject<typeof panelParts>> & { readonly serialPort?: string | undefined };

/** The panel of a bench. Without one in its file, the default for an Uno. */
export function panelOf({ panel, boards }: Pick<Bench, "panel" | "boards">): Panel {
  return panel ?? withDefaults({}, boards.length);
}

/** Fills in the defaults, and checks that no pin is used twice. */
export function resolvePanel(entry: PanelEntry, boards: number, problems: Problems): Panel {
  const panel = withDefaults(entry, boards);
  for (const part of ["buttons", "leds"] as const) {
    const { length } = panel[part];
    if (length <= boards) continue;
    problems.add(["panel", part], `The panel has ${length} ${part}, one for each board, but the bench has ${boards}.`);
  }
  const users = new Map<PanelPin, PanelPart>();
  for (const { part, pin: used } of pinsOf(panel)) {
    const other = users.get(used);
    users.set(used, part);
    if (other === undefined) continue;
    const unwritten = [part, other].find((each) => entry[each] === undefined);
    const advice =
      unwritten === undefined
        ? "Give each part its own pin."
        : `It is a default of "${unwritten}": give that other pins, or write "${unwritten}: none".`;
    problems.add(["panel", part === unwritten ? other : part], `The panel uses pin ${used} twice. ${advice}`);
  }
  return panel;
}

/** A kind of part, by its key in the file. */
export type PanelPart = keyof typeof panelParts;

/** All pins that a panel uses. */
export function pinsOf(panel: Panel): readonly { readonly part: PanelPart; readonly pin: PanelPin }[] {
  const parts = ["buttons", "leds", "knob", "servo"] as const;
  return parts.flatMap((part) => [panel[part] ?? []].flat().map((used) => ({ part, pin: used })));
}

function withDefaults(entry: PanelEntry, boards: number): Panel {
  const { buttons = uno.buttons.slice(0, boards), leds = uno.leds.slice(0, boards) } = entry;
  const { serialPort = null, knob = uno.knob, servo = uno.servo } = entry;
  return {
    serialPort,
    buttons: buttons === "none" ? [] : buttons,
    leds: leds === "none" ? [] : leds,
    knob: knob === "none" ? null : knob,
    servo: servo === "none" ? null : servo,
  };
}
