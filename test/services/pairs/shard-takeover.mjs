/**
 * A sharded store. Each node passes a request on to the owner of its key.
 * Bug: if the owner has been silent for two seconds, its neighbour takes the shard over. In a partition, both then serve it.
 */

import { ask, isRepaired, node, openStore, port, repeat, serve } from "../kit.mjs";

const nodes = process.env.ADRIFT_NODES.split(",");
const neighbour = nodes[(nodes.indexOf(node) + 1) % nodes.length];
const ownerOf = (path) => nodes[Number(path.split("/").at(-1)) % nodes.length];
const store = openStore();

let lastSeenMs = performance.now();
let isNeighbourDown = false;

repeat("health check", 500, async () => {
  try {
    await ask(`${neighbour}:${port}`, { method: "GET", path: "/health" }, 500);
    lastSeenMs = performance.now();
  } finally {
    const isDown = performance.now() - lastSeenMs > 2_000;
    if (isDown !== isNeighbourDown) console.log(`${neighbour} is ${isDown ? "down" : "up again"}`);
    isNeighbourDown = isDown;
  }
});

serve((request) => {
  if (request.path === "/health") return { status: 204 };
  const owner = ownerOf(request.path);
  if (owner === node) return store.handle(request);
  if (owner === neighbour && isNeighbourDown) return isRepaired ? { status: 503 } : store.handle(request);
  return ask(`${owner}:${port}`, request);
});
