/** Lab 11: the rules of the small cache, for runs by hand and random ones, and a case of the checks as moves. */

import type { Body } from "../../../../device/node/index.ts";
import { hostOf } from "../../../../sim/nodes/node-host.ts";
import { count } from "../../../base/words.ts";
import type { Rules } from "../../play/rules.ts";
import { requestTo } from "../../play/scene-moves.ts";
import { Caller, callText } from "../../scenes/caller.ts";
import { readBoolean } from "../../scenes/results.ts";
import type { Learner } from "../../script/learner.ts";
import { narratorOfTrace } from "../../search/run-story.ts";
import type { Move, Play } from "../../trace/play.ts";
import type { TracedMachine } from "../../trace/trace.ts";
import type { Write } from "../../types.ts";
import { type Applied, CacheNode, type Leadership } from "./cache-node.ts";
import { hasOrder, type ShopCase, visitsMax } from "./cache-shop.ts";
import { ordersIn, ordersLost, tooManyLost } from "./losses.ts";

const election = { type: "start_election" };
const offeredWrites = [writeOf("orders", 1), writeOf("visits", 1), writeOf("visits", visitsMax)];

/** The rules of one run. They judge only losses, since the user or the scheduler decides how long a copy takes. */
export function cacheRules(learner: Learner, narrate = narratorOfTrace(learner), mayLoseOrders = false): Rules {
  const terms = new Map<number, Leadership>();
  const nodes = new Map<string, CacheNode>();
  /** The results of the rule in this turn. Only the first call with each is shown, since a turn has many. */
  const results = new Set<boolean>();
  const start = hostOf((node) => {
    const mayAnswer = new Caller(learner, node.id).exported("mayAnswer", readBoolean);
    const started = new CacheNode(node, terms, (write) => {
      const result = mayAnswer(write);
      if (!results.has(result)) narrate({ text: `${callText("mayAnswer", [write])} returns ${result}.`, place: null });
      results.add(result);
      return result;
    });
    nodes.set(node.id, started);
    return started.handlers;
  });
  return {
    start,
    onTurn: () => results.clear(),
    client: "shop",
    labelOf,
    panelOf(_world, id) {
      const node = nodes.get(id);
      return node === undefined ? {} : panelOf(node, lossIn(terms, mayLoseOrders));
    },
    requestsAt(id) {
      const requests = nodes.get(id)?.leadership ? offeredWrites : [election];
      const textOf = (body: Body) => (body === election ? `${id} starts an election.` : `${id} gets ${labelOf(body)}.`);
      return requests.map((body) => ({ label: labelOf(body), text: textOf(body), body, client: "c1" }));
    },
    judge: () => lossIn(terms, mayLoseOrders)?.problem ?? null,
  };
}

/** The moves of a case in which n1 steps down after `applied` writes. Without rounds after the cut, there is no cut. */
export function cachePlay(shopCase: ShopCase, { applied = Number.POSITIVE_INFINITY, successor = "n2" } = {}): Play {
  const { seed, visits, roundsBefore, roundsAfter } = shopCase;
  const moves: Move[] = [];
  let left = applied;
  const send = (key: Write["key"], times: number): void => {
    left -= times;
    if (left >= 0) moves.push(requestTo("n1", writeOf(key, times)));
  };
  for (let round = 0; round < roundsBefore + roundsAfter; round += 1) {
    if (round === roundsBefore) moves.push({ kind: "pull", node: "n1" });
    if (hasOrder(round)) send("orders", 1);
    send("visits", visits);
    if (round < roundsBefore) moves.push({ kind: "run" });
  }
  if (roundsAfter > 0) moves.push(requestTo(successor, election), { kind: "next" }, { kind: "next" });
  return { ids: ["n1", "n2", "n3"], seed, moves };
}

type Loss = { readonly lost: readonly Applied[]; readonly problem: string };

/** The answered writes of one term that the latest leader lacks, if the shop cannot afford that. */
function lossIn(terms: ReadonlyMap<number, Leadership>, mayLoseOrders: boolean): Loss | null {
  const kept = new Set(terms.get(Math.max(...terms.keys()))?.writes);
  for (const { leader, answered } of terms.values()) {
    const lost = answered.filter((write) => !kept.has(write));
    const problem = tooManyLost(lost, leader) ?? (mayLoseOrders ? null : ordersLost(lost, leader));
    if (problem !== null) return { lost, problem };
  }
  return null;
}

function panelOf({ writes, leadership }: CacheNode, loss: Loss | null): Partial<TracedMachine> {
  const counters = { text: writesText(writes) };
  if (leadership === null) return { look: "plain", role: { text: "follower" }, lines: [counters] };
  const { copied, waiting } = leadership;
  const backlog = { text: `${writes.length - copied} uncopied, ${waiting.length} waiting` };
  const lost = loss === null ? [] : [{ text: `lost ${writesText(loss.lost)}`, look: "wrong" } as const];
  return { look: "strong", role: { text: "leader" }, lines: [counters, backlog, ...lost] };
}

function writesText(writes: readonly Applied[]): string {
  const orders = ordersIn(writes);
  return `${count(writes.length - orders, "visit")}, ${count(orders, "order")}`;
}

function writeOf(key: Write["key"], times: number): Body {
  return { type: "write", key, times };
}

function labelOf({ type = "", key, times, writes }: Body): string {
  if (key === undefined) return writes === undefined ? type.replace("_", " ") : `${type} ${writes}`;
  return `${type === "ok" ? "ok: " : ""}${count(times, key === "orders" ? "order" : "visit")}`;
}
