/** Derives the event log's metadata from the messages between real boards. That needs Raft's log from its beginning. */

import { GroupsMachine } from "../../../device/machine/groups/index.ts";
import { TopicsMachine } from "../../../device/machine/topics/index.ts";
import type { PeerMessage } from "../../../device/transport/protocol.ts";
import type { EventLogEvent } from "../../../sim/services/event-log/events.ts";
import { MetadataRecorder } from "../../../sim/services/event-log/metadata-recorder.ts";
import { SeenLog } from "../seen-log.ts";

/** Returns the receiver of the messages. After `lengthMax` characters of events, it stops. */
export function watchMetadata(
  nowUs: () => number,
  emit: (event: EventLogEvent) => void,
  lengthMax = 5_000_000,
): (message: PeerMessage) => void {
  let length = 0;
  const recorder = new MetadataRecorder(nowUs, (event) => {
    length += JSON.stringify(event).length;
    emit(event);
  });
  const log = new SeenLog(
    {
      applied(machines, index) {
        recorder.applied(machines, index);
        return length <= lengthMax;
      },
    },
    () => [new TopicsMachine(), new GroupsMachine()],
  );
  return (message) => log.add(message, nowUs());
}
