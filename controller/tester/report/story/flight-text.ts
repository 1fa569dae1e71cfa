/** What happened to a message on its way, as text. */

import type { Flight, Loss } from "../../../../sim/nodes/nodes.ts";
import { grouped, seconds } from "../../../base/words.ts";
import type { ShownFlight } from "./service-exchanges.ts";

/** Why a message did not arrive, as part of a sentence. */
export const lossReasons = {
  cut: "the cable was cut",
  noise: "the network lost it",
  "dead receiver": "the receiver did not run",
  "dying sender": "the sender died",
  "silent sender": "its sender kept it back",
  "unknown receiver": "there is no such receiver",
  refused: "nothing listened on that port",
  "closed connection": "the receiver no longer had this connection",
  reset: "the connection was reset",
} as const satisfies Record<Loss, string>;

/** What else there is to say about a message that was not lost, after the separator; empty for most. */
export function flightRemark({ meant, isRetransmitted }: Flight, separator: string): string {
  if (meant !== undefined) return `${separator}a lie`;
  return isRetransmitted === true ? `${separator}sent again by TCP` : "";
}

/** How often a message was repeated, after the separator; empty for most. */
export function repeatsText({ atUs, repeats }: ShownFlight, separator: string): string {
  if (repeats === undefined) return "";
  const until = seconds(repeats.untilUs) === seconds(atUs) ? "" : `, until ${seconds(repeats.untilUs)}`;
  return `${separator}${grouped(repeats.times)} times${until}`;
}
