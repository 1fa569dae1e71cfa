/**
 * The leader's side of the link to one follower board. The follower sends one fetch for all partitions that it follows here, in
 * numbered rounds. To avoid empty responses, the responder parks the fetch until a partition has news: batches, a higher
 * watermark or start offset, or a divergence. A response holds up to 256 KiB of batches, or one larger batch, and the partitions
 * take turns at being served first.
 *
 * Each round gets at most one response with batches, so repeated fetches cannot fill a slow link with copies of the same data.
 * Messages keep their order, so an overdue fetch of an answered round suggests a lost response, and an empty one ends the round.
 *
 * For example, pi-2 fetches orders/0 from offset 100 in round 12. It is up to date, so the fetch is parked. The leader appends
 * offsets 100 to 109 and sends them, but the response is lost. pi-2 repeats round 12 as overdue, gets an empty response, and
 * fetches from offset 100 again in round 13.
 */

import { joinBytes } from "../../bytes.ts";
import type { BoardNumber } from "../../machine/topics/index.ts";
import type { Read } from "../log/index.ts";
import type { Leader } from "./leader.ts";
import type { DivergedPart, Fetch, Fetched, FetchedPart, FetchPart } from "./messages.ts";
import { nameOf, type Replica } from "./replica.ts";
import { responseBytesMax } from "./settings.ts";

/** What a responder needs from its board. */
export type ResponderHost = {
  leader(name: string): Leader | undefined;
  send(header: Fetched, body: Uint8Array): void;
  /** Called with each result of a read, to report failures. */
  onRead(replica: Replica, offset: number, read: Read): void;
};

/** A response while its batches are read. */
type Draft = {
  readonly fetch: Fetch;
  /** The places in the fetch that are still to be read, the next one last. */
  readonly places: number[];
  readonly parts: FetchedPart[];
  readonly diverged: DivergedPart[];
  readonly batches: Uint8Array[];
  sizeBytes: number;
};

/** Serves one follower board. At most one response with batches is in flight to it. */
export class Responder {
  readonly #follower: BoardNumber;
  readonly #host: ResponderHost;
  /** The latest fetch. */
  #fetch: Fetch | null = null;
  /** Of its round. `stalled`: the reads gave nothing to send, so the next attempt waits for another fetch. */
  #state: "parked" | "stalled" | "answered" = "answered";
  #draft: Draft | null = null;
  /** The place in the fetch that is served first, so that no partition starves. */
  #firstPlace = 0;

  constructor(follower: BoardNumber, host: ResponderHost) {
    this.#follower = follower;
    this.#host = host;
  }

  /** Handles a fetch. */
  receive(fetch: Fetch, nowUs: number): void {
    const isSameRound = isSameRoundAs(this.#fetch, fetch);
    this.#fetch = fetch;
    for (const part of fetch.parts) this.#leaderOf(part)?.fetched(this.#follower, fetch, part, nowUs);
    if (!isSameRound || this.#state !== "answered") this.#state = "parked";
    // Messages keep their order: if this one arrives in the same round, the response was lost.
    else if (fetch.isOverdue)
      this.#host.send({ fetched: fetch.fetch, epoch: fetch.epoch, parts: [], diverged: [] }, new Uint8Array(0));
  }

  /** Starts a response if a fetch is parked and one of its partitions has news. */
  respond(): void {
    const fetch = this.#fetch;
    if (fetch === null || this.#state !== "parked" || this.#draft !== null) return;
    const places: number[] = [];
    for (let step = fetch.parts.length - 1; step >= 0; step -= 1) {
      const place = (this.#firstPlace + step) % fetch.parts.length;
      const part = fetch.parts[place];
      if (part !== undefined && hasNews(this.#answererOf(part), part)) places.push(place);
    }
    if (places.length === 0) return;
    this.#draft = { fetch, places, parts: [], diverged: [], batches: [], sizeBytes: 0 };
    this.#fill(this.#draft);
  }

  /** Adds parts until one must wait for the disk, and sends the response after the last. */
  #fill(draft: Draft): void {
    for (let place = draft.places.pop(); place !== undefined; place = draft.places.pop()) {
      const part = draft.fetch.parts[place];
      const leader = part === undefined ? undefined : this.#answererOf(part);
      if (part === undefined || leader === undefined) continue;
      const [topic, partition, leaderEpoch, fetchOffset] = part;
      const divergence = leader.divergenceOf(part);
      if (divergence !== null)
        draft.diverged.push([topic, partition, leaderEpoch, fetchOffset, divergence.epoch, divergence.endOffset]);
      else if (!this.#read(draft, place, part, leader)) return;
    }
    this.#draft = null;
    const { fetch, parts, diverged, batches } = draft;
    if (!isSameRoundAs(this.#fetch, fetch)) return;
    this.#state = parts.length + diverged.length === 0 ? "stalled" : "answered";
    if (this.#state !== "answered") return;
    const [only] = batches.length === 1 ? batches : [];
    this.#host.send({ fetched: fetch.fetch, epoch: fetch.epoch, parts, diverged }, only ?? joinBytes(batches));
  }

  /** Returns whether the read has completed. If not, its completion continues the response. */
  #read(draft: Draft, place: number, part: FetchPart, leader: Leader): boolean {
    const { replica } = leader;
    const [, , , endOffset, , , , , isReady] = part;
    const offset = Math.max(endOffset, replica.log.startOffset);
    // A follower with a full disk gets no batches, but needs the offsets to delete segments.
    const boundOffset = isReady === 1 ? replica.log.endOffset : offset;
    let isWaiting = false;
    let isDone = false;
    replica.log.read(offset, boundOffset, responseBytesMax - draft.sizeBytes, (read) => {
      isDone = true;
      // After the leadership, the log may have been truncated and continued by another leader.
      if (this.#leaderOf(part) === leader) {
        this.#host.onRead(replica, offset, read);
        if (read.kind === "batches") this.#add(draft, place, part, replica, read.batches);
      }
      if (isWaiting) this.#fill(draft);
    });
    isWaiting = true;
    return isDone;
  }

  #add(draft: Draft, place: number, part: FetchPart, replica: Replica, batches: readonly Uint8Array[]): void {
    const [topic, partition, leaderEpoch, fetchOffset] = part;
    const sizeBytes = batches.reduce((sum, batch) => sum + batch.length, 0);
    const fits = draft.sizeBytes === 0 || draft.sizeBytes + sizeBytes <= responseBytesMax;
    if (fits && (sizeBytes > 0 || hasNewOffsets(replica, part))) {
      draft.parts.push([
        topic,
        partition,
        leaderEpoch,
        fetchOffset,
        replica.highWatermark,
        startFor(replica, part),
        sizeBytes,
      ]);
      for (const batch of batches) draft.batches.push(batch);
      draft.sizeBytes += sizeBytes;
    }
    this.#firstPlace = fits ? place + 1 : place;
    if (!fits || draft.sizeBytes >= responseBytesMax) draft.places.length = 0;
  }

  /**
   * A follower with a better log gets no answer, which would truncate it. If its fetch came before the leadership began,
   * the leader yields when it is repeated.
   */
  #answererOf(part: FetchPart): Leader | undefined {
    const leader = this.#leaderOf(part);
    return leader?.isComparing === false && !leader.yieldsTo(this.#follower, part) ? leader : undefined;
  }

  #leaderOf([topic, partition, leaderEpoch]: FetchPart): Leader | undefined {
    const leader = this.#host.leader(nameOf(topic, partition));
    return leader?.epoch === leaderEpoch && leader.serves(this.#follower, this.#fetch?.epoch ?? 0) ? leader : undefined;
  }
}

function isSameRoundAs(one: Fetch | null, other: Fetch): boolean {
  return one?.epoch === other.epoch && one.fetch === other.fetch;
}

function hasNews(leader: Leader | undefined, part: FetchPart): boolean {
  const [, , , endOffset, , , , , isReady] = part;
  if (leader === undefined) return false;
  if (leader.divergenceOf(part) !== null) return true;
  return (isReady === 1 && endOffset < leader.replica.log.endOffset) || hasNewOffsets(leader.replica, part);
}

function hasNewOffsets(replica: Replica, part: FetchPart): boolean {
  const [, , , endOffset, , , knownHighWatermark, startOffset] = part;
  return startOffset < startFor(replica, part) || knownHighWatermark < Math.min(replica.highWatermark, endOffset);
}

/** The start that a follower must adopt. One that has records which this leader has lost keeps them. */
function startFor({ log }: Replica, [, , , endOffset, , , , startOffset]: FetchPart): number {
  return startOffset === -1 || endOffset < log.startOffset ? log.startOffset : log.recordedStartOffset;
}
