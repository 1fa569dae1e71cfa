/** Draws the faults of a trial: which nodes are separated, killed or paused. */

import { type Random, shuffled } from "../../device/random.ts";
import type { Bench, Cable } from "../../hardware/model.ts";
import { type BenchAction, manners } from "../base/bench-action.ts";
import { listed } from "../base/words.ts";
import { lies } from "../report/fault-words.ts";
import type { NodeFaultKind } from "../workload/trial-result.ts";

/** A fault that was drawn, with the actions that begin and end it. */
export type DrawnFault = {
  readonly kind: NodeFaultKind;
  readonly beginning: readonly BenchAction[];
  readonly ending: readonly BenchAction[];
  /** What happens, as a sentence. */
  readonly text: string;
};

type Cut = Extract<BenchAction, { kind: "cut" }>;
type Partition = { readonly cuts: readonly Cut[]; readonly text: string };

/** Draws a fault of this kind for these nodes. */
export function drawFault(kind: NodeFaultKind, bench: Bench, random: Random): DrawnFault {
  const all = bench.boards.map(({ name }) => name);
  switch (kind) {
    case "partition":
      return cutting(kind, isMesh(bench) ? drawPartition(bench, random) : drawCuts(bench, random));
    case "one-way": {
      const node = random.pick(all);
      const isSilent = random.chance(1, 2);
      const cuts = cablesAt(bench, [node]).map(({ name: cable, ends: [first] }) => {
        const direction = (first.node === node) === isSilent ? "fromFirstEnd" : "fromSecondEnd";
        return { kind: "cut", cable, direction } as const;
      });
      const text = isSilent
        ? `${node} receives messages from the other nodes, but they receive none from it.`
        : `${node} receives no messages from the other nodes, but they receive its own.`;
      return cutting(kind, { cuts, text });
    }
    case "noise":
      // `Traffic` applies `drawnNoise` while this fault is active.
      return { kind, beginning: [], ending: [], text: "Some messages between nodes are lost, late, or arrive twice." };
    case "crash": {
      const nodes = drawGroup(all, random);
      const text = `${listed(nodes)} ${nodes.length === 1 ? "crashes" : "crash"}.`;
      return { kind, beginning: onEach(nodes, "kill"), ending: onEach(nodes, "start"), text };
    }
    case "pause": {
      const nodes = drawGroup(all, random);
      const text = `${listed(nodes)} ${nodes.length === 1 ? "is" : "are"} paused.`;
      return { kind, beginning: onEach(nodes, "pause"), ending: onEach(nodes, "resume"), text };
    }
    case "lie": {
      const node = random.pick(all);
      const manner = random.pick(manners);
      const lie = { kind: "setManner", board: node, manner } as const;
      return { kind, beginning: [lie], ending: [{ ...lie, manner: null }], text: `${node} lies: ${lies[manner]}.` };
    }
    default:
      return kind satisfies never;
  }
}

function cutting(kind: NodeFaultKind, { cuts, text }: Partition): DrawnFault {
  return { kind, beginning: cuts, ending: cuts.map(({ cable }) => ({ kind: "heal", cable })), text };
}

function onEach(nodes: readonly string[], kind: "kill" | "start" | "pause" | "resume"): readonly BenchAction[] {
  return nodes.map((board) => ({ kind, board }));
}

/** One node alone, two groups, or a ring in which each node reaches a majority, but not the same one. */
function drawPartition({ boards, cables }: Bench, random: Random): Partition {
  const all = boards.map(({ name }) => name);
  const separate = (isApart: (one: string, other: string) => boolean) =>
    cables.filter(({ ends: [one, other] }) => isApart(one.node, other.node)).map(cutBothWays);
  if (all.length >= 5 && random.chance(1, 4)) {
    const ring = shuffled(all, random);
    const othersInMajority = Math.floor(all.length / 2);
    const reach = Math.ceil(othersInMajority / 2);
    const distance = (one: string, other: string) => {
      const steps = Math.abs(ring.indexOf(one) - ring.indexOf(other));
      return Math.min(steps, all.length - steps);
    };
    const text = `Each node reaches only its neighbours in the ring ${listed(ring)}.`;
    return { cuts: separate((one, other) => distance(one, other) > reach), text };
  }
  const group = random.chance(1, 3) ? [random.pick(all)] : drawGroup(all, random);
  const others = all.filter((node) => !group.includes(node));
  const text =
    others.length === 0
      ? "There is only one node, so no cable can be cut."
      : `${listed(group)} ${group.length === 1 ? "is" : "are"} separated from ${listed(others)}.`;
  return { cuts: separate((one, other) => group.includes(one) !== group.includes(other)), text };
}

/** On a bench with switches: cuts the cables between switches, or all cables of some nodes. */
function drawCuts(bench: Bench, random: Random): Partition {
  const isSwitch = ({ node }: { readonly node: string }) => bench.switches.some(({ name }) => name === node);
  const trunks = bench.cables.filter(({ ends }) => ends.every(isSwitch));
  const nodes = drawGroup(
    bench.boards.map(({ name }) => name),
    random,
  );
  const cables = trunks.length > 0 && random.chance(1, 2) ? trunks : cablesAt(bench, nodes);
  const names = listed(cables.map(({ name }) => name));
  const text = cables.length === 1 ? `The cable ${names} is cut.` : `The cables ${names} are cut.`;
  return { cuts: cables.map(cutBothWays), text };
}

/** Whether there is a cable between every two nodes. */
function isMesh({ boards, switches, cables }: Bench): boolean {
  return switches.length === 0 && cables.length === (boards.length * (boards.length - 1)) / 2;
}

function cablesAt({ cables }: Bench, nodes: readonly string[]): readonly Cable[] {
  return cables.filter(({ ends }) => ends.some(({ node }) => nodes.includes(node)));
}

function cutBothWays({ name }: Cable): Cut {
  return { kind: "cut", cable: name, direction: "both" };
}

/** At least one node, and at most half of them. */
function drawGroup(all: readonly string[], random: Random): readonly string[] {
  const size = random.between(1, Math.max(2, Math.floor(all.length / 2) + 1));
  const chosen = shuffled(all, random).slice(0, size);
  return all.filter((node) => chosen.includes(node));
}
