/** The list of the options of `adrift up` that choose a setting of a protocol. It loads no gateway, so `--help` stays quick. */

import type { NeededProtocols } from "../../bench/protocol-ports.ts";

/** `--<name> <choice>` sets `setting` under `protocol`. */
export const protocolOptions = [
  {
    name: "cache",
    protocol: "redis",
    setting: "mode",
    choices: ["majority", "best-effort"],
    description:
      "whether the cache replies after a write is committed, or immediately (default: the bench's setting, or majority)",
  },
] as const;

/** For users who look for another such option. */
export const protocolsAdvice =
  'The Redis, Kafka and ZooKeeper ports are open by default. Their settings are under "protocols" in bench.yaml.';

/** The values of these options. */
export type ProtocolOptions = { readonly [Name in (typeof protocolOptions)[number]["name"]]?: string };

/** The settings that the given options choose. */
export function protocolsChosenBy(options: ProtocolOptions): NeededProtocols {
  const chosen: Record<string, Readonly<Record<string, string>>> = {};
  for (const { name, protocol, setting } of protocolOptions) {
    const value = options[name];
    if (value !== undefined) chosen[protocol] = { ...chosen[protocol], [setting]: value };
  }
  return chosen;
}
