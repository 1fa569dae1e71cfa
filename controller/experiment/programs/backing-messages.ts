/** How the events of a run show the traffic between a node and a built-in backing service. */

import type { Body } from "../../../device/node/message.ts";
import { type BuiltInService, builtInServices } from "./backing.ts";

/** A command, a reply with the command that it answers, or what the service sends unasked. It has no passwords. */
export type BackingMessage = {
  readonly type: BuiltInService;
  /** Unique in a run. */
  readonly msg_id?: number;
  readonly in_reply_to?: number;
  /** Such as `SET lock n0 PX 300 NX`. */
  readonly command?: string;
  /** Such as `OK`. */
  readonly reply?: string;
  /** The keys, paths or records that it concerns. Empty for a session or a group. */
  readonly subject: string;
  /** Set for what client libraries do on their own, such as pings. For a command with a reply, the reply decides. */
  readonly isRoutine?: true;
  /** Set for a reply that is an error, or has nothing: a client that polls gets many. */
  readonly isMiss?: true;
};

/** Whether a message is one of those. */
export function isBackingMessage(body: Body): body is Body & BackingMessage {
  const { type, subject, command, reply } = body;
  return builtInServices.some((name) => name === type) && typeof subject === "string" && (command ?? reply) != null;
}
