/** Derives the event log's state from the messages between real boards. That needs Raft's log from its beginning. */

import { GroupsMachine } from "../../../device/machine/groups/index.ts";
import { TopicsMachine } from "../../../device/machine/topics/index.ts";
import type { GatewayHead } from "../../../device/transport/gateway-codec.ts";
import type { PeerMessage } from "../../../device/transport/protocol.ts";
import type { EventLogEvent } from "../../../sim/services/event-log/events.ts";
import { MetadataRecorder } from "../../../sim/services/event-log/metadata-recorder.ts";
import type { ShownBench } from "../../base/bench.ts";
import { SeenLog } from "../seen-log.ts";
import { SeenReplicas } from "./seen-replicas.ts";

/** Returns the receiver of the messages. Metadata and samples of logs each stop after `lengthMax` characters of events. */
export function watchEventLog(
  nowUs: () => number,
  emit: (event: EventLogEvent) => void,
  lengthMax: number | undefined,
  bench: Pick<ShownBench, "watch">,
): (message: PeerMessage) => void {
  const charactersMax = lengthMax ?? 5_000_000;
  const lengths = { metadata: 0, samples: 0 };
  const emitAs = (share: keyof typeof lengths) => (event: EventLogEvent) => {
    lengths[share] += JSON.stringify(event).length;
    emit(event);
  };
  const recorder = new MetadataRecorder(nowUs, emitAs("metadata"));
  const topics = new TopicsMachine();
  const replicas = new SeenReplicas(topics, nowUs, emitAs("samples"));
  const gatewayMessage = (head: GatewayHead): void => {
    if (head.protocol === "kafka" && lengths.samples <= charactersMax) replicas.add(head);
  };
  let watchesFetches = false;
  const log = new SeenLog(
    {
      applied(machines, index) {
        recorder.applied(machines, index);
        if (!watchesFetches && topics.revision > 0) {
          watchesFetches = true;
          bench.watch({ gatewayMessage });
        }
        return lengths.metadata <= charactersMax;
      },
    },
    () => [topics, new GroupsMachine()],
  );
  return (message) => log.add(message, nowUs());
}
