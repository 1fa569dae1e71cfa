/** Every message that was ever sent. Each may arrive at any time, and any number of times. */

import type { MemberId } from "../../device/raft/index.ts";
import type { Sent } from "./board.ts";
import type { Step } from "./steps.ts";

/** A sent message, with the list of those that have the same sender, receiver and type, and its place there. */
export type SentMessage = Sent & { readonly series: readonly SentMessage[]; readonly place: number };

/** The messages of one schedule. */
export class SentMessages {
  /** In the order of sending. */
  readonly all: SentMessage[] = [];
  readonly #series = new Map<MemberId, Map<MemberId, Map<string, SentMessage[]>>>();

  add({ message, createdAt }: Sent): void {
    const series = this.seriesOf(message.from, message.to, message.type);
    const sent = { message, createdAt, series, place: series.length };
    series.push(sent);
    this.all.push(sent);
  }

  /** The messages with this sender, receiver and type, oldest first. */
  seriesOf(from: MemberId, to: MemberId, type: string): SentMessage[] {
    const byReceiver = this.#series.get(from) ?? put(this.#series, from, new Map());
    const byType = byReceiver.get(to) ?? put(byReceiver, to, new Map());
    return byType.get(type) ?? put(byType, type, []);
  }
}

/** The step that delivers a message now. It counts from the newest one, so that shrinking seldom changes its meaning. */
export function delivery({ message: { from, to, type }, series, place }: SentMessage, isBatched = false): Step {
  return { kind: "deliver", board: to, isBatched, from, type, back: series.length - 1 - place };
}

function put<Key, Value>(map: Map<Key, Value>, key: Key, value: Value): Value {
  map.set(key, value);
  return value;
}
