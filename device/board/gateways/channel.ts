/**
 * Messages between two threads, which the receiver takes without a turn of its event loop. A short message passes through
 * a slot in shared memory, at a fraction of the cost of a `MessagePort`. The port carries all others.
 */

import { MessageChannel, type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import type { Json } from "../../json.ts";
import { Slot, slotBytes } from "./slot.ts";
import { Spinner } from "./spinner.ts";

/** One end of a channel. It can be transferred to a worker. */
export type ChannelEnd = {
  readonly port: MessagePort;
  readonly outgoing: SharedArrayBuffer;
  readonly incoming: SharedArrayBuffer;
};

/** The words of a direction's header. */
const words = {
  /** The number of messages sent. Written after the message, so it publishes the slot. May wrap around. */
  sent: 0,
  /** The number of messages received. Written after the slot was read. */
  received: 1,
  /** 1 while the slot has an unread message, which precedes all that wait in the port. */
  isInSlot: 2,
} as const;

const headerBytes = 12;

/** Returns both ends of a new channel. */
export function createChannel(): readonly [ChannelEnd, ChannelEnd] {
  const { port1, port2 } = new MessageChannel();
  const forth = new SharedArrayBuffer(headerBytes + slotBytes);
  const back = new SharedArrayBuffer(headerBytes + slotBytes);
  return [
    { port: port1, outgoing: forth, incoming: back },
    { port: port2, outgoing: back, incoming: forth },
  ];
}

/** Sends and receives at one end, in order. */
export class Channel {
  readonly #port: MessagePort;
  readonly #outgoing: Direction;
  readonly #incoming: Direction;
  readonly #spinner = new Spinner(() => performance.now());

  constructor({ port, outgoing, incoming }: ChannelEnd) {
    this.#port = port;
    this.#outgoing = directionIn(outgoing);
    this.#incoming = directionIn(incoming);
  }

  /** Sends a copy of a message to the other end. Never blocks. */
  send(message: Json): void {
    const { header, slot } = this.#outgoing;
    if (isEmpty(header) && slot.write(message)) Atomics.store(header, words.isInSlot, 1);
    else this.#port.postMessage(message);
    Atomics.add(header, words.sent, 1);
    Atomics.notify(header, words.sent);
  }

  /** Returns the next message, or `undefined`. Blocks the thread for about `waitMsMax`, and may return earlier. */
  receive(waitMsMax: number): Json | undefined {
    const { header, slot } = this.#incoming;
    if (!this.#spinner.until(this.#hasMessage)) {
      Atomics.wait(header, words.sent, Atomics.load(header, words.received), waitMsMax);
      if (isEmpty(header)) return undefined;
    }
    const isInSlot = Atomics.exchange(header, words.isInSlot, 0) === 1;
    const message = isInSlot ? slot.read() : receiveMessageOnPort(this.#port)?.message;
    Atomics.add(header, words.received, 1);
    return message;
  }

  readonly #hasMessage = (): boolean => !isEmpty(this.#incoming.header);
}

type Direction = { readonly header: Int32Array; readonly slot: Slot };

function directionIn(memory: SharedArrayBuffer): Direction {
  return { header: new Int32Array(memory, 0, headerBytes / 4), slot: new Slot(memory, headerBytes) };
}

function isEmpty(header: Int32Array): boolean {
  return Atomics.load(header, words.sent) === Atomics.load(header, words.received);
}
