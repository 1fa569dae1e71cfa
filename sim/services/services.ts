/** The list of all simulated services. The world uses only the types; its callers pass in the services that they need. */

import { cache } from "./cache/service.ts";
import { coordination } from "./coordination/service.ts";
import { eventLog } from "./event-log/service.ts";
import type { SimService } from "./service.ts";

/** All services. Add a new one at the end, so that seeds of a campaign keep their service. */
export const simServices = [coordination, cache, eventLog] as const;

/** Any service of the list. */
export type ListedService = (typeof simServices)[number];

/** The events of services, as in `events.jsonl`. */
export type ServiceEvent = EventOf<ListedService>;
type EventOf<Service> = Service extends SimService<string, infer _Settings, infer _Rules, infer Event> ? Event : never;

/** The settings of the services that a world runs with their gateways, by name. Plain data. */
export type ServiceSettings = {
  readonly [Service in ListedService as Service["name"]]?: ReturnType<Service["draw"]>["settings"];
};
