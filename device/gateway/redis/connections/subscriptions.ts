/** Which connections receive a published message. Messages are never logged, and arrive at most once. */

import { Glob } from "../commands/index.ts";
import { isError, push, type Reply } from "../resp/index.ts";
import type { Connection } from "./connection.ts";
import { overheadBytes, sizeOf } from "./limits.ts";

/** `SUBSCRIBE` names channels, and `PSUBSCRIBE` patterns of channels. */
export type SubscriptionKind = "channel" | "pattern";

/** A connection's subscription to a channel or a pattern. */
export type Subscription = { readonly subscriber: Connection; readonly kind: SubscriptionKind; readonly name: string };

/** Passes a message of that size to a subscriber. */
export type Deliver = (subscriber: Connection, message: Reply, bytes: number) => void;

/** The subscriptions of all connections. */
export class Subscriptions {
  /** No set is empty. */
  readonly subscribers = { channel: new Map<string, Set<Connection>>(), pattern: new Map<string, Set<Connection>>() };
  /** The size of the distinct patterns, as `sizeOf` counts it. */
  patternBytes = 0;
  /** The compiled form of each pattern in `subscribers`. */
  readonly #globs = new Map<string, Glob>();
  readonly #deliver: Deliver;

  constructor(deliver: Deliver) {
    this.#deliver = deliver;
  }

  add(connection: Connection, kind: SubscriptionKind, name: string): void {
    const { subscribed } = connection;
    if (subscribed[kind].has(name)) return;
    subscribed[kind].add(name);
    subscribed.bytes += bytesOf(name);
    const subscribers = this.subscribers[kind].get(name) ?? new Set();
    this.subscribers[kind].set(name, subscribers.add(connection));
    if (kind === "channel" || subscribers.size > 1) return;
    this.patternBytes += sizeOf([name]);
    const glob = Glob.compile(name);
    if (!isError(glob)) this.#globs.set(name, glob);
  }

  remove(connection: Connection, kind: SubscriptionKind, name: string): void {
    const subscribers = this.subscribers[kind].get(name);
    if (subscribers === undefined || !subscribers.delete(connection)) return;
    connection.subscribed[kind].delete(name);
    connection.subscribed.bytes -= bytesOf(name);
    if (subscribers.size > 0) return;
    this.subscribers[kind].delete(name);
    if (kind === "channel") return;
    this.patternBytes -= sizeOf([name]);
    this.#globs.delete(name);
  }

  removeAll(connection: Connection): void {
    for (const name of connection.subscribed.channel) this.remove(connection, "channel", name);
    for (const name of connection.subscribed.pattern) this.remove(connection, "pattern", name);
  }

  /** The subscriptions that get the messages of a channel. */
  matching(channel: string): readonly Subscription[] {
    const found: Subscription[] = [];
    const add = (kind: SubscriptionKind, name: string): void => {
      for (const subscriber of this.subscribers[kind].get(name) ?? []) found.push({ subscriber, kind, name });
    };
    add("channel", channel);
    for (const [pattern, glob] of this.#globs) if (glob.matches(channel)) add("pattern", pattern);
    return found;
  }

  /** Sends a message, unless the subscription has ended meanwhile. */
  send({ subscriber, kind, name }: Subscription, channel: string, text: string): void {
    if (!subscriber.subscribed[kind].has(name)) return;
    const items = kind === "channel" ? ["message", channel, text] : ["pmessage", name, channel, text];
    this.#deliver(subscriber, push(items), sizeOf(items));
  }
}

/** A subscription is an entry of three collections, one of which may be its own. */
function bytesOf(name: string): number {
  return 6 * overheadBytes + name.length;
}
