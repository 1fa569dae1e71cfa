/** Listens to the statuses of a cluster's boards for a while, and publishes nothing. */

import { setTimeout as pause } from "node:timers/promises";
import type { StatusEnvelope } from "../transport/envelope.ts";
import { decodeStatus } from "../transport/status-codec.ts";
import { parseTopic, topicsOf } from "../transport/topics.ts";
import { Connection } from "./connection.ts";
import { namesResolved } from "./host-names.ts";
import type { Keys } from "./keys.ts";

/** Where to listen, and under which name. */
export type Listening = {
  readonly cluster: string;
  readonly brokers: readonly { readonly url: string }[];
  readonly name: string;
  readonly keys: Keys | null;
};

/** The statuses that running boards publish within this time, in their order. Brokers that cannot be reached add none. */
export async function collectStatuses(
  { cluster, brokers, name, keys }: Listening,
  forMs: number,
): Promise<readonly StatusEnvelope[]> {
  const statuses: StatusEnvelope[] = [];
  const message = (topic: string, payload: Buffer, isRetained: boolean): void => {
    const about = parseTopic(cluster, topic);
    // A retained status may be that of a process that has ended.
    if (isRetained || about?.kind !== "status") return;
    const decoded = decodeStatus(payload.toString("utf8"), about);
    if (decoded.ok && decoded.value.status !== null) statuses.push(decoded.value);
  };
  const handlers = { up: () => {}, down: () => {}, message };
  const connections = brokers.map(({ url }) => new Connection({ url, name, keys, handlers }));
  for (const connection of connections) connection.subscribe(topicsOf(cluster).allStatus);
  await namesResolved(brokers.map(({ url }) => url));
  await pause(forMs);
  await Promise.all(connections.map((connection) => connection.close()));
  return statuses;
}
