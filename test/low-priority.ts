/** Lowers the priority of a test and its processes, because the boards of other tests must keep promises of time. */

import { constants, setPriority } from "node:os";

setPriority(constants.priority.PRIORITY_LOW);
