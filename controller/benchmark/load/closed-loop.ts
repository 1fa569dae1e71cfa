/** A closed loop: a fixed number of operations is in flight, and each one that ends is followed by the next. */

import { Latencies } from "./latencies.ts";
import type { LoadClient } from "./load-client.ts";
import type { HistoryRecorder } from "./recorder.ts";

/** The settings of the loop. */
export type LoopSettings = {
  readonly operation: "write" | "read";
  readonly inFlight: number;
  readonly durationMs: number;
  readonly keys: number;
  readonly valueBytes: number;
};

/** The result. Only operations that ended within `durationMs` count. */
export type LoopResult = {
  readonly operations: number;
  /** Operations that failed, or whose outcome is unknown. */
  readonly failed: number;
  /** The requested duration, or the time until the first acknowledgement if that came later. */
  readonly durationMs: number;
  readonly p50Us: number | null;
  readonly p99Us: number | null;
};

/** The number at the beginning of the last value, which makes each value unique. */
let values = 0;

/** Runs the loop to its end. */
export async function runLoop(
  client: LoadClient,
  recorder: HistoryRecorder | null,
  settings: LoopSettings,
): Promise<LoopResult> {
  const { operation, inFlight, durationMs, keys, valueBytes } = settings;
  const latencies = new Latencies();
  const begunMs = performance.now();
  let endMs = begunMs + durationMs;
  let failed = 0;

  async function runSlot(): Promise<void> {
    while (performance.now() < endMs) {
      const key = `k${Math.floor(Math.random() * keys)}`;
      const startMs = performance.now();
      const succeeded =
        operation === "write" ? await write(client, recorder, key, valueBytes) : await read(client, recorder, key);
      const doneMs = performance.now();
      // A system that stalls for a whole round must still get a figure.
      if (succeeded && latencies.count === 0) endMs = Math.max(endMs, doneMs);
      if (!succeeded) failed += 1;
      else if (doneMs <= endMs) latencies.add(1_000 * (doneMs - startMs));
    }
  }

  await Promise.all(Array.from({ length: inFlight }, runSlot));
  const [p50Us = null, p99Us = null] = latencies.quantiles([0.5, 0.99]);
  return { operations: latencies.count, failed, durationMs: endMs - begunMs, p50Us, p99Us };
}

/** Writes a new value. Returns whether it was acknowledged. */
export async function write(
  client: LoadClient,
  recorder: HistoryRecorder | null,
  key: string,
  valueBytes: number,
  onAcknowledged: (leader: string | null) => void = () => undefined,
): Promise<boolean> {
  values += 1;
  const number = values;
  const record = recorder?.begin({ op: "write", key, value: number }) ?? null;
  try {
    const leader = await client.write(key, valueText(number, valueBytes));
    record?.ok();
    onAcknowledged(leader);
    return true;
  } catch {
    record?.info();
    return false;
  }
}

async function read(client: LoadClient, recorder: HistoryRecorder | null, key: string): Promise<boolean> {
  const record = recorder?.begin({ op: "read", key }) ?? null;
  let value: string | null;
  try {
    value = await client.read(key);
  } catch {
    record?.fail();
    return false;
  }
  const number = value === null ? null : numberIn(value);
  record?.ok(number);
  return true;
}

const filling = ".";

function valueText(number: number, valueBytes: number): string {
  return `${number}`.padEnd(valueBytes, filling);
}

/** The number at the beginning of a value. @throws if the value is corrupted */
function numberIn(value: string): number {
  const number = Number.parseInt(value, 10);
  if (value === valueText(number, value.length)) return number;
  throw new Error(`Read a value that was never written: "${value.slice(0, 40)}".`);
}
