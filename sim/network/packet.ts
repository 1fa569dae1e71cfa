/** Packets between endpoints and brokers, and their buffers. */

import type { Stamp } from "../../device/transport/stamp.ts";
import type { BoardIndex, EndpointIndex, GatewayPayload, Payloads } from "./network-types.ts";

/** The receiver of a packet for all subscribers. */
export const toSubscribers = -1;

/**
 * A published message or a subscription. All kinds have the same fields in the same order, so that the JavaScript
 * engine uses one shape: this is the simulator's hottest type.
 */
export type Packet<P extends Payloads> =
  | PacketOf<"raft", BoardIndex, P["raft"]>
  | PacketOf<"gateway", BoardIndex, GatewayPayload>
  | PacketOf<"request", BoardIndex | typeof toSubscribers, P["request"]>
  | PacketOf<"reply", EndpointIndex, P["reply"]>
  /** `null` is the will. */
  | PacketOf<"status", typeof toSubscribers, P["status"] | null>
  | PacketOf<"subscribe", typeof toSubscribers, Subscription>;

type PacketOf<Kind, To, Body> = {
  readonly kind: Kind;
  readonly from: EndpointIndex;
  /** The sender's boot number at the time of sending. */
  readonly fromBoot: number;
  readonly to: To;
  readonly body: Body;
  /** Only a message of Raft has one. */
  readonly stamp: Stamp | undefined;
};

/** `own`: the topics of every endpoint (its inbox or replies, and statuses). `requests`: the topics of leaders. */
export type Subscription = { readonly topics: "own" | "requests"; readonly wanted: boolean };

/** A queue of waiting packets with a limit in bytes. */
export class PacketBuffer<P extends Payloads> {
  #packets: Packet<P>[] = [];
  #sizes: number[] = [];
  #first = 0;
  #bytes = 0;

  get length(): number {
    return this.#packets.length - this.#first;
  }

  /** Adds a packet. Returns false if it does not fit. */
  push(packet: Packet<P>, sizeBytes: number, bytesMax: number): boolean {
    if (this.#bytes + sizeBytes > bytesMax) return false;
    this.#packets.push(packet);
    this.#sizes.push(sizeBytes);
    this.#bytes += sizeBytes;
    return true;
  }

  /** Removes and returns the oldest packet. */
  shift(): Packet<P> | undefined {
    const packet = this.#packets[this.#first];
    this.#bytes -= this.#sizes[this.#first] ?? 0;
    this.#first += 1;
    if (this.#first >= this.#packets.length) this.clear();
    return packet;
  }

  /** Empties the buffer. Returns the number of removed packets. */
  clear(): number {
    const count = Math.max(0, this.length);
    this.#packets = [];
    this.#sizes = [];
    this.#first = 0;
    this.#bytes = 0;
    return count;
  }

  /** Moves all packets to the end of `other`. Returns the number of packets that did not fit. */
  moveTo(other: PacketBuffer<P>, bytesMax: number): number {
    let lost = 0;
    for (let index = this.#first; index < this.#packets.length; index += 1) {
      const packet = this.#packets[index];
      if (packet !== undefined && !other.push(packet, this.#sizes[index] ?? 0, bytesMax)) lost += 1;
    }
    this.clear();
    return lost;
  }
}
