/** A board's changes to `config.txt` and `cmdline.txt`, which the firmware of a Raspberry Pi reads. */

import type { BoardCard } from "./board-card.ts";
import { splitCommandLine } from "./firmware-files.ts";
import { type StockSystem, textOf } from "./system.ts";

const begin = "# Begin of the settings of adrift flash";
const end = "# End of the settings of adrift flash";
/** The folder `adrift` is gone after the first boot, so this comment identifies a used card. */
const boardComment = "# Board: ";
const earlierSettings = new RegExp(`\\n?${begin}[^]*?${end}\\r?\\n?`);

/** The names of the serial port on pins 8 and 10, on the various models and kernels. */
const serialConsole = /console=(serial0|ttyAMA0|ttyS[01])(,\S+)? ?/g;

/** Adds the settings of a board. Replaces those of an earlier writing of the card. */
export function withBoardSettings(
  system: StockSystem,
  { board, hasConsole }: BoardCard,
): { readonly commandLine: string; readonly configuration: string; readonly notices: readonly string[] } {
  const { line, ignored } = splitCommandLine(textOf(system, "cmdline.txt"));
  // The kernel's messages and a login stay off the line on which the board writes.
  const commandLine = hasConsole ? line.replaceAll(serialConsole, "").trimEnd() : line;
  const onAllModels = [
    // Energy-efficient Ethernet makes the link flap with some switches.
    "dtparam=eee=off",
    ...(hasConsole ? ["enable_uart=1"] : []),
  ];
  const onPi5 = [
    // Its device tree inverts the green LED, so that a leader would be dark.
    "dtparam=act_led_activelow=off",
    // Its /dev/serial0 is otherwise the debug connector.
    ...(hasConsole ? ["dtparam=uart0_console"] : []),
  ];
  const settings = [begin, `${boardComment}${board}`, "[all]", ...onAllModels, "[pi5]", ...onPi5, "[all]", end];
  return {
    commandLine,
    notices: [
      ...(ignored === "" ? [] : [`A Pi reads only one line of cmdline.txt, so the others are removed: ${ignored}`]),
      ...(commandLine === line ? [] : ["The board's events replace the serial console."]),
    ],
    configuration: `${textOf(system, "config.txt").replace(earlierSettings, "")}\n${settings.join("\n")}\n`,
  };
}

/** The board whose settings are in a `config.txt`. */
export function boardNamedIn(configuration: string): string | undefined {
  return new RegExp(`${begin}\\s+${boardComment}(\\S+)`).exec(configuration)?.[1];
}
