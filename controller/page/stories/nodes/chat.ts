/** A chat on a broadcast, for the stories of broadcasts. */

import { asNode } from "../../../../device/algorithms/broadcast/broadcast.ts";
import type { Body } from "../../../../device/node/index.ts";
import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import type { Line, Machine, Variant } from "../../cluster-view/model.ts";
import { arrivalsAt } from "./arrivals.ts";
import type { Note, RowState } from "./past.ts";
import { Script, type ScriptSettings } from "./script.ts";

const variants: Readonly<Record<string, Variant>> = { "Lunch?": 1, "Yes!": 2, "Hi!": 3, Tea: 1, Soup: 2 };

/** A run of a broadcast. The acknowledgements of its links pass unseen. */
export class Chat extends Script {
  constructor(algorithm: Parameters<typeof asNode>[0], settings: Partial<ScriptSettings> = {}) {
    super({ ids: ["n1", "n2", "n3"], program: asNode(algorithm), panelOf, rowOf, labelOf, ...settings });
  }

  write(node: string, message: string): void {
    this.request("a person", node, { type: "broadcast", message });
  }

  shownAt(node: string): string {
    return deliveredAt(node, this.world).join(" ");
  }
}

/** The texts that a node has delivered, in order. */
export function deliveredAt(node: string, world: NodeWorld): readonly string[] {
  return world.peek(node, { type: "read" })?.["deliveries"] ?? [];
}

/** Each layer of a broadcast wraps the text in another `message`. Returns the innermost layer. */
export function contentOf(body: Body): Body {
  return typeof body["message"] === "object" ? contentOf(body["message"]) : body;
}

/** Gives a text the same colour wherever it appears. */
export function variantOf(text: string): Variant {
  return variants[text] ?? 0;
}

/** Marks a node's deliveries. */
export function deliveryNotes(id: string, world: NodeWorld): readonly Note[] {
  return deliveredAt(id, world).map((text) => ({ label: `shows ${text}`, tone: variantOf(text), look: "decision" }));
}

function rowOf(id: string, world: NodeWorld): RowState {
  const held = heldAt(id, world);
  return { band: held ? { label: "holds back", tone: variantOf(held) } : null, notes: deliveryNotes(id, world) };
}

function panelOf(id: string, world: NodeWorld): Partial<Machine> {
  const delivered = deliveredAt(id, world);
  const held = heldAt(id, world);
  const [first = "", second = ""] = delivered;
  const lines = [first, second].map((text): Line => ({ text, look: "strong", variant: variantOf(text) }));
  return { role: { text: held ? `holds back ${held}` : `${delivered.length} delivered` }, lines };
}

/** A text that a node has received, but not delivered. */
function heldAt(id: string, world: NodeWorld): string | undefined {
  const delivered = deliveredAt(id, world);
  return arrivalsAt(id, world, ({ type }) => type === "link")
    .map(({ message }) => contentOf(message.body)["message"])
    .find((text) => !delivered.includes(text));
}

const labelOf: ScriptSettings["labelOf"] = (body) => {
  if (body.type !== "link") return null;
  const { kind, message, after } = contentOf(body);
  const label = kind === "echo" ? `echo ${message}` : message;
  const counts = after ? ` [${["n1", "n2", "n3"].map((id) => after[id] ?? 0)}]` : "";
  return { label: label + counts, variant: variantOf(message) };
};
