/** Fetches the text of one transfer from a board, with several requests in flight. See `docs/internals/encodings.md`. */

import { createHash, randomInt } from "node:crypto";
import { isText, type Json, objectOr } from "../../../../device/json.ts";
import { type ConnectedClient, DefiniteError, IndefiniteError } from "../../../../device/mqtt/client.ts";
import { pieceBytesMax, type RequestedRecords } from "../../../../device/transport/envelope.ts";
import { piecesPerWindow, TransferWindow } from "./window.ts";

/** A transfer has failed, and another attempt may succeed. */
export class TransferFailure extends Error {}

/** Whether an error is worth another attempt. */
export function isTransient(error: unknown): error is Error {
  return error instanceof TransferFailure || error instanceof DefiniteError || error instanceof IndefiniteError;
}

const pieceBytesMin = 4 * 1_024;
/** A board drops a transfer after a minute without a request, and the caller may pause for longer. */
const keepAliveMs = 20_000;

/** Yields the pieces in order: of the state, or of `records`. They are verified only once the generator has ended. */
export async function* transferText(
  client: Pick<ConnectedClient, "inquire">,
  board: string,
  records?: RequestedRecords,
): AsyncGenerator<string, void> {
  const transfer = randomInt(2 ** 47);
  const hash = createHash("sha256");
  const window = new TransferWindow();
  const inFlight: Promise<Json>[] = [];
  let requested = 0;
  let received = 0;

  const request = (bytesMax: number): Promise<Json> => {
    const piece = { position: requested, bytesMax, received, ...(requested === 0 && records && { records }) };
    requested += bytesMax;
    return client.inquire({ board, ask: { type: "backup", transfer, ...piece } });
  };
  const requestPiece = (): void => {
    const share = Math.floor(window.bytes / piecesPerWindow);
    const reply = request(Math.min(Math.max(share, pieceBytesMin), pieceBytesMax));
    const inFlightBytes = requested - received;
    const sentMs = performance.now();
    reply.then(() => window.record(inFlightBytes, sentMs, performance.now()), ignore);
    inFlight.push(reply);
  };

  const keepAlive = setInterval(() => received > 0 && request(0).catch(ignore), keepAliveMs);
  try {
    for (;;) {
      // Only the first request names the records, so no other may overtake it.
      while (inFlight.length === 0 || (received > 0 && requested - received < window.bytes)) requestPiece();
      const { text, sha256 } = objectOr(await inFlight.shift());
      if (!isText(text)) break;
      hash.update(text);
      received += text.length;
      yield text;
      if (sha256 === null) continue;
      if (sha256 === hash.digest("hex")) return;
      break;
    }
    throw new TransferFailure(`The data of ${board} was damaged on its way.`);
  } finally {
    clearInterval(keepAlive);
  }
}

/** A failed request matters only when its piece is due. */
function ignore(): void {}
