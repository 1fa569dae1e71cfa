/** Three nodes that decide by Paxos which customer gets a seat. */

import { createPaxos } from "../../../../device/algorithms/paxos/index.ts";
import type { Body } from "../../../../device/node/index.ts";
import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import type { Line, Machine, Variant } from "../../cluster-view/model.ts";
import { arrivalsAt, messagesOf, tallyOf } from "./arrivals.ts";
import type { ByHand } from "./handover.ts";
import type { RowState } from "./past.ts";
import { Script, type ScriptSettings } from "./script.ts";

/** The values that compete. */
export const customers = ["A", "B", "C"];

/** A run of Paxos. `pick` replaces the rule by which a proposer selects its value. */
export class Seat extends Script {
  constructor(pick?: Parameters<typeof createPaxos>[2]) {
    super({
      ids: ["n1", "n2", "n3"],
      program(node) {
        const view = { wish: "", decision: "" };
        const { propose, handlers } = createPaxos(node, (decision) => Object.assign(view, { decision }), pick);
        const book = ({ value }: Body) => {
          view.wish = value;
          propose(value);
        };
        return { ...handlers, book, read: () => ({ ...view, ...Object(node.saved) }) };
      },
      panelOf,
      rowOf,
      labelOf,
      byHand,
    });
  }

  book(node: string, value: string): void {
    this.request("a customer", node, { type: "book", value });
  }

  /** Delivers a proposer's request to an acceptor, and the answer. */
  ask(proposer: string, acceptor: string, label: string): void {
    this.deliver({ from: proposer, to: acceptor, label });
    this.deliver({ from: acceptor, to: proposer });
  }

  /** Lets a proposer's timeout end before its rival's, whose clock is slow meanwhile. */
  retry(from: string, rival: string): void {
    this.world.setClockDrift(from, 500_000);
    this.world.setClockDrift(rival, -500_000);
    this.note(from, { label: "timeout", look: "timer" });
    this.wait(60_000, () => this.count({ from, to: "n2", label: "prepare" }) > 0);
  }

  /** Whether a node shows all these texts. A tally reads like `2 promises`. */
  shows(node: string, ...texts: readonly string[]): boolean {
    const { role, lines = [] } = panelOf(node, this.world);
    const shown = [role?.text, ...lines.map(({ text, tally }) => (tally ? `${tally.count} ${text}` : text))];
    return texts.every((text) => shown.includes(text));
  }
}

const byHand: ByHand = {
  guarantee: "no two nodes decide differently.",
  rules() {
    /** By value: the first node that decided it. A restart does not take a decision back. */
    const deciders = new Map<string, string>();
    return {
      requestsAt: (node, { world }) => {
        const { wish, decision } = world.peek(node, { type: "read" }) ?? {};
        return wish || decision
          ? []
          : customers.map((value) => ({ label: `book ${value}`, body: { type: "book", value } }));
      },
      judge({ ids, world }) {
        for (const id of ids) {
          const { decision } = world.peek(id, { type: "read" }) ?? {};
          if (decision && !deciders.has(decision)) deciders.set(decision, id);
        }
        const decisions = Array.from(deciders, ([value, id]) => `${id} has decided ${value}`);
        return decisions.length > 1 ? `${decisions.join(", but ")}.` : null;
      },
    };
  },
};

/**
 * Counts the answers to the latest ballot of one of three nodes: promises, until an `accept` has arrived or is lost.
 * Empty once the node has promised a higher ballot.
 */
export function answersAt(id: string, world: NodeWorld): Line {
  const { ballot } =
    messagesOf(world, ({ type }) => type === "prepare").findLast(({ by }) => by === id)?.message.body ?? {};
  if (ballot === undefined || ballot < Object(world.savedBy(id)).promised) return { text: "" };
  const is = (type: string) => (body: Body) => body.type === type && body["ballot"] === ballot;
  const isSecondPhase = messagesOf(world, is("accept")).some(
    ({ message, arrivedUs, lost }) => message.dest !== id && (arrivedUs !== null || lost !== null),
  );
  const answers = arrivalsAt(id, world, is(isSecondPhase ? "accepted" : "promise"));
  return { text: isSecondPhase ? "accepts" : "promises", tally: tallyOf(answers, { of: 3, needed: 2 }) };
}

function panelOf(id: string, world: NodeWorld): Partial<Machine> {
  const { wish, decision, promised, accepted } = world.peek(id, { type: "read" }) ?? {};
  const lines = [
    { text: promised ? `promised ${promised}` : "" },
    { text: accepted ? `accepted ${accepted.value} in ${accepted.ballot}` : "", variant: variantOf(accepted?.value) },
    answersAt(id, world),
  ];
  if (decision) return { role: { text: `decided ${decision}` }, look: "strong", tone: variantOf(decision), lines };
  return { role: { text: wish ? `wants ${wish}` : "acceptor" }, lines };
}

function rowOf(id: string, world: NodeWorld): RowState {
  const { decision, accepted } = world.peek(id, { type: "read" }) ?? {};
  return {
    band: accepted ? { label: `${accepted.value} in ${accepted.ballot}`, tone: variantOf(accepted.value) } : null,
    notes: decision ? [{ label: `decided ${decision}`, tone: variantOf(decision), look: "decision" }] : [],
  };
}

const labelOf: ScriptSettings["labelOf"] = ({ type = "", ballot, value, accepted }) => {
  const report = accepted ? `: ${accepted.value} in ${accepted.ballot}` : "";
  const content = type === "accept" ? `${value} in ${ballot}` : (value ?? ballot ?? "");
  const label = `${type} ${content}${report}`.trim();
  const isReply = ["promise", "accepted", "rejected"].includes(type);
  return { label, variant: variantOf(value ?? accepted?.value), isReply };
};

function variantOf(value = ""): Variant {
  return customers.indexOf(value) + 1;
}
