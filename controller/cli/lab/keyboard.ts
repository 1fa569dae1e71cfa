/** Reads single keys from the terminal. */

import type { ReadStream } from "node:tty";
import type { Keyboard } from "../../course/terminal/loop.ts";

const ctrlC = "\u0003";

/** Switches the terminal to raw mode until `close`. Ctrl-C still interrupts the command. */
export function openKeyboard(input: ReadStream): Keyboard & { close(): void } {
  const keys: string[] = [];
  const onData = (data: Buffer): void => {
    for (const key of data.toString()) {
      // A real signal would kill the process on Windows, and leave the terminal in raw mode.
      if (key === ctrlC) process.emit("SIGINT", "SIGINT");
      else keys.push(key.toLowerCase());
    }
  };
  input.setRawMode(true);
  input.on("data", onData);
  return {
    read: () => keys.shift() ?? null,
    close() {
      input.off("data", onData);
      input.setRawMode(false);
      input.pause();
    },
  };
}
