/** The list of all protocols of other systems that boards can serve. */

import type { Protocol } from "./gateway.ts";
import { kafka } from "./kafka/protocol.ts";
import { redis } from "./redis/protocol.ts";
import { zookeeper } from "./zookeeper/protocol.ts";

const list = [zookeeper, redis, kafka] as const;

/** The name of a protocol, such as `zookeeper`. */
export type ProtocolName = (typeof list)[number]["name"];

/** The settings of each protocol, by its name. */
export type SettingsByProtocol = { readonly [Each in (typeof list)[number] as Each["name"]]: Each["defaults"] };

/** All protocols, in the order in which `adrift up` prints them. */
export const protocols: readonly Protocol<SettingsByProtocol[ProtocolName], ProtocolName>[] = list;
