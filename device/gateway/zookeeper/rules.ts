/** The rules of the gateway, each a small function, so that a mutant can replace one. */

import { Watches } from "./watches.ts";

/** The correct rules. */
export const gatewayRules = {
  /** A session's steps wait while its previous command is in flight, since commands can overtake each other. */
  waitsForCommand(isInFlight: boolean): boolean {
    return isInFlight;
  },

  /**
   * Whether the gateway may send anything to a client. Clients drop a connection after two thirds of their timeout
   * without a message. So the client gives up before the leader can expire the session, one timeout after the last
   * report.
   */
  mayServe(nowUs: number, confirmedUs: number, timeoutUs: number): boolean {
    return nowUs - confirmedUs <= timeoutUs / 3;
  },

  /** A ping is answered only when the leader has confirmed that the session is active. */
  answersPing(isConfirmed: boolean): boolean {
    return isConfirmed;
  },

  /** A client that has seen a later state than this board must use another one. */
  isAhead(clientZxid: number, zxid: number): boolean {
    return clientZxid > zxid;
  },

  /** Whether a `sync` asks the leader for the last change, instead of relying on this board. */
  asksLeader(): boolean {
    return true;
  },

  /** Creates the watch registry. A watch must be registered before the next change, or that change sends no event. */
  createWatches<Watcher>(): Watches<Watcher> {
    return new Watches();
  },

  /** Events are sent before the responses that show the new state. */
  eventsFirst(): boolean {
    return true;
  },
};

/** The set of rules that a gateway uses. */
export type GatewayRules = typeof gatewayRules;
