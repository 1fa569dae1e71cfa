/** Multi-Paxos beside Raft: a ballot is a term, but logs have gaps and any node may lead. */

import type { Entry } from "../../../../device/algorithms/paxos/multi/learner.ts";
import { createMultiPaxos } from "../../../../device/algorithms/paxos/multi/multi-paxos.ts";
import type { Body } from "../../../../device/node/index.ts";
import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import type { Cell, Machine } from "../../cluster-view/model.ts";
import { arrivalsAt, messagesOf, tallyOf } from "./arrivals.ts";
import { type NodeStep, step } from "./node-story.ts";
import { Script } from "./script.ts";

const majority = { of: 3, needed: 2 };

export function* ballots(): Iterable<NodeStep> {
  const run = createRun();
  const logAt = (id: string) =>
    panelOf(id, run.world)
      .log.map(({ text }) => text)
      .join();
  const write = (value: string) => run.request("a client", "n1", { type: "write", value });
  run.cut(["n1"], ["n3"]);
  run.wait(60_000, () => run.count() > 0);
  run.settle();
  yield step(run, {
    title: "One prepare",
    text: "A log needs a decision for each place, or slot. In Multi-Paxos, one “prepare” covers all slots. n1 gets a majority for ballot 1, and leads. In Raft's words, the ballot is a term, and a promise is a vote.",
    claims: {
      "n2 promises 1": panelOf("n2", run.world).tone === 1,
      "n1 leads": panelOf("n1", run.world).look === "strong",
    },
  });
  write("A");
  run.settle();
  yield step(run, {
    title: "One round trip",
    text: "Each command now needs only “accept” and its answer, like Raft's append. A is chosen for slot 1, which Raft calls committed. n3 misses it, because its cable to n1 is cut.",
    claims: { "n2 applies A": panelOf("n2", run.world).value === "applied: A" },
  });
  write("B");
  run.lose({ from: "n1" });
  write("C");
  run.settle();
  yield step(run, {
    title: "A lost message",
    predict: {
      question: "n1 sends B for slot 2, but that message is lost. Then it sends C for slot 3. Does n2 accept C?",
      choices: [
        ["No, slot 2 must come first", logAt("n2") === "A"],
        ["Yes, and it leaves a gap", logAt("n2") === "A,gap,C"],
      ],
    },
    text: "A follower in Raft would refuse. Here each slot is a decision of its own, so C is chosen. But commands are applied in order, so C stays dashed: it waits for slot 2.",
    focus: ["n2"],
  });
  run.crash("n1");
  run.takeClip();
  run.wait(60_000, () => run.count() > 0);
  run.deliver({ from: "n3", to: "n2" });
  run.hold({ from: "n2" });
  const hasPromised = panelOf("n2", run.world).tone === 3;
  yield step(run, {
    title: "An empty log",
    predict: {
      question:
        "n1 has died. The timeout of n3 ends first, and it prepares ballot 3. Its log is empty. Does n2 promise?",
      choices: [
        ["Yes", hasPromised],
        ["No, n3 is behind", !hasPromised],
      ],
    },
    text: "Raft gives no vote to a node that is behind. In Paxos any node may lead, because the promises bring it what it lacks. And votes cannot split: a term can have several candidates, but ballot 3 belongs to n3 alone.",
    focus: ["n3"],
  });
  run.deliver({ from: "n2" });
  yield step(run, {
    title: "Filling the gap",
    text: "The promise reports A and C. n3 proposes C again in its own ballot; in Raft, an entry keeps its term. Its majority has nothing for slot 2, so B was not chosen. n3 fills the gap with “skip”, a command that does nothing.",
    claims: { "the gap is filled": logAt("n3") === "A,skip,C" },
    focus: ["n3"],
  });
  run.settle({ to: ["n2", "n3"] });
  yield step(run, {
    title: "The same idea",
    text: "Both apply C. B is gone, but it was never confirmed. So both algorithms number their leaders, and rely on majorities that overlap. Raft elects a node that has all committed entries; in Paxos, the new leader fetches them.",
    claims: { "both apply C": ["n2", "n3"].every((id) => panelOf(id, run.world).value === "applied: A C") },
  });
}

function createRun(): Script {
  return new Script({
    ids: ["n1", "n2", "n3"],
    seed: 3,
    program(node) {
      const { submit, handlers } = createMultiPaxos<string[], string>(node, {
        initial: [],
        apply: (all, next) => [...all, next],
      });
      return { ...handlers, write: ({ value }) => submit(value) };
    },
    panelOf,
    labelOf({ type = "", ballot, slot, value }) {
      const label =
        slot === undefined ? `${type} ${ballot}` : `${type} ${value === null ? "skip" : (value ?? `slot ${slot}`)}`;
      return { label, tone: ballot, isReply: type === "promise" || type === "accepted" };
    },
  });
}

function panelOf(id: string, world: NodeWorld) {
  const { promised = 0, accepted = [], snapshot = { applied: 0, state: [] } } = Object(world.savedBy(id));
  const entries: readonly Entry<string>[] = accepted;
  const log = Array.from({ length: Math.max(snapshot.applied, ...entries.map(({ slot }) => slot)) }, (_, at): Cell => {
    const entry = entries.find(({ slot }) => slot === at + 1);
    const text = entry === undefined ? (snapshot.state[at] ?? "gap") : (entry.value ?? "skip");
    return { index: at + 1, text, tone: entry?.ballot ?? 0, state: at < snapshot.applied ? "final" : "open" };
  });
  return { tone: promised, value: `applied: ${snapshot.state.join(" ") || "–"}`, log, ...roleOf(id, promised, world) };
}

/** The owner of a ballot counts its promises, and then the answers for its latest slot. */
function roleOf(id: string, ballot: number, world: NodeWorld): Pick<Machine, "look" | "role" | "lines"> {
  const is = (type: string) => (body: Body) => body.type === type && body["ballot"] === ballot;
  if (!messagesOf(world, is("prepare")).some(({ by }) => by === id))
    return { role: { text: ballot > 0 ? `promised ${ballot}` : "" }, lines: [{ text: "" }, { text: "" }] };
  const count = (matches: (body: Body) => boolean) => tallyOf(arrivalsAt(id, world, matches), majority);
  const promises = count(is("promise"));
  const { slot } = messagesOf(world, is("accept")).at(-1)?.message.body ?? {};
  const accepts = count((body) => is("accepted")(body) && body["slot"] === slot);
  const lines = [
    { text: "promises", tally: promises },
    slot === undefined ? { text: "" } : { text: `accepts, slot ${slot}`, tally: accepts },
  ];
  if (promises.count < majority.needed) return { role: { text: `prepares ballot ${ballot}` }, lines };
  return { look: "strong", role: { text: `leader of ballot ${ballot}`, look: "strong" }, lines };
}
