/** One split, twice: a register waits, and a replicated counter answers and merges later. */

import { counterNode, growOnlyCounter } from "../../../../device/algorithms/crdt/index.ts";
import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import { variantOfNumber } from "../../cluster-view/model.ts";
import { type NodeStep, step } from "./node-story.ts";
import { RegisterScript } from "./register-script.ts";
import { Script } from "./script.ts";

const ids = ["n1", "n2", "n3"];
/** Both algorithms send again after this time. */
const repeatMs = 200;

export function* cap(): Iterable<NodeStep> {
  yield* register();
  yield* counter();
}

function* register(): Iterable<NodeStep> {
  const script = new RegisterScript(ids, { read: 2, write: 2 });
  yield step(script, {
    title: "A register",
    text: "A register is one shared value, here x. Three nodes have copies, and none leads. A read or write waits for enough nodes: a quorum. Here that is any two, counting the node that the client asks.",
  });
  script.cut(["n1"], ["n2", "n3"]);
  script.write();
  script.settle();
  yield step(script, {
    title: "A partition",
    text: "n1 loses its cables to the others: a split, or partition. n2 and n3 are still a quorum. They store x = new as version 2, and the write is confirmed.",
    claims: { "the write is confirmed": script.answerTo("writer") !== null },
    focus: ["n2", "n3"],
  });
  script.read();
  script.settle();
  yield step(script, {
    title: "A read on the small side",
    predict: {
      question: "The reader can still reach n1, and asks it for x. What does it get during the partition?",
      choices: [
        ["x = new", script.found === "new"],
        ["x = old", script.found === "old"],
        ["No answer", script.found === null],
      ],
    },
    text: "n1 alone is no quorum, and cannot find out whether it has missed a write. It runs and has a copy, but refuses to answer from it. The reader waits.",
    focus: ["reader"],
  });
  script.heal();
  script.wait(repeatMs);
  script.settle();
  yield step(script, {
    title: "Quorums meet",
    text: "The cables are back, and the reader gets x = new, although the copy of n1 is old. Any two nodes include n2 or n3, so the quorum of the read meets that of the write, and the higher version wins.",
    claims: { "the read is fresh": script.found === "new" },
    focus: ["reader"],
  });
}

function* counter(): Iterable<NodeStep> {
  const likesAt = (id: string, world: NodeWorld): number => world.peek(id, { type: "read" })?.["value"];
  const script = new Script({
    ids,
    program: counterNode(growOnlyCounter),
    clients: { "client 1": ["n1"], "client 2": ["n3"] },
    panelOf: (id, world) => ({ value: `likes = ${likesAt(id, world)}`, variant: variantOfNumber(likesAt(id, world)) }),
    labelOf({ type, delta, value }) {
      if (type === "merge") return "my copy";
      if (type === "add") return `add ${delta}`;
      if (type === "read") return "read likes";
      if (type === "add_ok") return "confirmed";
      return { label: `likes = ${value}`, variant: variantOfNumber(value), isReply: true };
    },
  });
  const shown = (): string => ids.map((id) => likesAt(id, script.world)).join();
  script.cut(["n1"], ["n2", "n3"]);
  script.request("client 1", "n1", { type: "add", delta: 1 });
  script.request("client 2", "n3", { type: "add", delta: 2 });
  script.settle();
  script.wait(repeatMs);
  script.settle();
  yield step(script, {
    title: "A counter",
    text: "The same partition, with a counter of likes that needs no quorum. Each node answers at once, and sends its copy to the others later. Client 1 adds one like, client 2 adds two, and both are confirmed.",
    claims: {
      "both are confirmed": script.calls.every(({ answer }) => answer),
      "the sides differ": shown() === "1,2,2",
    },
  });
  script.request("client 1", "n1", { type: "read" });
  script.settle();
  const found = script.answerTo("client 1")?.["value"];
  yield step(script, {
    title: "Another read on the small side",
    predict: {
      question: "Three likes are confirmed. Client 1 now reads the counter at n1. What does it get?",
      choices: [
        ["likes = 3", found === 3],
        ["likes = 1", found === 1],
        ["No answer", found === undefined],
      ],
    },
    text: "n1 answers, but misses two confirmed likes. A single copy would never do that: this counter is not linearizable. That is fine for likes, but not for the last seat on a flight.",
    focus: ["client 1"],
  });
  yield step(script, {
    title: "C, A and P",
    text: "Three letters name this choice. C is consistent: linearizable. A is available: every running node completes every request in the end, and an error does not count. P is a partition: messages between nodes are lost, perhaps forever.",
  });
  yield step(script, {
    title: "The CAP theorem",
    text: "The CAP theorem: if partitions can happen, no shared value can guarantee both C and A. Here, n1 must wait, or risk an old answer. It is not “pick any two”: cables fail anyway, and while they work you can have both.",
    focus: ["n1"],
  });
  script.heal();
  script.wait(repeatMs);
  script.settle();
  script.request("client 1", "n1", { type: "read" });
  script.settle();
  yield step(script, {
    title: "Eventual consistency",
    act: {
      prompt: "The counter chose A. What does it still guarantee? Repair the cables.",
      button: "Repair them",
      target: "n1-n2",
    },
    text: "The nodes merge their copies, and all show 3. This is eventual consistency: if changes stop and messages arrive, all copies become equal. It does not say when. In lab 17 you find out how to merge.",
    claims: { "all show 3": shown() === "3,3,3" },
  });
}
