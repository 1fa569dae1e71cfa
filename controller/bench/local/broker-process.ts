/** A broker as a process of this machine. After a restart it has the same ports. */

import type { BrokerOrder } from "../../../device/board/broker-orders.ts";
import { readKeys } from "../../../device/mqtt/read-keys.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { type ProcessSettings, SupervisedProcess } from "./supervised-process.ts";

/** The address and ports of a broker. They are fixed, so that clients can reconnect. */
export type Endpoint = { readonly host: string; readonly port: number; readonly webSocketPort: number | null };

/** Creates the process of a broker. @param keys the folder of keys; `null` for plain connections */
export function createBrokerProcess(
  { name, ...settings }: Omit<ProcessSettings, "channel"> & { readonly name: string },
  { cluster, boards }: Bench,
  endpoint: Endpoint,
  keys: string | null,
): SupervisedProcess {
  const members = { cluster, boards: boards.map((board) => board.name) };
  const order: BrokerOrder = {
    type: "start",
    settings: { name, ...endpoint, ...members, keys: keys === null ? null : readKeys(keys, name) },
  };
  return new SupervisedProcess({ ...settings, channel: { initialMessages: () => [order] } });
}
