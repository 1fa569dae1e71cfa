/** What labs 14 and 15 share: people write messages at nodes, which must deliver them. */

import type { Json } from "../../../../device/json.ts";
import type { Body, Program } from "../../../../device/node/index.ts";
import type { Judge, SmallCase } from "../../../../sim/nodes/surprises.ts";
import { type BroadcastPromise, type Contradiction, checkDeliveries } from "../../../check/workloads/orders.ts";
import { boardsOf } from "../../scenes/scene.ts";
import { ScriptedRun } from "../../scenes/scripted-run.ts";
import type { Learner } from "../../script/learner.ts";

const view = { type: "read" };

/** A small case, in which each request has a client of its own. */
export function broadcastsOf(nodes: number, requests: SmallCase["clients"][number]): Omit<SmallCase, "surprises"> {
  return { ids: boardsOf(nodes), clients: requests.map((request) => [request]), view, settleMs: 300 };
}

/** The run of a long case. */
export class BroadcastRun extends ScriptedRun {
  constructor(learner: Learner, program: Program, nodes: number) {
    super(learner, program, boardsOf(nodes), view);
  }

  write(node: string, message: string): void {
    this.request(node, { type: "broadcast", message });
  }

  /** Lets all messages arrive, and waits until the running nodes have delivered as many as people wrote. */
  finish(): void {
    const running = this.ids.filter((id) => this.world.isAlive(id));
    this.endDelays(() => running.every((id) => this.deliveredAt(id) >= this.calls.length));
  }

  deliveredAt(id: string): number {
    return messagesOf(this.viewOf(id)).length;
  }
}

/** Judges a run by one promise. */
export function broadcastJudge(promise: BroadcastPromise): Judge<Contradiction> {
  return ({ calls, views, dead }) =>
    checkDeliveries(promise, {
      sent: calls.map(({ node, body, view }) => ({ message: body["message"], node, after: messagesOf(view) })),
      nodes: Array.from(views, ([node, view]) => ({ node, survives: !dead.has(node), messages: messagesOf(view) })),
    });
}

/** The messages that a node has delivered. In a small case, clients send each one once, so a repetition is a mistake. */
export function messagesOf({ messages = [], deliveries = messages }: Body): readonly Json[] {
  return deliveries;
}
