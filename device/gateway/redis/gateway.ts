/**
 * A board's endpoint for Redis's clients, as a state machine. It joins three parts: the relay takes each connection to the
 * cache's leader, `Connections` speaks the protocol there, and `Cache` executes the commands and logs their results.
 */

import type { Reply } from "../../transport/protocol.ts";
import type { Gateway, GatewayEffects, GatewayMessage, HttpResult, Peer } from "../gateway.ts";
import { Connections } from "./connections/index.ts";
import { Cache } from "./leader/cache.ts";
import type { Context } from "./leader/context.ts";
import { type Leader, Relay } from "./relay/relay.ts";

/** How long `between: wait` holds a connection's commands. */
const holdUs = 5_000_000;

/** The endpoint of one board for Redis's clients, during one boot. */
export class RedisGateway implements Gateway {
  readonly #cache: Cache;
  readonly #connections: Connections;
  readonly #relay: Relay;
  /** The latest leader that this board has followed. */
  #leader: Leader | null = null;

  constructor(context: Context) {
    const { host, settings, rules } = context;
    this.#cache = new Cache(context);
    this.#connections = new Connections({
      ...host,
      isCongested: (id, furtherBytes) => this.#relay.isCongested(id, furtherBytes),
      backend: this.#cache,
      settings,
      rules,
    });
    this.#relay = new Relay({
      ...host,
      server: this.#connections,
      rules,
      // The very first election is no time between two leaders.
      holdUs: () => (!this.#cache.hasHadLeader || settings.between === "wait" ? holdUs : 0),
    });
  }

  connected(id: number, peer: Peer, nowUs: number): void {
    this.#follow(nowUs);
    this.#relay.connected(id, peer, nowUs);
  }

  mayRead(id: number): boolean {
    return this.#relay.mayRead(id);
  }

  receive(id: number, bytes: Uint8Array, nowUs: number): void {
    this.#cache.wanted();
    this.#follow(nowUs);
    this.#relay.receive(id, bytes, nowUs);
  }

  ended(id: number, nowUs: number): void {
    this.#relay.ended(id, nowUs);
  }

  disconnected(id: number): void {
    this.#relay.disconnected(id);
  }

  reply(reply: Reply, nowUs: number): void {
    this.#cache.reply(reply, nowUs);
  }

  applied(): void {
    this.#cache.applied();
  }

  restored(): void {
    this.#cache.applied();
  }

  leaderChanged(nowUs: number): void {
    this.#cache.retrySoon(nowUs);
  }

  message(from: string, message: GatewayMessage, nowUs: number): void {
    this.#follow(nowUs);
    this.#cache.message(from, message);
    this.#relay.message(from, message, nowUs);
  }

  fetched(result: HttpResult): void {
    this.#cache.fetched(result);
  }

  nextWakeUs(): number {
    return Math.min(this.#cache.nextWakeUs(), this.#relay.nextWakeUs(), this.#connections.nextWakeUs());
  }

  wake(nowUs: number): void {
    this.#cache.wake(nowUs);
    this.#cache.review(nowUs);
    this.#follow(nowUs);
    this.#relay.wake(nowUs);
    this.#connections.wake(nowUs);
  }

  drain(nowUs: number): GatewayEffects {
    this.#cache.review(nowUs);
    this.#follow(nowUs);
    const { requests, messages, gets } = this.#cache.drain(nowUs);
    const routed = this.#relay.drain(this.#connections.drain(nowUs), nowUs);
    messages.push(...routed.messages);
    return { send: routed.send, close: routed.close, requests, messages, gets };
  }

  /** Call before commands can run: a deposed leader must close its connections first. */
  #follow(nowUs: number): void {
    this.#cache.setTime(nowUs);
    const { route } = this.#cache;
    this.#relay.follow(route, nowUs);
    if (route === null || route.token === this.#leader?.token) return;
    if (this.#leader !== null) this.#connections.announce(this.#leader.board, route.board);
    this.#leader = route;
  }
}
