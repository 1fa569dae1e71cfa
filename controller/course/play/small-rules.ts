/** The rules of labs whose checks search small cases for surprises. */

import type { Program } from "../../../device/node/index.ts";
import { hostOf } from "../../../sim/nodes/node-host.ts";
import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import type { SmallCase, SmallRun } from "../../../sim/nodes/surprises.ts";
import { type Problem, stated } from "../check.ts";
import type { Offer, PlayedRun, Rules } from "./rules.ts";

/** What such a lab adds for playing by hand. */
export type ByHand = Pick<Rules, "requestsAt" | "isTooEarly"> & {
  /** Judges a run that may go on. `isOver`: it cannot, and had only faults that the lab allows. */
  readonly judge: (run: SmallRun, isOver: boolean) => Problem | null;
};

/** Allows the crashes and restarts that the case has as surprises. */
export function smallRules(program: Program, small: SmallCase, { judge, ...requests }: ByHand): Rules {
  const { surprises, restarting, view } = small;
  return {
    start: hostOf(program),
    view,
    ...requests,
    allows: (fault, node) =>
      surprises.includes("restarts") ? (restarting?.includes(node) ?? true) : fault === "crash",
    judge({ ids, summary, isSettled }) {
      const { log, dead } = summary;
      const isUp = (name: string) => ids.includes(name) && !dead.has(name);
      const deadMax = surprises.includes("dies") ? (ids.length - 1) / 2 : 0;
      const isLoss = (event: NodeEvent) =>
        event.kind === "message" && event.lost && isUp(event.by) && isUp(event.message.dest);
      const isOver = isSettled && dead.size <= deadMax && (surprises.includes("cut") || !log.some(isLoss));
      const found = judge(summary, isOver);
      return found === null ? null : stated(found).problem;
    },
  };
}

/** A short text that no request has in this field yet. */
export function unusedText({ calls }: PlayedRun, field: string): string {
  const used = new Set(calls.map(({ body }) => body[field]));
  return [..."ABCDEFGH"].find((letter) => !used.has(letter)) ?? `M${calls.length}`;
}

/** The request to broadcast a new message. */
export function broadcastOffers(node: string, run: PlayedRun): readonly Offer[] {
  const message = unusedText(run, "message");
  const text = `A person at ${node} writes "${message}".`;
  return [{ label: `broadcast ${message}`, text, body: { type: "broadcast", message, msg_id: 1 } }];
}
