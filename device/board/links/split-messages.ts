/** Splits messages to a peer into payloads that it accepts. */

import type { PeerMessage } from "../../transport/protocol.ts";

/** Well below the receiver's limit, since sizes are estimated. */
const bytesMax = 512 * 1024;
const messagesMax = 512;

/** Splits a list of messages into as few parts as possible, in order. */
export function* splitMessages(messages: readonly PeerMessage[]): Generator<readonly PeerMessage[], void, void> {
  let start = 0;
  let bytes = 0;
  for (const [place, message] of messages.entries()) {
    const messageBytes = estimatedBytesOf(message);
    if (place > start && (bytes + messageBytes > bytesMax || place - start >= messagesMax)) {
      yield messages.slice(start, place);
      start = place;
      bytes = 0;
    }
    bytes += messageBytes;
  }
  yield start === 0 ? messages : messages.slice(start);
}

function estimatedBytesOf(message: PeerMessage): number {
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
      // Its size is unknown until it is encoded, so a command gets a payload of its own.
      return message.request.type === "command" ? bytesMax : envelopeBytes;
    default:
      return envelopeBytes;
  }
}
