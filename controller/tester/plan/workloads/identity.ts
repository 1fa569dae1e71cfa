/** The workloads `echo` and `unique-ids`. */

import { broken, type Call, kept, keyOf } from "../../../check/workloads/calls.ts";
import { answered, type Workload } from "./workload.ts";

/** A node answers with what it was sent. */
export const echo: Workload = {
  answers: { echo: { echo: "anything" } },
  isAlwaysAvailable: true,
  start: () => {
    let count = 0;
    return {
      next: () => {
        count += 1;
        return { type: "echo", echo: `Please echo ${count}` };
      },
      final: () => null,
    };
  },
  judge: (calls) => {
    const answers = answered(calls, "echo");
    const wrong = answers.find(({ request, answer }) => keyOf(request["echo"]) !== keyOf(answer["echo"]));
    if (wrong === undefined) return kept("echo", `Each of ${answers.length} answers equals what was sent.`);
    const { node, request, answer } = wrong;
    const reason = `${node} was sent ${keyOf(request["echo"])} and answered ${keyOf(answer["echo"])}. Copy "echo" from the request into the answer.`;
    return broken("echo", reason, [wrong]);
  },
};

/** Nodes issue identifiers. */
export const uniqueIds: Workload = {
  answers: { generate: { id: "anything" } },
  start: () => ({ next: () => ({ type: "generate" }), final: () => null }),
  judge: (calls) => {
    const issued = new Map<string, Call>();
    for (const call of answered(calls, "generate")) {
      const id = keyOf(call.answer["id"]);
      const before = issued.get(id);
      if (before !== undefined) {
        const who =
          before.node === call.node
            ? `${call.node} issued ${id} twice`
            : `${before.node} and ${call.node} both issued ${id}`;
        return broken("unique", `${who}. ${adviceFor(before, call)}`, [before, call], call.answer["id"]);
      }
      issued.set(id, call);
    }
    return kept("unique", `All ${issued.size} ids are different.`);
  },
};

function adviceFor(one: Call, other: Call): string {
  return one.node === other.node
    ? "Does it start to count again after a crash, or does the id depend on a clock that both requests read at the same time?"
    : "Include the node's own id, which no other node has.";
}
