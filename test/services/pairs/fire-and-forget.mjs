/**
 * Each node accepts writes, and passes them on to the others, as in the guide.
 * Bug: it sends each write only once. A node that is cut off or down never gets it.
 */

import express from "express";
import pino from "pino";
import { isRepaired, openStore, peers, port, repeat } from "../kit.mjs";

const logger = pino({ base: null });
const store = openStore();

/** Returns whether the peer has stored the records. */
async function replicate(peer, records) {
  const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(records) };
  try {
    return (await fetch(`http://${peer}/records`, { ...request, signal: AbortSignal.timeout(300) })).ok;
  } catch (error) {
    logger.warn({ peer, reason: error.message }, "replication failed");
    return false;
  }
}

function keepInSync(peer) {
  let confirmed = 0;
  repeat(`replication to ${peer}`, 200, async () => {
    const records = store.records.slice(confirmed, confirmed + 500);
    if (records.length > 0 && (await replicate(peer, records))) confirmed += records.length;
  });
}

if (isRepaired) for (const peer of peers) keepInSync(peer);

const app = express().use(express.json());
app.get("/keys/:key", ({ path }, response) => response.json({ value: store.values.get(path) ?? null }));
app.put("/keys/:key", async ({ path, body }, response) => {
  const records = [[path, body.value]];
  store.append(records);
  if (!isRepaired) await Promise.all(peers.map((peer) => replicate(peer, records)));
  response.status(204).end();
});
app.post("/records", ({ body: records }, response) => {
  store.append(records.filter(([path]) => !store.values.has(path)));
  response.status(204).end();
});
app.listen(port, () => logger.info({ port }, "listening"));
