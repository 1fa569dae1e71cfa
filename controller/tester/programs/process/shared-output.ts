/** Separates the two things on the standard output of a server in virtual time: its own log, and the preload's lines. */

import { PassThrough, type Readable } from "node:stream";

/** Begins each line of the preload, even within a line of the log. */
const mark = "\0adrift\0";

/** Returns the log, which ends with `output`. `onMessages` gets the other text in pieces, with its line ends. */
export function splitOutput(output: Readable, onMessages: (text: string) => void): Readable {
  const log = new PassThrough();
  let isInMessage = false;
  /** The end of the text so far, if it may be the beginning of a mark. */
  let held = "";
  output.setEncoding("utf8").on("data", (chunk: string) => {
    let text = held + chunk;
    held = "";
    while (text !== "") {
      const end = text.indexOf(isInMessage ? "\n" : mark);
      if (end === -1) break;
      if (isInMessage) onMessages(text.slice(0, end + 1));
      else if (end > 0) log.write(text.slice(0, end));
      text = text.slice(end + (isInMessage ? 1 : mark.length));
      isInMessage = !isInMessage;
    }
    const last = text.slice(text.lastIndexOf("\0"));
    if (!isInMessage && mark.startsWith(last)) held = last;
    if (text.length === held.length) return;
    if (isInMessage) onMessages(text);
    else log.write(text.slice(0, text.length - held.length));
  });
  output.once("close", () => log.end(held));
  return log;
}
