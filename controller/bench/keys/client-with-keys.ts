/** Finds the client in a folder of keys that commands should use. */

import { readdirSync } from "node:fs";
import { keyFiles } from "../../../device/mqtt/read-keys.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import type { Bench } from "../../../hardware/bench.ts";

/** The client for which `adrift init` creates keys, and whose keys commands use without `--as`. */
export const defaultKeyName = "client";

/** The default client if it has keys in the folder, otherwise another client, otherwise the controller. */
export function clientWithKeys(folder: string, { boards, brokers }: Bench): string {
  const files = readdirSync(folder);
  const others = new Set([...boards.map(({ name }) => name), ...brokers.flatMap(({ name, node }) => [name, node])]);
  const hasKeys = (name: string) => files.includes(keyFiles("", name).privateKey);
  const names = files.filter((file) => file.endsWith(".pem")).map((file) => file.slice(0, -".pem".length));
  const clients = names.filter((name) => ![controllerName, "authority"].includes(name) && !others.has(name));
  const usable = clients.filter(hasKeys).sort();
  return usable.includes(defaultKeyName) ? defaultKeyName : (usable[0] ?? controllerName);
}
