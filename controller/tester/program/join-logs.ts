/** Joins the streams to which a program writes its log. */

import { PassThrough, type Readable } from "node:stream";

/** A longer line is broken, since readers would otherwise collect it until memory is full. */
const lineBytesMax = 64 << 10;
const lineBreak = Buffer.from("\n");

/** One stream with the bytes of all. If one has left a line open, another begins on a new line. */
export function joinLogs(streams: readonly Readable[]): Readable {
  const joined = new PassThrough();
  let open = streams.length;
  /** The stream that wrote last, and the length of its unfinished line. */
  let last: { readonly stream: Readable | null; readonly lineBytes: number } = { stream: null, lineBytes: 0 };
  for (const stream of streams) {
    stream.on("data", (bytes: Buffer) => {
      const isBroken = last.lineBytes > (last.stream === stream ? lineBytesMax : 0);
      const end = bytes.lastIndexOf(lineBreak);
      const before = isBroken ? 0 : last.lineBytes;
      last = { stream, lineBytes: end === -1 ? before + bytes.length : bytes.length - end - 1 };
      joined.write(isBroken ? Buffer.concat([lineBreak, bytes]) : bytes);
    });
    stream.once("close", () => {
      open -= 1;
      if (open === 0) joined.end();
    });
  }
  return joined;
}
