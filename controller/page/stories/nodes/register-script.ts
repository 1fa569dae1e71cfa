/** A register `x` with quorums, in the cluster view. */

import type { Copy } from "../../../../device/algorithms/register/copies.ts";
import { asNode, type QuorumSizes, quorumRegister } from "../../../../device/algorithms/register/index.ts";
import type { Body } from "../../../../device/node/index.ts";
import type { Variant } from "../../cluster-view/model.ts";
import { Script } from "./script.ts";

/** The client `reader` is at n1, and `writer` at the last node. All nodes begin with x = old. */
export class RegisterScript extends Script {
  readonly #last: string;

  constructor(ids: readonly string[], sizes: QuorumSizes) {
    const last = ids.at(-1) ?? "";
    super({
      ids,
      program: asNode((node) => quorumRegister(node, sizes)),
      clients: { reader: ["n1"], writer: [last] },
      labelOf,
      panelOf(id, world) {
        const saved = world.savedBy(id);
        if (!Array.isArray(saved)) return {};
        const { number, value }: Copy = saved[0][1];
        return { value: `x = ${value}`, variant: variantOf(value), lines: [{ text: `version ${number}` }] };
      },
    });
    this.#last = last;
    this.request("an earlier client", last, { type: "write", key: "x", value: "old" });
    this.settle();
    this.takeClip();
  }

  /** What the read has returned; `null` while it waits. */
  get found(): string | null {
    return this.answerTo("reader")?.["value"] ?? null;
  }

  write(): void {
    this.request("writer", this.#last, { type: "write", key: "x", value: "new" });
    this.deliver({ from: "writer" });
  }

  read(): void {
    this.request("reader", "n1", { type: "read", key: "x" });
    this.deliver({ from: "reader" });
  }
}

function labelOf({ type, question, answer, value }: Body) {
  if (question?.copy === null) return "your copy?";
  if (question) return { label: `store ${question.copy.value}`, variant: variantOf(question.copy.value) };
  if (answer) return { label: `has ${answer.value}`, variant: variantOf(answer.value), isReply: true };
  if (type === "write") return { label: `write x = ${value}`, variant: variantOf(value) };
  if (type === "read") return "read x";
  return type === "write_ok" ? "confirmed" : { label: `x = ${value}`, variant: variantOf(value), isReply: true };
}

function variantOf(value: unknown): Variant {
  return value === "new" ? 3 : 2;
}
