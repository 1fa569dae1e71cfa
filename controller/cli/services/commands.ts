/** The list of the commands that belong to one service. */

import { addTopicsCommand } from "./event-log/commands.ts";

/** Each adds its commands to the program. */
export const serviceCommands = [addTopicsCommand];

/** For `adrift members remove`: each loads the check of a service that keeps data outside Raft's log. */
export const removalChecks = [() => import("./event-log/removal.ts")];
