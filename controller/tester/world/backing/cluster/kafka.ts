/** Kafka on the simulated boards. */

import { decompressors } from "../../../../../device/board/gateways/decompressors.ts";
import { kafka } from "../../../../../device/gateway/kafka/protocol.ts";
import { GroupsMachine } from "../../../../../device/machine/groups/index.ts";
import { TopicsMachine } from "../../../../../device/machine/topics/index.ts";
import { serviceBoardCount } from "../../../programs/service-hosts.ts";
import { firstRequest } from "../kafka-settings.ts";
import { machineOf, type Offer } from "./offer.ts";

/** A topic is created at its first use, with one partition and a replica on each board. */
export function loadOffer(): Offer {
  return {
    service: "kafka",
    machines: [() => new TopicsMachine(), () => new GroupsMachine()],
    createGateway: (host) => kafka.create({ ...host, decompressors }, kafka.defaults),
    start: {
      request: firstRequest,
      hasStarted(board) {
        const topics = machineOf(board, "topics");
        return topics instanceof TopicsMachine && topics.boards.length === serviceBoardCount;
      },
    },
    partitionLeadersSeenBy(board) {
      const topics = machineOf(board, "topics");
      if (!(topics instanceof TopicsMachine)) return [];
      const partitions = [...topics.topics()].flatMap((topic) => topic.partitions);
      return partitions.flatMap(({ leader }) => (leader === null ? [] : (topics.board(leader)?.name ?? [])));
    },
  };
}
