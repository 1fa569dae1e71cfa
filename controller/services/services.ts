/** The services. Adding one to this list adds its workloads, promises and targets to experiments. */

import { coordination } from "./coordination/service.ts";
import type { Service } from "./service.ts";

const listed = [coordination] as const;

/** All services. */
export const services: readonly Service[] = listed;

type Listed = (typeof listed)[number];
type KeyOfEach<Each> = Each extends unknown ? keyof Each : never;

/** An event of any service. */
export type ServiceEvent = Parameters<Listed["analyse"]>[0][number];

/** The word of a service's promise. */
export type ServicePromise = Listed["promises"][number];

/** The word of a service's target. */
export type RoleName = KeyOfEach<Listed["targets"]>;

/** The words of all services' promises. */
export const servicePromises: readonly ServicePromise[] = listed.flatMap(({ promises }) => promises);

/** Whether a service has this target. */
export function isRoleName(word: string): word is RoleName {
  return services.some(({ targets }) => Object.hasOwn(targets, word));
}
