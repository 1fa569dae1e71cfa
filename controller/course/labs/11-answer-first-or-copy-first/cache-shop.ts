/** A shop that counts in the cache of three simulated boards. It runs beside the cache's leader, whose cable is then cut. */

import { createGateway, redis } from "../../../../device/gateway/redis/protocol.ts";
import type { Reply, Request } from "../../../../device/gateway/redis/resp/index.ts";
import { redisRules } from "../../../../device/gateway/redis/rules.ts";
import { cacheDefaults } from "../../../../device/gateway/redis/settings.ts";
import { CacheMachine } from "../../../../device/machine/cache/index.ts";
import type { ServiceGateway } from "../../../../sim/cluster/board-ports.ts";
import { Exchanges } from "../../../../sim/services/cache/exchanges.ts";
import { orStop, Stop } from "../../scenes/caller.ts";
import { ServiceBoards } from "../../scenes/service-boards.ts";
import type { Write } from "../../types.ts";

/** Whether the leader answers a write now. */
export type Rule = (write: Write) => boolean;

/** The load and the fault of a run. */
export type ShopCase = {
  readonly seed: number;
  /** The number of visits that arrive together, once in each round. */
  readonly visits: number;
  /** The number of rounds before the cut, and after it. */
  readonly roundsBefore: number;
  readonly roundsAfter: number;
};

/** A write, as its client saw it. `waitUs` is infinite if it got no answer. */
export type Sent = {
  readonly key: Write["key"];
  readonly isBeforeCut: boolean;
  waitUs: number;
  /** The counter's value in the answer; 0 without one. */
  value: number;
};

/** What a run shows. `lost`: the answered writes that `successor`, the next leader, does not have. */
export type ShopRun = {
  readonly sent: readonly Sent[];
  readonly lost: readonly Sent[];
  readonly successor: string;
  /** The number of writes that n1 applied before it stepped down. */
  readonly applied: number;
};

/** A run that ended early, because the rule failed. */
export type StoppedRun = { readonly sent: readonly Sent[]; readonly stop: Stop };

/** The most visits that arrive together. */
export const visitsMax = 15;

/** Long enough to copy a round's writes before the next one. */
export const roundUs = 40_000;

/** An order arrives before the visits of its round, so that it can be the only uncopied write. */
const headStartUs = 1_000;

/** Far more than any election or answer takes. */
const patienceUs = 10_000_000;

/** Runs a case with the learner's rule. Each board gets its own from `createRule`. */
export function runShop(createRule: (board: string) => Rule, shopCase: ShopCase): ShopRun | StoppedRun {
  const sent: Sent[] = [];
  const run = orStop(() => sendLoad(new Shop(createRule, shopCase.seed), shopCase, sent));
  return run instanceof Stop ? { sent, stop: run } : run;
}

/** Runs a case with one of the lab's own rules. */
export function runReference(rule: Rule, shopCase: ShopCase): ShopRun {
  return sendLoad(new Shop(() => rule, shopCase.seed), shopCase, []);
}

/** Whether this round begins with an order. */
export function hasOrder(round: number): boolean {
  return round % 4 === 0;
}

function sendLoad(shop: Shop, { visits, roundsBefore, roundsAfter }: ShopCase, sent: Sent[]): ShopRun {
  // The first board that gets a request stands first in the election.
  shop.call("n1", ["DBSIZE"]);
  for (let round = 0; round < roundsBefore + roundsAfter; round += 1) {
    if (round === roundsBefore) shop.boards.world.network.cutCable("n1", "both");
    const isBeforeCut = round < roundsBefore;
    if (hasOrder(round)) sent.push(shop.increment("orders", isBeforeCut));
    shop.boards.pass(headStartUs);
    for (let each = 0; each < visits; each += 1) sent.push(shop.increment("visits", isBeforeCut));
    // The pause lets all writes get their answers before the cut.
    shop.boards.pass(round === roundsBefore - 1 ? 5 * roundUs : roundUs - headStartUs);
  }
  const [keptVisits, keptOrders] = [shop.call("n2", ["MGET", "visits", "orders"])].flat();
  const kept = { visits: Number(keptVisits), orders: Number(keptOrders) };
  const lost = sent.filter(({ key, value }) => value > kept[key]);
  return { sent, lost, successor: shop.leader, applied: shop.applied };
}

class Shop {
  /** The board that began to lead the cache last. */
  leader = "";
  /** The number of writes that leaders have applied. */
  applied = 0;
  readonly boards: ServiceBoards;
  /** The connections to n1 without an open request. As in a client's pool, a request that finds none opens another. */
  readonly #idle: Exchanges[] = [];

  constructor(createRule: (board: string) => Rule, seed: number) {
    const part = { createMachine: () => new CacheMachine(), gateway: this.#gatewayWith(createRule) };
    this.boards = new ServiceBoards("cache", 3, seed, [part]);
  }

  increment(key: Write["key"], isBeforeCut: boolean): Sent {
    const sent: Sent = { key, isBeforeCut, waitUs: Number.POSITIVE_INFINITY, value: 0 };
    const sentUs = this.boards.world.nowUs;
    const connection = this.#idle.pop() ?? this.#open("n1");
    connection.ask([["INCR", key]], ([reply]) => {
      if (typeof reply !== "number") return;
      sent.waitUs = this.boards.world.nowUs - sentUs;
      sent.value = reply;
      this.#idle.push(connection);
    });
    return sent;
  }

  /** Sends a request to a board until the cache's leader answers it. */
  call(board: string, request: Request): Reply {
    for (const endUs = this.boards.world.nowUs + patienceUs; this.boards.world.nowUs < endUs;) {
      const connection = this.#open(board);
      connection.ask([request], () => undefined);
      while (connection.isWaiting) this.boards.pass(roundUs);
      const [reply] = connection.replies;
      if (typeof reply === "number" || Array.isArray(reply)) return reply;
    }
    throw new Error(`The cache does not answer ${request[0]} at ${board}.`);
  }

  #open(board: string): Exchanges {
    const connection = new Exchanges(this.boards.placeBeside(board), patienceUs, () => undefined);
    connection.connect();
    return connection;
  }

  /** The boards' own gateway in the mode `best-effort`, with the rule in the place of `lagMax`. */
  #gatewayWith(createRule: (board: string) => Rule): ServiceGateway {
    return {
      protocol: redis.name,
      create: (host) => {
        const mayAnswer = createRule(host.board);
        /** The key of each change under this board's token, by its number. */
        const keys = new Map<number, Write["key"]>();
        const isWithinLag = (change: number, logged: number): boolean => {
          const key = keys.get(change);
          return key === undefined || mayAnswer({ key, uncopied: Math.max(0, change - logged) });
        };
        return createGateway(
          host,
          { ...cacheDefaults, mode: "best-effort", lagMax: "none" },
          {
            rules: { ...redisRules, isWithinLag },
            observer: {
              elected: () => {
                this.leader = host.board;
              },
              executed: ({ requests, ownChanges, changes }) => {
                const key = requests[0]?.[1];
                if (ownChanges === 0 || (key !== "visits" && key !== "orders")) return;
                keys.set(changes, key);
                this.applied += 1;
              },
            },
          },
        );
      },
    };
  }
}
