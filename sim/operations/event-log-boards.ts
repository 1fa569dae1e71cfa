/** The event log on the rack's boards: the production gateway, with one folder on each disk as on a real board. */

import { recordsFolder } from "../../device/backup/event-log-records.ts";
import type { StoringHost } from "../../device/gateway/gateway.ts";
import { KafkaGateway } from "../../device/gateway/kafka/gateway.ts";
import { kafka } from "../../device/gateway/kafka/protocol.ts";
import { kafkaDefaults } from "../../device/gateway/kafka/settings.ts";
import { GroupsMachine } from "../../device/machine/groups/index.ts";
import type { Machine } from "../../device/machine/machine.ts";
import { TopicsMachine, type TopicsView } from "../../device/machine/topics/index.ts";
import { BoardPartitions, defaultReplicationSettings } from "../../device/partitions/index.ts";
import { metadataIn, type RemovalRules, removalRules } from "../../device/removal/index.ts";
import type { SetAside } from "../../device/storage/disk.ts";
import { claimFolder } from "../../device/storage/owner-file.ts";
import { run } from "../../device/storage/task.ts";
import type { ServiceGateway } from "../cluster/board-ports.ts";
import type { Laws } from "../laws.ts";
import { type EventLogRules, eventLogRules } from "../services/event-log/rules.ts";
import { setAsideFolder } from "./event-log-records.ts";
import type { RackDirectory, RackService } from "./rack.ts";

const claimPauseUs = 100_000;

/** Creates the machines and gateways of one rack. */
export class EventLogBoards implements RackService {
  readonly #rules: EventLogRules;
  readonly #removalRules: RemovalRules;
  /** The gateway of each data directory's latest process. */
  readonly #gateways = new Map<RackDirectory, KafkaGateway>();

  constructor(laws: Laws) {
    this.#removalRules = laws.departureRules ?? removalRules;
    this.#rules = Object.assign({ ...eventLogRules }, laws.services?.["event-log"]);
  }

  createMachines(): readonly Machine[] {
    return [new TopicsMachine(this.#rules), new GroupsMachine()];
  }

  gatewayOf(directory: RackDirectory): ServiceGateway {
    const rules = this.#rules;
    const create = (host: StoringHost): KafkaGateway => {
      const gateway = new KafkaGateway({ ...host, ...folderOf(directory, host) }, kafkaDefaults, {
        removalRules: this.#removalRules,
        logs: { rules },
        createPartitions: (board) => new BoardPartitions(board, { ...defaultReplicationSettings, rules }),
      });
      this.#gateways.set(directory, gateway);
      return gateway;
    };
    return { protocol: kafka.name, create };
  }

  /** The replicas of a running board; `null` until it has opened them. */
  replicasOf(directory: RackDirectory): KafkaGateway["replicas"] {
    return this.#gateways.get(directory)?.replicas ?? null;
  }
}

/** The metadata that a board has applied. It is empty if the board is off or starting. */
export function metadataOf(directory: RackDirectory | undefined): TopicsView {
  return metadataIn(directory?.board.replica?.machines ?? { machines: new Map() });
}

/** Claims the folder when the gateway asks for its id, and again after a pause while that is undecided. */
function folderOf({ board }: RackDirectory, host: StoringHost): Pick<StoringHost, "disk" | "diskId" | "setAside"> {
  const folder = board.disk.folder(recordsFolder);
  const disk = folder.mount();
  const setAside: SetAside = (isChosen, done) => {
    const prefix = host.createSecret();
    for (const [file, bytes] of folder.content()) {
      if (!isChosen(file)) continue;
      board.disk.folder(setAsideFolder).overwrite(`${prefix}/${file}`, bytes);
      folder.overwrite(file, null);
    }
    // Completes in a later event, as all disk operations do.
    disk.list(() => done({ ok: true, value: setAsideFolder }));
  };
  let id: string | null = null;
  let nextClaimUs = 0;
  const diskId: StoringHost["diskId"] = (inherit) => {
    const member = board.replica?.raft?.id;
    if (member === undefined || board.monotonicUs < nextClaimUs) return id;
    nextClaimUs = Infinity;
    run(claimFolder(disk, { member, newId: host.createSecret(), inherit, setAside }), (result) => {
      if (!result.ok) throw new Error(result.error.message);
      id = result.value;
      if (id === null) nextClaimUs = board.monotonicUs + claimPauseUs;
    });
    return id;
  };
  return { disk, diskId, setAside };
}
