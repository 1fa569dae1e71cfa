/**
 * Replicas serve reads from memory under a lease of 10 s. The primary confirms a write once each replica has it, or has lost its lease.
 * Bug: a replica keeps its lease while it cannot renew it. After a partition or a pause of over 10 s, it serves old values.
 */

import { setTimeout as sleep } from "node:timers/promises";
import {
  ask,
  isPrimary,
  isRepaired,
  node,
  openStore,
  peers,
  port,
  primary,
  repeat,
  serve,
  valueResponse,
} from "../kit.mjs";

const leaseMs = 10_000;

function lead() {
  const store = openStore();
  const leaseFor = (length) => ({ length, endMs: performance.now() + leaseMs });
  // The last process may have granted a lease just before it stopped.
  const leases = new Map(peers.map((peer) => [peer, leaseFor(0)]));

  /** How many records all holders of a lease have. */
  function sharedLength() {
    const valid = [...leases.values()].filter(({ endMs }) => performance.now() <= endMs);
    return Math.min(store.records.length, ...valid.map(({ length }) => length));
  }

  function renew({ address, length }) {
    leases.set(address, leaseFor(length));
    const pending = store.records.slice(sharedLength()).map(([path]) => path);
    return { status: 200, body: { records: store.records.slice(length), pending } };
  }

  serve(async (request) => {
    if (request.path === "/lease") return renew(request.body);
    const response = store.handle(request);
    // A read waits too, since a replica could still return an older value after it.
    const length = store.records.findLastIndex(([path]) => path === request.path) + 1;
    while (sharedLength() < length) await sleep(50);
    return response;
  });
}

function follow() {
  const values = new Map();
  let length = 0;
  /** `pending` has the keys whose latest values some replica may lack. `null` before the first grant. */
  let lease = null;

  repeat("renewal", 150, async () => {
    const endMs = performance.now() + leaseMs;
    const { body } = await ask(primary, {
      method: "POST",
      path: "/lease",
      body: { address: `${node}:${port}`, length },
    });
    for (const [path, value] of body.records) values.set(path, value);
    length += body.records.length;
    if (lease === null) console.log("got a lease");
    lease = { endMs, pending: body.pending };
  });

  serve((request) => {
    const hasLease = lease !== null && (!isRepaired || performance.now() < lease.endMs);
    const isLocal = request.method === "GET" && hasLease && !lease.pending.includes(request.path);
    return isLocal ? valueResponse(values.get(request.path)) : ask(primary, request);
  });
}

if (isPrimary) lead();
else follow();
