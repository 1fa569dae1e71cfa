/** The latest status of each board, as received from each broker. */

import type { StatusEnvelope } from "../transport/envelope.ts";
import { decodeStatus, isOutdated } from "../transport/status-codec.ts";
import { parseTopic } from "../transport/topics.ts";

/** Called with each status. */
export type StatusListener = (status: StatusEnvelope, from: StatusOrigin) => void;

/** The broker that delivered a status, and whether it was a retained message. */
export type StatusOrigin = { readonly brokerUrl: string; readonly isRetained: boolean };

/** Stores statuses, passes them to listeners, and detects a new leader. */
export class Statuses {
  readonly #cluster: string;
  readonly #listeners = new Set<StatusListener>();
  /** By broker, then by board. */
  readonly #latest = new Map<string, Map<string, StatusEnvelope>>();
  /** The highest term in which a board reported that it leads. */
  #term = 0;
  #leadersBroker: string | null = null;

  constructor(cluster: string) {
    this.#cluster = cluster;
  }

  /** The URL of the broker on the leader's board; `null` if there is none, or if it is unknown. */
  get leadersBroker(): string | null {
    return this.#leadersBroker;
  }

  /** The boards that are online according to any broker. */
  get onlineBoards(): readonly string[] {
    const statuses = [...this.#latest.values()].flatMap((byBoard) => [...byBoard.values()]);
    return [...new Set(statuses.filter(({ online }) => online).map(({ from }) => from))];
  }

  /** Handles a payload; ignores one that is not a status. Returns whether it announces a new leader. */
  receive(topic: string, payload: string, from: StatusOrigin): boolean {
    const { brokerUrl } = from;
    const parsed = parseTopic(this.#cluster, topic);
    if (parsed?.kind !== "status") return false;
    const decoded = decodeStatus(payload, parsed);
    if (!decoded.ok) return false;
    const byBoard = this.#latest.get(brokerUrl) ?? new Map<string, StatusEnvelope>();
    const latest = byBoard.get(parsed.board);
    if (latest !== undefined && isOutdated(decoded.value, latest)) return false;
    this.#latest.set(brokerUrl, byBoard.set(parsed.board, decoded.value));
    for (const listener of this.#listeners) listener(decoded.value, from);
    return this.#isNewLeader(decoded.value, brokerUrl);
  }

  /** Calls the listener with all known statuses, then with each new one. Returns a function that removes it. */
  addListener(listener: StatusListener): () => void {
    for (const [brokerUrl, byBoard] of this.#latest) {
      for (const status of byBoard.values()) listener(status, { brokerUrl, isRetained: true });
    }
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #isNewLeader({ status, ownBroker = false }: StatusEnvelope, brokerUrl: string): boolean {
    if (status?.role !== "leader" || status.term < this.#term) return false;
    const isNew = status.term > this.#term;
    this.#term = status.term;
    if (ownBroker) this.#leadersBroker = brokerUrl;
    else if (isNew) this.#leadersBroker = null;
    return isNew;
  }
}
