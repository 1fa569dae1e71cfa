/** Serial ports: opening them, and requests to the device behind them. */

import { stat } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { isMainThread } from "node:worker_threads";
import { messageOf } from "../../../../device/errors.ts";
import { patient } from "../../../base/patience.ts";
import { loadSerialPort } from "../../../base/serial-library.ts";
import { CutterFailure } from "../cutter.ts";
import { brlttyAdvice, takenByBrltty } from "./brltty.ts";

/** An open port, until it is closed or the device is unplugged. */
export type SerialConnection = {
  /** Aborted when the port is closed, also if the device was unplugged. */
  readonly closed: AbortSignal;
  /** Calls the listener with the bytes that arrive. Returns a function that removes it. */
  onBytes(listener: (bytes: Uint8Array) => void): () => void;
  /** Resolves when all bytes have been sent. Rejects if the port is closed. */
  write(bytes: Uint8Array): Promise<void>;
  /** May be called more than once. */
  close(): Promise<void>;
};

/** The kernel may keep a port open until a silent device has taken all bytes. */
const closeMsMax = 1_000;

/** Opens a port with an exclusive lock. @throws {CutterFailure} if it is missing, in use, or not permitted */
export async function connectSerial(path: string, baudRate: number): Promise<SerialConnection> {
  // In a worker thread the library's native part crashes the whole process.
  if (!isMainThread) throw new CutterFailure("Serial ports can only be used in the main thread of a process.");
  if (await isMissing(path)) throw new CutterFailure(`There is no serial port ${path}. ${await explainMissingPort()}`);
  const SerialPort = await loadSerialPort().catch((error) => {
    throw new CutterFailure(messageOf(error));
  });
  const port = new SerialPort({ path, baudRate, autoOpen: false, lock: true });
  // Without a listener an error between two calls would end the process. Errors of a call go to its callback.
  port.on("error", () => {});
  // The port can emit `close` twice when the device is unplugged.
  const closing = new AbortController();
  port.once("close", () => closing.abort());
  await call((done) => port.open(done)).catch((error) => {
    throw new CutterFailure(`The serial port ${path} cannot be opened: ${explainOpenError(messageOf(error))}`);
  });
  return {
    closed: closing.signal,
    onBytes(listener) {
      port.on("data", listener);
      return () => port.off("data", listener);
    },
    async write(bytes) {
      if (!port.isOpen) throw new Error("its port is closed");
      await call((done) => port.write(bytes, done));
      await call((done) => port.drain(done));
    },
    async close() {
      if (port.isOpen)
        await Promise.race([call((done) => port.close(done)).catch(() => {}), sleep(closeMsMax, null, { ref: false })]);
    },
  };
}

/** Longer than any device needs to answer, so that a late answer does not count for the next request. */
const repeatMsDefault = 1_000;
/** No answer is longer. */
const answerLengthMax = 1_000;

/**
 * Sends a request, and repeats it until its answer arrives: line noise can damage both, and a device that starts ignores
 * requests.
 *
 * @param find reads the answer in what was received since the call; `null` if it is not complete
 * @throws if the port is closed, or no answer arrives until the signal is aborted
 */
export function ask<Answer>(
  port: SerialConnection,
  request: Uint8Array,
  find: (received: string) => Answer | null,
  signal: AbortSignal,
  repeatMs = repeatMsDefault,
): Promise<Answer> {
  const done = new AbortController();
  return new Promise<Answer>((resolve, reject) => {
    let received = "";
    const removeListener = port.onBytes((bytes) => {
      received = (received + Buffer.from(bytes).toString("latin1")).slice(-answerLengthMax);
      const answer = find(received);
      if (answer !== null) resolve(answer);
    });
    const send = (): void => void port.write(request).catch(reject);
    const timer = setInterval(send, patient(repeatMs));
    done.signal.addEventListener("abort", () => {
      removeListener();
      clearInterval(timer);
    });
    const giveUp = (): void => reject(new Error("it does not answer"));
    signal.addEventListener("abort", giveUp, { signal: done.signal });
    port.closed.addEventListener("abort", () => reject(new Error("it was unplugged")), { signal: done.signal });
    if (signal.aborted) giveUp();
    else send();
  }).finally(() => done.abort());
}

/** The ports of Windows, such as COM3, are not files: only opening one shows that it is missing. */
async function isMissing(path: string): Promise<boolean> {
  return !/^COM\d+$/i.test(path) && (await stat(path).catch(() => null)) === null;
}

async function explainMissingPort(): Promise<string> {
  const [taken] = await takenByBrltty();
  if (taken !== undefined) return `The program brltty has taken ${taken}. ${brlttyAdvice}`;
  return "Plug the device in, or write its port (ls /dev/serial/by-id) in the bench's file.";
}

function explainOpenError(message: string): string {
  if (message.includes("lock")) return "another program uses it. Close that program first.";
  if (message.includes("ermission"))
    return "permission denied. Add your user to the group that owns the port, usually dialout.";
  return `${message}. Unplug the device and plug it in again.`;
}

function call(start: (done: (error?: Error | null) => void) => unknown): Promise<void> {
  return new Promise((resolve, reject) => {
    start((error) => (error ? reject(error) : resolve()));
  });
}
