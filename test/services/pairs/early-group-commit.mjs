/**
 * A store whose concurrent writes share one flush.
 * Bug: a write joins the flush that is already running, which does not cover it. A power cut then loses a confirmed write.
 */

import fs from "node:fs";
import { promisify } from "node:util";
import { isRepaired, openStore, serve } from "../kit.mjs";

const fsync = promisify(fs.fsync);
const store = openStore();

/** The running flush. `null` while there is none. */
let flushing = null;

async function commit() {
  if (isRepaired) await flushing;
  flushing ??= fsync(store.file).finally(() => {
    flushing = null;
  });
  await flushing;
}

serve(async (request) => {
  if (request.method === "GET") return store.handle(request);
  store.write([[request.path, request.body.value]]);
  await commit();
  return { status: 204 };
});
