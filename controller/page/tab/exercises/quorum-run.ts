/** A write and then a read with chosen quorums, which have as few nodes in common as possible. */

import type { QuorumSizes } from "../../../../device/algorithms/register/index.ts";
import { listed } from "../../../base/words.ts";
import type { Machine } from "../../cluster-view/model.ts";
import type { Frame } from "../../stories/nodes/frames.ts";
import { type NodeStep, step } from "../../stories/nodes/node-story.ts";
import { RegisterScript } from "../../stories/nodes/register-script.ts";

export const ids = ["n1", "n2", "n3", "n4", "n5"];
export const outcomes = ["new", "old", "no answer"];

export type QuorumRun = NodeStep & { readonly outcome: string };

export function runWithQuorums(sizes: QuorumSizes): QuorumRun {
  const script = new RegisterScript(ids, sizes);
  const [written, asked] = [ids.slice(-sizes.write), ids.slice(0, sizes.read)];
  script.write();
  // All nodes answer the write's question for the newest version.
  script.deliver({ label: "your copy?" });
  script.deliver({ label: "has" });
  if (sizes.write < ids.length) script.lose({ to: ids.slice(0, -sizes.write) });
  script.settle();
  script.crash("n5");
  script.read();
  script.settle({ to: [...asked, "reader"] });

  const common = asked.filter((id) => written.includes(id));
  const outcome = script.found ?? "no answer";
  const text = explain(outcome, sizes, common);
  const claims = { "the write is confirmed": script.answerTo("writer") !== null };
  const { clip, ...words } = step(script, { title: outcome, text, claims });
  const named = (panel: Machine): Machine => {
    const quorums = [written.includes(panel.name) && "W", asked.includes(panel.name) && "R"].filter(Boolean);
    return quorums.length === 0 || panel.look === "off"
      ? panel
      : { ...panel, title: `${panel.name} in ${quorums.join(" and ")}` };
  };
  const withQuorums = (frame: Frame): Frame => ({ ...frame, machines: frame.machines.map(named) });
  return { ...words, clip: [clip[0], ...clip.slice(1).map(withQuorums)], outcome };
}

function explain(outcome: string, { read, write }: QuorumSizes, common: readonly string[]): string {
  const sum = `W + R = ${write + read}`;
  if (outcome === "no answer") {
    return "The read waits for all 5 nodes, and n5 is down. A read of all nodes never misses a write, but one crash stops it.";
  }
  if (outcome === "old") {
    return `${sum} is not more than the 5 nodes, so the write and the read need not share a node. The read used only old copies, and missed a confirmed write.`;
  }
  const price = write === ids.length ? " But while n5 is down, no further write can finish." : "";
  return `${sum} is more than the 5 nodes, so the write and the read must share a node: here ${listed(common)}.${price}`;
}
