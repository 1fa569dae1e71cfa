/**
 * Plans cuts: finds the smallest set of cutters that fulfils a wish ("split pi-1, pi-2 | pi-3", "isolate pi-3") on a bench, or
 * the reasons why there is none. Changes nothing itself.
 *
 * What counts is which boards can still communicate. An MQTT connection needs both directions, as it ends within a second
 * without acknowledgements. So blocking one direction of a cable separates its ends completely, and plans cut whole cables.
 * Messages can be blocked in one direction only where the sender can be separated from the receiver's inbox alone.
 */

import { type Bench, type Cutter, controllerNode, type NodeName, reachability } from "../../../hardware/bench.ts";
import type { Wish } from "./demand.ts";
import { actionsOf, faultActions, type OneWayCables, type PlanAction, pairwise } from "./fault-actions.ts";
import { brokerCutter, meansOf } from "./means.ts";
import { type Solution, solve } from "./solve.ts";
import { suggest } from "./suggestions.ts";
import { explain } from "./why.ts";

export type { Wish } from "./demand.ts";

/** How to fulfil a wish, or why that is impossible. */
export type Plan = PossiblePlan | Impossible;

/** The steps that fulfil a wish, and their effects. */
export type PossiblePlan = {
  readonly kind: "possible";
  /** Cables in the order of the bench, then withheld pairs. Empty if the wish is fulfilled already. */
  readonly steps: readonly PlanStep[];
  /** For each board, the boards whose messages it then receives, in the order of the bench. */
  readonly connections: readonly { readonly receiver: NodeName; readonly senders: readonly NodeName[] }[];
  /** The boards and brokers that the controller, and so every client, can or cannot reach then. */
  readonly controller: { readonly reaches: readonly NodeName[]; readonly loses: readonly NodeName[] };
  /** Whole sentences that a person should read before. */
  readonly notes: readonly string[];
};

/** One action and its cutter. */
export type PlanStep = {
  readonly action: PlanAction;
  readonly cutter: Pick<Cutter, "name" | "driver">;
  /** The cutter's channel or the switch's port; `null` if it has none. */
  readonly channel: string | null;
  /** What is cut: a cable with its two ports, or the withheld messages and their broker. */
  readonly opens: string;
};

/** Why a wish is impossible on this bench, as whole sentences for people. */
export type Impossible = {
  readonly kind: "impossible";
  /** The reasons. */
  readonly why: readonly string[];
  /** Changes of the bench that would make it possible; each was verified. */
  readonly suggestions: readonly string[];
};

/** Plans a wish. Its names must exist on the bench. */
export function plan(wish: Wish, bench: Bench): Plan {
  const solution = solve(wish, bench);
  if (solution === null || solution === "unknown") {
    const why = solution === null ? explain(wish, bench) : [searchLimitReached];
    return { kind: "impossible", why, suggestions: suggest(wish, bench) };
  }
  return possible(solution, bench);
}

/** The actions for a fault of an experiment, on a bench with real cutters; or why there are none. */
export function planFault(wish: Wish | OneWayCables, bench: Bench): readonly PlanAction[] | Impossible {
  const actions = faultActions(wish, bench);
  if (actions !== null) return actions;
  const planned = plan(pairwise(wish, bench), bench);
  return planned.kind === "possible" ? planned.steps.map(({ action }) => action) : planned;
}

const searchLimitReached =
  "The search took too long, because the bench has very many cables that could be cut: give " +
  "cutters to fewer of them, or cut cables by name.";

function possible(solution: Solution, bench: Bench): PossiblePlan {
  const { reaches, receives } = reachability(bench, { cutCables: new Set(solution.cables) });
  const isWithheld = (from: NodeName, to: NodeName) =>
    solution.pairs.some((pair) => pair.from === from && pair.to === to);
  const boards = bench.boards.map(({ name }) => name);
  const ends = [...boards, ...bench.brokers.map(({ name }) => name)];
  return {
    kind: "possible",
    steps: actionsOf(solution, bench).map((action) => stepOf(action, bench)),
    connections: boards.map((receiver) => ({
      receiver,
      senders: boards.filter(
        (sender) => sender !== receiver && receives(receiver, sender) && !isWithheld(sender, receiver),
      ),
    })),
    controller: {
      reaches: ends.filter((name) => reaches(controllerNode, name)),
      loses: ends.filter((name) => !reaches(controllerNode, name)),
    },
    notes: notesOn(solution, bench),
  };
}

/** Describes an action and its cutter for people. A cable must have a cutter. */
export function stepOf(action: PlanAction, bench: Bench): PlanStep {
  if (action.kind === "withhold") {
    const inbox = bench.boards.find(({ name }) => name === action.to)?.inbox ?? "";
    return {
      action,
      cutter: { name: brokerCutter(bench)?.name ?? "broker", driver: "broker" },
      channel: null,
      opens: `messages from ${action.from} to ${action.to}, withheld by ${inbox}`,
    };
  }
  const cable = bench.cables.find(({ name }) => name === action.cable);
  const cutter = bench.cutters.find(({ name }) => name === cable?.cutter.name);
  if (cable === undefined || cutter === undefined) throw new RangeError(`The cable ${action.cable} has no cutter.`);
  const port = cutter.driver === "switch" ? cable.ends.find(({ node }) => node === cutter.switch)?.port : undefined;
  const [one, other] = cable.ends.map((end) => `${end.node}:${end.port}`);
  const lost = {
    both: "",
    fromFirstEnd: `, only messages from ${one}`,
    fromSecondEnd: `, only messages from ${other}`,
  };
  return {
    action,
    cutter: { name: cutter.name, driver: cutter.driver },
    channel: port ?? cable.cutter.channel,
    opens: `cable ${cable.name} (${one} – ${other})${lost[action.direction]}`,
  };
}

function notesOn({ cables, pairs, isLeast }: Solution, bench: Bench): readonly string[] {
  const notes: string[] = [];
  const byHand = bench.cables.filter(
    (cable) => cables.includes(cable.name) && meansOf(bench, cable).means === "hand",
  ).length;
  if (cables.length === 0 && pairs.length === 0)
    notes.push("Nothing has to be cut: these boards are separated already.");
  if (byHand > 0) notes.push(`A person must pull ${byHand === 1 ? "a cable" : `${byHand} cables`}.`);
  if (pairs.length > 0) {
    notes.push("Cutting cables is not enough, so brokers withhold messages. Only Adrift's own broker supports that.");
  }
  if (!isLeast) notes.push("There may be a plan with fewer steps, as the search stopped at its time limit.");
  return notes;
}
