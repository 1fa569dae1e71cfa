/**
 * The parts of the simulator that only some runs need. A `Session` receives them from its caller instead of importing
 * them, so that the worker of the page's first load can leave them out.
 */

import { type ListedService, simServices } from "../../sim/services/services.ts";
import { faultActions } from "./planner/fault-actions.ts";
import type { Planner } from "./separation.ts";
import type { Service } from "./services/service.ts";
import { services } from "./services/services.ts";
import { SlowHardware } from "./slow-hardware.ts";

export type Parts = {
  readonly services: readonly Service[];
  readonly simServices: readonly ListedService[];
  /** Called only on a bench with real cutters. */
  readonly planner: Planner;
  /** Called only for a bench with `delays`. */
  readonly createHardware: (...settings: ConstructorParameters<typeof SlowHardware>) => SlowHardware;
};

export const allParts: Parts = {
  services,
  simServices,
  planner: faultActions,
  createHardware: (...settings) => new SlowHardware(...settings),
};
