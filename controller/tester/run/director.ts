/** How a stage takes over a run, in place of its load and its faults. */

import type { Place } from "../../../device/program/protocol/sockets.ts";
import type { Random } from "../../../device/random.ts";
import type { Flight, NodeWorld, ReportEvent } from "../../../sim/nodes/nodes.ts";
import type { Clients } from "../clients/clients.ts";
import type { Load } from "../clients/load.ts";
import type { NodeFault } from "../plan/faults/kinds.ts";
import type { RunSettings } from "../plan/settings.ts";
import type { StageRecord } from "../plan/stage-schedule.ts";
import type { Lag } from "../programs/host-listener.ts";
import type { StartServices } from "../world/backing/services.ts";
import type { ServiceReaders } from "../world/sockets/conversation.ts";
import type { KnownPorts } from "../world/sockets/node-ports.ts";
import type { Traffic } from "../world/traffic.ts";

/** The parts of a run that its director uses. `load` only keeps the calls. */
export type DirectorParts = {
  readonly world: NodeWorld;
  readonly traffic: Traffic;
  readonly clients: Clients;
  readonly load: Load;
  readonly random: Random;
};

/** What a run asks of its director. */
export type Director = {
  /** The faults that have begun. */
  readonly faults: readonly NodeFault[];
  readonly record: StageRecord;
  /** For a turn that begins now. */
  readonly lag: Lag;
  /** Called when all nodes are ready. */
  begin(): void;
  /** Called when a node is ready again. */
  wake(): void;
  onReport(event: ReportEvent): void;
  /** Decides the fate of a message between nodes. */
  carry(flight: Flight): void;
};

/** The settings of a run. Those of a stage also create its director, and those with simulated backing services start these. */
export type DirectedSettings = RunSettings & {
  readonly createDirector?: (settings: RunSettings, parts: DirectorParts) => Director;
  readonly ports?: KnownPorts | undefined;
  /** Called with each port of `localhost` that a node has tried, and that leads to no node. */
  readonly onForeignPort?: (place: Place) => void;
  readonly startServices?: StartServices | undefined;
  readonly createServiceReaders?: () => ServiceReaders;
};
