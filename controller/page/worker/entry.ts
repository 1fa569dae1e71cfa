/** The worker's entry point. */

import type { ToWorker } from "./protocol.ts";
import { Runs } from "./runs.ts";

const runs = new Runs(
  (message) => postMessage(message),
  (callback) => setTimeout(callback),
);

addEventListener("message", ({ data }: MessageEvent<ToWorker>) => runs.receive(data));
