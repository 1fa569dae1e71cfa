import { expect, test } from "vitest";
import { piecesPerWindow, TransferWindow } from "./window.ts";

/** Fetches pieces for ten virtual seconds, through a bottleneck with this rate. */
function fetchThrough(bytesPerMs: number, roundTripMs: number) {
  const window = new TransferWindow();
  const inFlight: { bytes: number; inFlightBytes: number; sentMs: number; arrivesMs: number }[] = [];
  let [nowMs, idleFromMs, requested, received, queueMsMax] = [0, 0, 0, 0, 0];
  while (nowMs < 10_000) {
    while (requested - received < window.bytes) {
      const bytes = Math.max(4_096, Math.floor(window.bytes / piecesPerWindow));
      requested += bytes;
      idleFromMs = Math.max(idleFromMs, nowMs) + bytes / bytesPerMs;
      queueMsMax = Math.max(queueMsMax, idleFromMs - nowMs);
      inFlight.push({ bytes, inFlightBytes: requested - received, sentMs: nowMs, arrivesMs: idleFromMs + roundTripMs });
    }
    const piece = inFlight.shift();
    nowMs = piece.arrivesMs;
    received += piece.bytes;
    window.record(piece.inFlightBytes, piece.sentMs, nowMs);
  }
  return { bytesPerMs: received / nowMs, queueMsMax };
}

test("distance alone does not slow a transfer", () => {
  expect(fetchThrough(12_500, 50).bytesPerMs).toBeGreaterThan(5_000);
});

test("late replies shrink the window only if they persist", () => {
  const window = new TransferWindow();
  window.record(100_000, 0, 50);
  for (let sentMs = 0; sentMs < 1_000; sentMs += 10) window.record(100_000, sentMs, sentMs + 300);
  expect(window.bytes).toBe(180_000);
  window.record(100_000, 3_000, 3_300);
  expect(window.bytes).toBe(30_000);
});

test.each([
  [125, 1],
  [125, 50],
  [1_250, 1],
  [1_250, 50],
])("a link of %d kB/s with a round trip of %d ms is used fully, with a short queue", (rate, roundTripMs) => {
  const { bytesPerMs, queueMsMax } = fetchThrough(rate, roundTripMs);
  expect(bytesPerMs).toBeGreaterThan(0.9 * rate);
  expect(queueMsMax).toBeLessThan(125);
});
