/** A shop that repeats a request until its bank acknowledges it. */

import type { Program, Timer } from "../../../../device/node/index.ts";
import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import type { Machine } from "../../cluster-view/model.ts";
import { arrivalsAt } from "./arrivals.ts";
import type { RowState } from "./past.ts";
import { Script } from "./script.ts";

const price = 10;
const timeoutMs = 1_000;

/** A run whose first request has arrived. The bank can recognize a duplicate only if the request has a number. */
export class Payment extends Script {
  constructor(number: number | null) {
    const request = number === null ? `charge $${price}` : `#${number}: charge $${price}`;
    super({
      ids: ["shop", "bank"],
      program: (node) => (node.id === "shop" ? shop(node) : bank(node)),
      panelOf,
      rowOf,
      labelOf: ({ type }) => (type === "ack" ? { label: "ack", tone: 5, isReply: true } : request),
    });
    this.request("a customer", "shop", { type: "buy", number });
    this.deliver();
  }

  get charged(): number {
    return chargedIn(this.world);
  }

  /** Lets the shop's timeout end, and delivers the repeated request. */
  retry(): void {
    this.note("shop", { label: "timeout", look: "timer" });
    this.wait(2 * timeoutMs, () => this.count() > 0);
    this.deliver();
  }
}

type Charge = { readonly number: number | null };

const shop: Program = (node) => {
  let retry: Timer | null = null;
  function buy({ number }: Charge): void {
    node.send("bank", { type: "charge", number });
    retry = node.after(timeoutMs, () => buy({ number }));
  }
  return { buy, ack: () => retry?.cancel() };
};

const bank: Program = (node) => {
  const done: Charge["number"][] = [];
  return {
    charge({ number }: Charge) {
      if (number === null || !done.includes(number)) done.push(number);
      node.send("shop", { type: "ack" });
    },
    read: () => ({ charged: price * done.length }),
  };
};

function panelOf(id: string, world: NodeWorld): Partial<Machine> {
  const count = receivedAt(id, world);
  if (id === "shop") return { value: count > 0 ? "paid" : "waits", lines: [{ text: `acks received: ${count}` }] };
  const charged = chargedIn(world);
  return {
    value: `charged $${charged}`,
    look: charged > price ? "failed" : "plain",
    lines: [{ text: `requests received: ${count}` }],
  };
}

function rowOf(id: string, world: NodeWorld): RowState {
  const count = receivedAt(id, world);
  if (count === 0) return {};
  if (id === "shop") return { notes: [{ label: "paid", tone: 5, look: "decision" }] };
  const charged = chargedIn(world);
  return { notes: [charged < count * price ? `still $${charged}` : `charged $${charged}`] };
}

function receivedAt(id: string, world: NodeWorld): number {
  return arrivalsAt(id, world, ({ type }) => type === "charge" || type === "ack").length;
}

function chargedIn(world: NodeWorld): number {
  return world.peek("bank", { type: "read" })?.["charged"] ?? 0;
}
