/** Checks of a value that clients share without a leader. */

import { createCopies } from "../../device/algorithms/register/copies.ts";
import type { Json } from "../../device/json.ts";
import type { Handlers, Message, Node } from "../../device/node/index.ts";
import { type RegisterPromise, registerCase, registerJudge } from "../check/register-cases.ts";
import { registerNarrator } from "../report/register-narrator.ts";
import type { Check } from "./check.ts";
import { functionOf, type Learner } from "./learner.ts";
import { learnersProgram, withLine } from "./learners-program.ts";
import { surpriseCheck } from "./surprise-check.ts";
import type { Copies, Copy, Register } from "./types.ts";

const key = "x";

/** The check of one promise. */
export function registerCheck(promise: RegisterPromise): Check {
  return surpriseCheck({
    program: (learner, isShown) => learnersProgram(learner, (node) => startNode(learner, node, isShown)),
    small: { ...registerCase, isRoutine },
    judge: (run) => (registerJudge(promise)(run) === null ? null : problems[promise]),
    narrator: registerNarrator,
  });
}

/** Worded for this case, which has one write and two reads. */
const problems: Record<RegisterPromise, string> = {
  majority: "A client read the old value, although the write had finished.",
  atomic: 'The value went back in time: a client read "new", and a later read found the old value.',
};

/** Answers and the writer's own query are routine: what the reads return depends on the stored copies. */
function isRoutine({ src, body }: Message): boolean {
  return body.type === "answer" || (src === "n1" && body["question"]?.copy === null);
}

function startNode(learner: Learner, node: Node, isShown: boolean): Handlers {
  const { newest, store, handlers } = createCopies(node);
  const copies: Copies = {
    newest: (then) => newest(key, (copy) => then(copy as Copy)),
    store: (copy, then) => store(key, copy, then),
  };
  const register = functionOf<(node: Node, copies: Copies) => Register>(learner, "default")(node, copies);
  const answer = (body: { value?: Json }) => (isShown ? withLine(body, learner) : body);
  return {
    ...handlers,
    read: (_body, request) => register.read((value) => node.reply(request, answer({ value }))),
    write: ({ value }, request) => register.write(value, () => node.reply(request, answer({}))),
  };
}
