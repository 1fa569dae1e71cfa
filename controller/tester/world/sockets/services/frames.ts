/** The framing that ZooKeeper and Kafka share. */

import { FrameSplitter } from "../../../../../device/gateway/frames.ts";

/** The default limit of a Kafka broker. */
const frameBytesMax = 100 << 20;

/** Returns a function that takes the next bytes, and returns the frames that they complete. It throws at an impossible length. */
export function createSplitter(): (bytes: Uint8Array) => readonly Uint8Array[] {
  const splitter = new FrameSplitter(frameBytesMax);
  return (bytes) => {
    const frames = splitter.add(bytes);
    if (splitter.refusedLength !== null) throw new Error("The length of a frame is impossible.");
    return frames;
  };
}
