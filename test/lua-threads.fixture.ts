/** Real threads with Lua, for tests that run from the sources. */

import { setImmediate as nextTurn } from "node:timers/promises";
import { programFolder, Threads } from "../device/board/gateways/threads.ts";
import type { Thread } from "../device/gateway/gateway.ts";
import type { Json } from "../device/json.ts";
import { bundleLua } from "../scripts/programs.mjs";

let bundled: Promise<string> | undefined;

/**
 * Bundles `lua.mjs` once, where boards that run from their sources find it too. `start` of the result is a gateway's
 * `startThread`. Call `close` after the test.
 */
export async function luaThreads(): Promise<Threads> {
  bundled ??= bundleLua(programFolder);
  await bundled;
  return new Threads();
}

/** Waits for a thread's next message. The event loop runs meanwhile, since it reports the end of a thread. */
export async function nextMessage(thread: Thread): Promise<Json> {
  for (;;) {
    const message = thread.receive();
    if (message !== undefined) return message;
    await nextTurn();
  }
}
