/** Messages between two threads, which the receiver takes without a turn of its event loop. */

import { MessageChannel, type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import type { Json } from "../../json.ts";

/** One end of a channel. It can be transferred to a worker. */
export type ChannelEnd = {
  readonly port: MessagePort;
  /** Shared counters of the messages from and to this end. They only serve to wake a receiver, and may wrap around. */
  readonly sent: Int32Array;
  readonly arrived: Int32Array;
};

/** Returns both ends of a new channel. */
export function createChannel(): readonly [ChannelEnd, ChannelEnd] {
  const { port1, port2 } = new MessageChannel();
  const forth = new Int32Array(new SharedArrayBuffer(4));
  const back = new Int32Array(new SharedArrayBuffer(4));
  return [
    { port: port1, sent: forth, arrived: back },
    { port: port2, sent: back, arrived: forth },
  ];
}

/** Sends a copy of a message to the other end. */
export function send({ port, sent }: ChannelEnd, message: Json): void {
  port.postMessage(message);
  Atomics.add(sent, 0, 1);
  Atomics.notify(sent, 0);
}

/** Returns the next message, or `undefined`. Blocks the thread for at most `waitMsMax`, and may return earlier. */
export function receive({ port, arrived }: ChannelEnd, waitMsMax: number): Json | undefined {
  // Read first, so that a message that arrives after the check below ends the wait.
  const count = Atomics.load(arrived, 0);
  const waiting = receiveMessageOnPort(port);
  if (waiting !== undefined) return waiting.message;
  Atomics.wait(arrived, 0, count, waitMsMax);
  return receiveMessageOnPort(port)?.message;
}
