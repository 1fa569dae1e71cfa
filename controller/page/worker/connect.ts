import type { FromWorker, ToWorker } from "./protocol.ts";

type Part = new (
  reply: (message: FromWorker) => void,
  later: (callback: () => void) => void,
) => { receive(message: ToWorker): void };

/** Creates a part of the worker, and passes the page's messages to it. */
export function connect(Part: Part): void {
  const part = new Part(
    (message) => postMessage(message),
    (callback) => setTimeout(callback),
  );
  addEventListener("message", ({ data }: MessageEvent<ToWorker>) => part.receive(data));
}
