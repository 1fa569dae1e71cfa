/** The workload `text`: clients write one text on several nodes. */

import type { Call } from "../../../check/workloads/calls.ts";
import { checkText, lostEdits, type TextHistory } from "../../../check/workloads/texts.ts";
import { answered, readOnce, requested, type Workload } from "./workload.ts";

/** Each letter is inserted once, so that it can be recognized. */
const letters = Array.from(
  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789αβγδεζηθικλμνξοπρστυφχψωбвгджзийклмнптуфцчшщъыьэюя",
);

/** Clients insert a letter at a position of the text that their node has, or delete the one there. */
export const sharedText: Workload = {
  answers: { insert: {}, delete: { letter: "a string" }, read: { text: "a string" } },
  start: (random) => {
    const lengths = new Map<number, number>();
    let inserted = 0;
    return {
      next: (client) => {
        const length = lengths.get(client) ?? 0;
        if (random.chance(1, 2)) return { type: "read" };
        if (length > 0 && random.chance(1, 6)) return { type: "delete", at: random.between(0, length) };
        const letter = letters[inserted];
        if (letter === undefined) return { type: "read" };
        inserted += 1;
        return { type: "insert", at: random.between(0, length + 1), letter };
      },
      completed: (client, { request, answer, outcome }) => {
        if (request.type === "read" && outcome === "ok") lengths.set(client, answer?.["text"].length);
      },
      final: readOnce,
    };
  },
  losses: (calls) => lostEdits(historyOf(calls)),
  judge: (calls) => checkText(calls, historyOf(calls)),
};

function historyOf(calls: readonly Call[]): TextHistory {
  return {
    inserts: requested(calls, "insert").map((call) => ({ letter: call.request["letter"], call })),
    deletes: calls
      .filter(({ request, outcome }) => request.type === "delete" && outcome !== "fail")
      .map((call) => ({ letter: call.outcome === "ok" ? call.answer?.["letter"] : null, call })),
    reads: answered(calls, "read").map((call) => ({ text: call.answer["text"], call })),
  };
}
