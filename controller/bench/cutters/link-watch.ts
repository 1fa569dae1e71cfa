/** Watches the links of cables through their cutters, to detect a cable that is pulled at a managed switch. */

import type { Cable } from "../../../hardware/bench.ts";
import type { OpenCutter } from "./cutter.ts";
import { abortedAfter, deviceMsMax } from "./deadline.ts";

/** A cable and its cutter. */
export type WatchedCable = { readonly cable: Cable; readonly cutter: OpenCutter };

const checkIntervalMs = 250;

/**
 * Calls `onChange` when a link goes up or down. Not called for the initial state, nor for cables whose cutter cannot detect
 * links. Retries if a device does not answer.
 *
 * @returns a function that ends the watch
 */
export function watchLinks(
  watched: readonly WatchedCable[],
  onChange: (cable: string, up: boolean) => void,
): () => void {
  let isEnded = false;

  async function follow({ cable, cutter }: WatchedCable): Promise<void> {
    let previous: boolean | null = null;
    while (!isEnded && cutter.hasLink !== undefined) {
      const up = await cutter.hasLink(cable, abortedAfter(deviceMsMax.cutter)).catch(() => null);
      if (isEnded) return;
      if (previous !== null && up !== null && up !== previous) onChange(cable.name, up);
      previous = up ?? previous;
      await new Promise((resolve) => setTimeout(resolve, checkIntervalMs).unref());
    }
  }

  for (const each of watched) void follow(each);
  return () => {
    isEnded = true;
  };
}
