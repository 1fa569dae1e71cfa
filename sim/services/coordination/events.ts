/** What happens in the coordination service, as in `events.jsonl`. Clients' beliefs about their locks are `LockEvent`s. */

import type { NodeName } from "../../../hardware/model.ts";

/**
 * An entry of the log has created, changed or deleted a node of the tree. `atUs`: when the first board applied it. A real
 * bench has the time and the node of the controller's next query.
 */
export type TreeEvent = {
  readonly atUs: number;
  readonly kind: "tree";
  /** The index of the entry. */
  readonly index: number;
  readonly path: string;
  /** The node from then on; `null`: it was deleted. */
  readonly node: ShownNode | null;
};

/** A node as people see it. */
export type ShownNode = {
  /** The beginning of the data as text. */
  readonly data: string;
  /** The client whose session owns the ephemeral node; `null` for other nodes. */
  readonly owner: string | null;
};

/** A session begins, ends, or is known to be alive. Only its start and end are in the log. */
export type SessionEvent = {
  readonly atUs: number;
  readonly kind: "session";
  readonly session: number;
  readonly change: SessionChange;
};

/** In each, `silentUs` is how long the session has been silent, from the point of view of the leader or the client. */
export type SessionChange =
  /** A client beside `board` has opened it. */
  | {
      readonly type: "opened";
      readonly client: string;
      readonly board: NodeName;
      readonly timeoutUs: number;
      readonly silentUs: number;
    }
  /** The client has received the leader's confirmation of the session. */
  | { readonly type: "confirmed"; readonly silentUs: number }
  /** The leader has received a report from the client, or a new leader has restarted the session's timeout. */
  | { readonly type: "reported"; readonly silentUs: number }
  /** The cluster has ended the session, at the client's request or after its timeout. */
  | { readonly type: "closed" | "expired" };
