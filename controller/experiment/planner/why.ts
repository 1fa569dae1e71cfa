/** Explains why a wish is impossible on a bench: which connections cannot be cut, and why. */

import { type Bench, reachability } from "../../../hardware/bench.ts";
import { listed } from "../../base/words.ts";
import { type Demand, demandOf, groupsOf, type Separation, type Wish } from "./demand.ts";
import type { Pair } from "./search.ts";
import { namesOf, obstaclesTo, solveWith } from "./solve.ts";
import { wiringOf } from "./wiring.ts";

/** The reasons as whole sentences. */
export function explain(wish: Wish, bench: Bench): readonly string[] {
  if (wish.kind === "cut") return obstaclesTo(wish.cables, bench).map(({ cable, why }) => `The cable ${cable} ${why}.`);
  const demand = demandOf(wish, bench);
  return [
    ...sharedInbox(wish, bench),
    ...firewallLimits(wish, bench),
    ...(inseparablePair(demand, bench) ?? conflictingCuts(demand, bench)),
  ];
}

/** The most common reason: several sides of a split share one broker as their inbox. */
function sharedInbox(wish: Separation, bench: Bench): readonly string[] {
  if (wish.kind === "one-way") return [];
  const inboxOf = new Map(bench.boards.map(({ name, inbox }) => [name, inbox]));
  for (const { name: inbox } of bench.brokers) {
    const sides = groupsOf(wish, bench)
      .map((group) => group.filter((board) => inboxOf.get(board) === inbox))
      .filter((side) => side.length > 1);
    if (sides.length < 2) continue;
    const sentence =
      `The broker ${inbox} is the inbox of ${sides.map(listed).join(" as well as ")}. It can be on one side only; ` +
      "boards on another side could not communicate with each other.";
    return [sentence];
  }
  return [];
}

/** Explains why firewalls cannot block messages in one direction. */
function firewallLimits(wish: Separation, { cables, cutters }: Bench): readonly string[] {
  const hasFirewall = cables.some(({ cutter }) =>
    cutters.some(({ name, driver }) => name === cutter.name && driver === "firewall"),
  );
  if (wish.kind !== "one-way" || !hasFirewall) return [];
  return [
    "Firewalls can drop packets in one direction, but this is not enough: messages use connections to a " +
      "broker, which end without acknowledgements, and then both directions fail.",
  ];
}

/**
 * The first pair that cannot be separated because no cable on its route can be cut, with the reasons for each cable.
 */
function inseparablePair(demand: Demand, bench: Bench): readonly string[] | null {
  for (const pair of demand.apart) {
    const { nodes, cables } = routeOf(pair, bench);
    const reasons = cables.map((cable) => whyNotCut(cable, demand, bench));
    if (reasons.some((reason) => reason === null)) continue;
    const { from, to } = namesOf(pair, bench);
    const inbox = bench.boards.find(({ name }) => name === to)?.inbox;
    return [
      `Messages from ${from} to ${to} pass through ${inbox}, the inbox of ${to}: ${nodes.join(" – ")}. None of these cables may be cut.`,
      ...new Set(reasons.filter((reason) => reason !== null)),
    ];
  }
  return null;
}

/** Each pair can be separated alone, but not all of them together. */
function conflictingCuts(demand: Demand, bench: Bench): readonly string[] {
  const parted = solveWith({ ...demand, together: [] }, bench, "all");
  if (parted === null || parted === "unknown") {
    return ["There are several routes between these boards, and not all of them can be cut and healed again."];
  }
  const { receives } = reachability(bench, { cutCables: new Set(parted.cables) });
  const lost = demand.together.map((pair) => namesOf(pair, bench)).filter(({ from, to }) => !receives(to, from));
  const some = lost.slice(0, 2).map(({ from, to }) => `${to} would not receive messages from ${from}`);
  return [
    `To separate these boards, at least ${listed(parted.cables)} must be cut. But then ${listed(some)}` +
      `${lost.length > some.length ? `, and ${lost.length - some.length} more pairs would be separated by mistake` : ""}.`,
  ];
}

/** Why the cables between two nodes cannot all be cut, as a sentence; `null` if they can. */
function whyNotCut(cables: readonly string[], demand: Demand, bench: Bench): string | null {
  const [first = ""] = cables;
  const the = cables.length === 1 ? `The cable ${first}` : `Of the cables ${listed(cables)}, ${first}`;
  const { receives } = reachability(bench, { cutCables: new Set(cables) });
  const separated = demand.together.map((pair) => namesOf(pair, bench)).find(({ from, to }) => !receives(to, from));
  if (separated !== undefined) {
    const whole = cables.length === 1 ? "must stay whole" : "and the others cannot all be cut";
    return `${the} ${whole}: otherwise ${separated.to} would not receive messages from ${separated.from}.`;
  }
  const [unable] = obstaclesTo(cables, bench);
  return unable === undefined ? null : `The cable ${unable.cable} ${unable.why}.`;
}

/** A shortest route for messages from one board to another: its nodes, and the cables of each step. */
function routeOf({ receiver, sender }: Pair, bench: Bench) {
  const wiring = wiringOf(bench);
  const inbox = wiring.inboxOf[receiver] ?? -1;
  const there = pathBetween(wiring.switchCount + sender, inbox);
  const back = pathBetween(inbox, wiring.switchCount + receiver);
  const nodes = [wiring.switchCount + sender, ...[...there, ...back].map(({ to }) => to)];
  const cables = [...there, ...back].map(({ bundle }) =>
    (wiring.bundles[bundle]?.cables ?? []).map((cable) => bench.cables[cable]?.name ?? ""),
  );
  return { nodes: nodes.map((node) => wiring.names[node] ?? ""), cables };

  function pathBetween(from: number, to: number) {
    const arrivals = new Map<number, { readonly bundle: number; readonly from: number } | null>([[from, null]]);
    for (const node of arrivals.keys()) {
      if (node !== from && node >= wiring.switchCount) continue;
      for (const step of wiring.edgesFrom[node] ?? []) {
        if (!arrivals.has(step.to)) arrivals.set(step.to, { bundle: step.bundle, from: node });
      }
    }
    const steps: { readonly bundle: number; readonly to: number }[] = [];
    for (let node = to, arrival = arrivals.get(to); arrival; node = arrival.from, arrival = arrivals.get(node)) {
      steps.unshift({ bundle: arrival.bundle, to: node });
    }
    return steps;
  }
}
