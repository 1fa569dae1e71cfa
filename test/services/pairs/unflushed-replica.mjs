/**
 * The primary sends each replica the records that it has not yet confirmed, and all of them after a restart.
 * Bug: a replica confirms records at once, and flushes once a second. After its power cut, it lacks them until the primary restarts.
 */

import fs from "node:fs";
import { ask, isPrimary, isRepaired, openStore, peers, primary, repeat, serve } from "../kit.mjs";

const store = openStore();

function replicateTo(peer) {
  let confirmed = 0;
  repeat(`replication to ${peer}`, 100, async () => {
    const records = store.records.slice(confirmed, confirmed + 500);
    if (records.length === 0) return;
    await ask(peer, { method: "POST", path: "/records", body: records });
    confirmed += records.length;
  });
}

function receive(records) {
  store.write(records.filter(([path]) => !store.values.has(path)));
  if (isRepaired) fs.fsyncSync(store.file);
  return { status: 204 };
}

if (isPrimary) {
  for (const peer of peers) replicateTo(peer);
  serve(store.handle);
} else {
  repeat("flush", 1_000, () => fs.fsyncSync(store.file));
  serve((request) => {
    if (request.path === "/records") return receive(request.body);
    return request.method === "GET" ? store.handle(request) : ask(primary, request);
  });
}
