/** A coordinator and two shards, for the story of two-phase commit. */

import type { Body, Program } from "../../../../device/node/index.ts";
import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import type { Line, Machine, Variant } from "../../cluster-view/model.ts";
import { arrivalsAt, tallyOf } from "./arrivals.ts";
import type { ByHand } from "./handover.ts";
import type { RowState } from "./past.ts";
import { Script, type ScriptSettings } from "./script.ts";
import { answersAt } from "./seat.ts";

/** The nodes that hold an account. */
export const shards = ["n2", "n3"];

const lockedTone = 2;
const variants: Readonly<Record<string, Variant>> = { commit: 5, abort: 3 };

/** A run in which n1 moves money from n2 to n3. */
export class Bank extends Script {
  constructor(program: Program) {
    super({ ids: ["n1", ...shards], program, panelOf, rowOf, labelOf, byHand });
  }

  /** Starts the transfer, and delivers its first messages. */
  transfer(amount: number): void {
    this.request("a person", "n1", transferOf(amount));
    this.deliver();
  }

  /** Waits until the timeout of n3 makes it send. The clock of n2 is slow meanwhile. */
  timeOut(): void {
    this.world.setClockDrift("n2", -500_000);
    this.world.setClockDrift("n3", 500_000);
    this.note("n3", { label: "timeout", look: "timer" });
    this.wait(60_000, () => this.count({ from: "n3" }) > 0);
  }

  /** Whether the shards have these balances, or are locked. */
  has(...expected: readonly (number | "locked")[]): boolean {
    const accounts = shards.map((id) => this.world.peek(id, { type: "read" }) ?? {});
    return accounts.every(({ balance, isLocked }, at) => expected[at] === (isLocked ? "locked" : balance));
  }
}

const byHand: ByHand = {
  guarantee: "no shard commits while the other aborts.",
  rules: () => ({
    requestsAt: (node, { calls }) =>
      node === "n1" && calls.length === 0
        ? [30, 150].map((amount) => ({ label: `move $${amount}`, body: transferOf(amount) }))
        : [],
    judge({ world }) {
      const shardWith = (outcome: string) => shards.find((id) => Object(world.savedBy(id)).outcome === outcome);
      const [committed, aborted] = [shardWith("commit"), shardWith("abort")];
      return committed && aborted ? `${committed} has committed, but ${aborted} has aborted.` : null;
    },
  }),
};

function transferOf(amount: number): Body {
  return { type: "transfer", changes: { n2: -amount, n3: amount } };
}

function panelOf(id: string, world: NodeWorld): Partial<Machine> {
  const { balance, isLocked, outcome } = world.peek(id, { type: "read" }) ?? {};
  const { accepted } = Object(world.savedBy(id));
  const lines = [
    outcome ? outcomeLine("saved", outcome) : outcomeLine("accepted", accepted?.value),
    answersAt(id, world),
  ];
  if (shards.includes(id)) {
    const shard = { role: { text: "shard" }, value: `$${balance}`, lines };
    return isLocked ? { ...shard, role: { text: "locked" }, look: "strong", tone: lockedTone } : shard;
  }
  const tally = tallyOf(
    arrivalsAt(id, world, ({ isYes }) => isYes),
    { of: shards.length },
  );
  return {
    role: { text: "coordinator" },
    lines: [tally.count > 0 ? { text: "yes votes", tally } : { text: "" }, ...lines],
  };
}

function outcomeLine(verb: string, outcome = ""): Line {
  return { text: outcome && `${verb} ${outcome}`, variant: variants[outcome] ?? 0 };
}

function rowOf(id: string, world: NodeWorld): RowState {
  const { isLocked, outcome } = world.peek(id, { type: "read" }) ?? {};
  const label = shards.includes(id) ? `${outcome}s` : `saves ${outcome}`;
  return {
    band: isLocked ? { label: "locked", tone: lockedTone } : null,
    notes: outcome ? [{ label, tone: variants[outcome] ?? 0, look: "decision" }] : [],
  };
}

const labelOf: ScriptSettings["labelOf"] = ({ type = "", change, isYes, outcome, value, accepted }) => {
  if (type === "vote") return { label: isYes ? "yes" : "no", isReply: true };
  if (type === "proposal") return { label: `${outcome}?` };
  if (change !== undefined)
    return { label: `${change < 0 ? "−" : "+"}$${Math.abs(change)}${type === "lock" ? "?" : ""}` };
  const content = outcome ?? value ?? accepted?.value ?? "";
  const label = outcome ?? `${type}${accepted ? ":" : ""} ${content}`.trim();
  return { label, variant: variants[content] ?? 0, isReply: type === "promise" || type === "accepted" };
};
