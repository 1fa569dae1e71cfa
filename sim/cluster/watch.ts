/** Observes the messages between boards, and their logs. It is not part of the fingerprint, so watching does not change a run. */

import type { Entry } from "../../device/raft/types.ts";
import type { PeerMessage } from "../../device/transport/protocol.ts";
import type { LossReason } from "../network/network-types.ts";

/** Callbacks for each message, identified by its object. A message can arrive more than once. */
export type Watch<Message = PeerMessage> = {
  readonly sent?: (message: Message) => void;
  /** The receiver has processed it. */
  readonly arrived?: (message: Message) => void;
  /** It stopped at a cut cable. It may still arrive, late. */
  readonly stopped?: (message: Message) => void;
  /** It was about to arrive, and a person's act holds it back for this long; `null`: for ever. */
  readonly held?: (message: Message, delayUs: number | null) => void;
  readonly lost?: (message: Message, reason: LossReason) => void;
  /** A board begins to save changes, such as new entries. */
  readonly saving?: (board: string) => void;
  readonly applied?: (board: string, entry: Entry) => void;
  /** A board has taken or restored a snapshot. */
  readonly snapshot?: (board: string) => void;
};
