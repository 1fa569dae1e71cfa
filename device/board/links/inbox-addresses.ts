/**
 * Where the other boards' inboxes run now.
 *
 * A board's name can stop resolving, for example when Avahi renames `three.local` to `three-2.local`. That board still reaches
 * the other brokers, but no board reaches its inbox, so it receives no message. Its status on those brokers therefore has its
 * IP address, and the others try that address when the name fails. Messages take the same path as before, straight to the inbox,
 * so a cut cable separates the same boards.
 */

import { isIPv4 } from "node:net";
import type { BoardId } from "../../replica/identity.ts";
import type { StatusEnvelope } from "../../transport/envelope.ts";

/** The addresses that running boards have published on the brokers to which this board is connected. */
export class InboxAddresses {
  readonly #inboxes: ReadonlyMap<BoardId, string>;
  /** At most one for each board and source, the latest last. A will or the loss of the source removes it. */
  #known: readonly { readonly board: BoardId; readonly source: string; readonly address: string }[] = [];

  /** @param inboxes the broker of each board's inbox */
  constructor(inboxes: ReadonlyMap<BoardId, string>) {
    this.#inboxes = inboxes;
  }

  /** Handles a status that the broker `source` has delivered. */
  note({ from, online, address }: StatusEnvelope, source: string): void {
    const others = this.#known.filter((each) => each.board !== from || each.source !== source);
    this.#known = online && address !== undefined ? [...others, { board: from, source, address }] : others;
  }

  /** Drops the addresses from a broker that is no longer connected, since its wills cannot arrive. */
  forget(source: string): void {
    this.#known = this.#known.filter((each) => each.source !== source);
  }

  /** The latest address of the board on which this broker runs. */
  of(broker: string): string | null {
    return this.#known.findLast(({ board }) => this.#inboxes.get(board) === broker)?.address ?? null;
  }
}

/** A socket's own address, if it means the same on another machine. Loopback does not, and neither does IPv6 with its scopes. */
export function reachableAddress(address: string | null): string | null {
  return address !== null && isIPv4(address) && !address.startsWith("127.") ? address : null;
}
