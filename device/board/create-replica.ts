/** Connects a replica's outputs to a board's links, gateways and recorder. */

import { randomBytes } from "node:crypto";
import type { GatewayDriver } from "../gateway/driver.ts";
import { contentLabels } from "../machine/labels.ts";
import { createMachines } from "../machine/machines.ts";
import { createRandom } from "../random.ts";
import type { Observer } from "../replica/host.ts";
import type { ReplicaOptions } from "../replica/options.ts";
import { Replica } from "../replica/replica.ts";
import { correctRules } from "../replica/settings.ts";
import type { SegmentDisk } from "../storage/index.ts";
import type { BoardClock } from "./board-clock.ts";
import type { BoardConfiguration } from "./configuration/configuration.ts";
import type { Links } from "./links/links.ts";

/** What the replica of a real board runs on. */
export type ReplicaParts = {
  readonly configuration: BoardConfiguration;
  readonly options: ReplicaOptions;
  readonly clock: BoardClock;
  readonly disk: SegmentDisk;
  readonly links: Links;
  readonly driver: GatewayDriver;
  readonly recorder: Observer;
  /** Called with a peer that belongs to another cluster of the same name. */
  readonly onStranger: (peer: string) => void;
};

/** Creates a replica, which is not started yet. */
export function createReplica(parts: ReplicaParts): Replica {
  const { configuration, options, clock, disk, links, driver, recorder, onStranger } = parts;
  return new Replica({
    board: configuration.board,
    cluster: configuration.cluster,
    founders: configuration.founders,
    boards: configuration.boards.map(({ name }) => name),
    clock,
    disk,
    wire: {
      send: (board, message) => links.send(board, message),
      reply: (via, reply) => links.reply(via, reply),
      takeRequests: (wanted) => links.takeRequests(wanted),
      publishStatus: () => {
        links.publishStatus();
        driver.leaderChanged();
      },
      forwardReply: (reply) => driver.reply(reply),
    },
    // Different in each boot, so that late replies to an earlier boot match no request.
    random: createRandom(randomBytes(16).toString("hex")),
    options: { ...options, storage: { ...options.storage, labels: contentLabels } },
    machines: createMachines,
    ...correctRules,
    observer: { ...both(recorder, driver), stranger: onStranger },
  });
}

/** Passes the events that gateways need to their driver too. */
function both(one: Observer, driver: GatewayDriver): Observer {
  return {
    event: (event) => one.event(event),
    saving: (save) => one.saving(save),
    saved: (saveId) => one.saved(saveId),
    compacted: (snapshot) => one.compacted(snapshot),
    restored(snapshot) {
      one.restored(snapshot);
      driver.restored();
    },
    applied(entry, applied) {
      one.applied(entry, applied);
      if (applied !== null) driver.applied(entry.index, applied);
    },
  };
}
