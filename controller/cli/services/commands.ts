/** The list of the commands that belong to one service. */

import { addTopicsCommand } from "./event-log/commands.ts";

/** Each adds its commands to the program. */
export const serviceCommands = [addTopicsCommand];
