/**
 * Avoids a leak in mqtt-packet 9, the encoder of MQTT.js and Aedes. It caches the encoding of each packet length below 16,384
 * for ever, as a slice of Node's buffer pool. Each slice retains a slab, which adds up to 128 MiB on Node 20 and 1 GiB on
 * Node 26. Lengths that are encoded together share their slabs.
 */

import { writeToStream } from "mqtt-packet";

const cachedBelow = 16_384;
const lengthsPerBlock = 128;
/** A publication at QoS 0 has the length of its topic, the topic and the payload. */
const topicLengthBytes = 2;

const filledBlocks = new Set<number>();
/** The encoder needs only this method of a stream. */
const nowhere = { write: () => true } as unknown as Parameters<typeof writeToStream>[1];

/** Call before a publication is encoded. Caches its length together with the neighbouring ones. */
export function cacheLengthOf(topic: string, payload: string | Buffer): void {
  // Our topics and texts are ASCII.
  const length = topicLengthBytes + topic.length + payload.length;
  const first = length - (length % lengthsPerBlock);
  if (length >= cachedBelow || filledBlocks.has(first)) return;
  filledBlocks.add(first);
  const bytes = Buffer.alloc(first + lengthsPerBlock);
  for (let each = first; each < first + lengthsPerBlock; each += 1) {
    const filler = bytes.subarray(topicLengthBytes, each);
    writeToStream({ cmd: "publish", topic: "", payload: filler, qos: 0, dup: false, retain: false }, nowhere);
  }
}
