/** The parts of a frame that show a story's nodes, whether its script moves them or the reader does. */

import type { Body } from "../../../../device/node/index.ts";
import { cableBetween, meshOf, type NodeWorld } from "../../../../sim/nodes/nodes.ts";
import type { Cable, Machine, Message } from "../../cluster-view/model.ts";
import type { NodeState, RowState } from "./past.ts";

/** How a story's nodes and messages look. */
export type Pictures = {
  readonly ids: readonly string[];
  /** A running node's panel. A dead node keeps its last one. */
  readonly panelOf: (id: string, world: NodeWorld) => Partial<Machine>;
  /** A running node's row in the space-time diagram. Without it, the story has no diagram. */
  readonly rowOf?: (id: string, world: NodeWorld) => RowState;
  /** `null` lets a message pass at once and unseen, as a node's messages to itself do. */
  readonly labelOf: (body: Body) => string | Look | null;
};

type Look = Pick<Message, "label" | "detail" | "tone" | "variant" | "isReply">;

/** How far a message has come that waits on its cable. */
export const heldShare = 0.45;

/** A message's label and colour. */
export function lookOf({ labelOf }: Pictures, body: Body): Look {
  const look = labelOf(body) ?? "";
  return typeof look === "string" ? { label: look, tone: 1, isReply: "in_reply_to" in body } : look;
}

/** The nodes' panels. `before` has those of the previous frame. */
export function boardsOf({ ids, panelOf }: Pictures, world: NodeWorld, before: readonly Machine[]): readonly Machine[] {
  return ids.map((name): Machine => {
    if (world.isAlive(name)) return { name, kind: "board", ...panelOf(name, world) };
    const last = before.find((panel) => panel.name === name) ?? { name, kind: "board" };
    return last.look === "off" ? last : { ...last, look: "off", title: `${last.title ?? name} is down` };
  });
}

/** A cable between every two nodes. */
export function cablesOf({ ids }: Pictures, cuts: ReadonlySet<string>): readonly Cable[] {
  return meshOf(ids).cables.map(({ name, ends: [one, other] }) => {
    return { name, ends: [one.node, other.node], look: cuts.has(name) ? "cut" : "whole" };
  });
}

/** The nodes' rows of the diagram. */
export function rowsOf({ ids, rowOf }: Pictures, world: NodeWorld, cuts: ReadonlySet<string>): readonly NodeState[] {
  return ids.map((row) => {
    const isAlive = world.isAlive(row);
    const cutFrom = ids.filter((other) => cuts.has(cableBetween(row, other)));
    return { row, isAlive, cutFrom, ...(isAlive && rowOf?.(row, world)) };
  });
}
