/** Splits messages to a peer into payloads that it accepts. */

import type { Json } from "../../json.ts";
import type { PeerMessage } from "../protocol.ts";

/** Well below the receiver's limit, since sizes are estimated. */
const bytesMax = 512 * 1024;
const messagesMax = 512;

/** Splits a list of messages into as few parts as possible, in order. */
export function* splitMessages(messages: readonly PeerMessage[]): Generator<readonly PeerMessage[], void, void> {
  let start = 0;
  let bytes = 0;
  for (const [place, message] of messages.entries()) {
    // Escapes can make a command much larger than its estimate, so it gets a payload of its own.
    const isCommand = message.type === "forward" && message.request.type === "command";
    const messageBytes = isCommand ? bytesMax : estimatedBytesOf(message);
    if (place > start && (bytes + messageBytes > bytesMax || place - start >= messagesMax)) {
      yield messages.slice(start, place);
      start = place;
      bytes = 0;
    }
    bytes += messageBytes;
  }
  yield start === 0 ? messages : messages.slice(start);
}

/** About the size of a message on the wire. */
export function estimatedBytesOf(message: PeerMessage): number {
  const envelopeBytes = 160;
  switch (message.type) {
    case "append":
    case "fetchReply": {
      let bytes = envelopeBytes;
      for (const entry of message.entries) bytes += 48 + (entry.kind === "command" ? entry.data.length : 256);
      return bytes;
    }
    case "snapshot":
      // Quotes within the data are escaped on the wire.
      return envelopeBytes + 2 * message.data.length;
    case "forward":
      return envelopeBytes + (message.request.type === "command" ? bytesOfValue(message.request.command) : 0);
    case "forwardReply":
      return envelopeBytes + bytesOfValue(message.reply.outcome);
    default:
      return envelopeBytes;
  }
}

function bytesOfValue(value: Json | undefined): number {
  if (typeof value === "string") return 8 + value.length;
  if (typeof value !== "object" || value === null) return 8;
  let bytes = 8;
  for (const item of Object.values(value)) bytes += bytesOfValue(item);
  return bytes;
}
