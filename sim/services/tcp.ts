/** The simulator's code for ports and their connections. Services bring it along, so a world without them loads none of it. */

import { BoardPorts } from "../cluster/board-ports.ts";
import { Stream } from "../network/streams.ts";

/** The classes that a world with ports needs. */
export const tcp = { BoardPorts, Stream };

/** What `SimService.tcp` must be. */
export type Tcp = typeof tcp;
