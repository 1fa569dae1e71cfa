/** What the event log's gateway needs from its board, beyond what every gateway gets. */

import type { Decompressors } from "../../partitions/batch/index.ts";
import type { openLogs } from "../../partitions/log/index.ts";
import type { GatewayHost } from "../gateway.ts";

/** `machine("topics")` must be a `TopicsMachine`, and `machine("groups")` a `GroupsMachine`. */
export type KafkaHost = GatewayHost & {
  /** A folder for the partitions alone. The board must drain its gateways after each completed operation. */
  readonly disk: Parameters<typeof openLogs>[0];
  /** Identifies the content of `disk`: it must change when that is discarded or replaced. `null` while it is unknown. */
  readonly diskId: () => string | null;
  readonly decompressors: Decompressors;
  /** The board of Raft's leader; `null` if this board has none. */
  readonly leader: () => string | null;
  /** The boards of Raft's members. */
  readonly members: () => readonly string[];
  /** The last index that this board has applied, and the highest commit index that a leader has sent to it. */
  readonly progress: () => { readonly applied: number; readonly committed: number };
};
