/** The simulated boards that provide the services of `--with`. */

import type { BuiltInService } from "../../../../experiment/programs/backing.ts";
import type { StartServices } from "../services.ts";

/** Loads what these services need. */
export function loadServices(services: readonly BuiltInService[]): Promise<StartServices> {
  return Promise.reject(new Error(`Not built yet: ${services}`));
}
