/** The services. Adding one to this list adds its workloads, promises and targets to experiments. */

import { cache } from "./cache/service.ts";
import { coordination } from "./coordination/service.ts";
import { eventLog } from "./event-log/service.ts";
import type { FaultTarget, Service, WorkloadKind } from "./service.ts";

const listed = [coordination, cache, eventLog] as const;

/** Any service of the list. */
export type AnyService = Service<object, unknown, ServiceEvent>;

/** All services. */
export const services: readonly AnyService[] = listed;

type Listed = (typeof listed)[number];
type KeyOfEach<Each> = Each extends unknown ? keyof Each : never;

/** An event of any service. */
export type ServiceEvent = Parameters<Listed["analyse"]>[0][number];

/** The word of a service's promise. */
export type ServicePromise = Listed["promises"][number];

/** The word of a service's target. */
export type RoleName = KeyOfEach<Listed["targets"]>;

/** The workloads of all services, by `kind`. */
export const workloadKinds: ReadonlyMap<string, WorkloadKind> = new Map(
  services.flatMap(({ workloads }) => Object.entries(workloads)),
);

/** The words of all services' promises. */
export const servicePromises: readonly ServicePromise[] = listed.flatMap(({ promises }) => promises);

/** The targets of all services, by their word. */
export const faultTargets: Readonly<Record<RoleName, FaultTarget>> = Object.assign(
  {},
  ...listed.map(({ targets }) => targets),
);

/** Whether a service has this target. */
export function isRoleName(word: string): word is RoleName {
  return Object.hasOwn(faultTargets, word);
}
