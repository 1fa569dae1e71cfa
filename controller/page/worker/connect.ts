import type { FromWorker, ToWorker } from "./protocol.ts";

/** Sends a message to the page. */
export function reply(message: FromWorker): void {
  postMessage(message);
}

/** Defers a function until the pending messages have been handled. */
export function later(callback: () => void): void {
  setTimeout(callback);
}

/** Passes the page's messages to a receiver. */
export function connect(receiver: { receive(message: ToWorker): void }): void {
  addEventListener("message", ({ data }: MessageEvent<ToWorker>) => receiver.receive(data));
}
