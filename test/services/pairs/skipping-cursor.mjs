/**
 * Replicas poll the primary's log on a timer, and advance their cursor by the records in each response.
 * Bug: when noise or a partition delays a response, two polls fetch the same records. The cursor then skips others, until a restart.
 */

import { isPrimary, isRepaired, openStore, primary, serve, serveReplica } from "../kit.mjs";

function lead() {
  const store = openStore();
  serve((request) => {
    const [, from] = /^\/log\?from=(\d+)$/.exec(request.path) ?? [];
    return from === undefined ? store.handle(request) : { status: 200, body: store.records.slice(Number(from)) };
  });
}

async function poll(replica) {
  const from = replica.length;
  try {
    const response = await fetch(`http://${primary}/log?from=${from}`, { signal: AbortSignal.timeout(2_000) });
    const records = await response.json();
    if (isRepaired && from !== replica.length) return;
    replica.apply(records);
  } catch (error) {
    console.error(`poll from record ${from} failed: ${error.message}`);
  }
}

if (isPrimary) lead();
else setInterval(poll, 250, serveReplica());
