/** Replicas poll the primary's log only every 30 s. This service has no bug: it is slow, and must stay valid. */

import { ask, isPrimary, openStore, primary, repeat, serve, serveReplica } from "../kit.mjs";

if (isPrimary) {
  const store = openStore();
  serve((request) => {
    if (request.path !== "/log") return store.handle(request);
    return { status: 200, body: store.records.slice(request.body.from) };
  });
} else {
  const replica = serveReplica();
  repeat("poll", 30_000, async () => {
    const { body: records } = await ask(primary, { method: "POST", path: "/log", body: { from: replica.length } });
    replica.apply(records);
    console.log(`fetched ${records.length} records`);
  });
}
