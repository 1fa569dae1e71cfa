/** Lab 16: shows requests, and the messages and the saved state behind `newest` and `store`, in the lab's words. */

import type { Json } from "../../../../device/json.ts";
import type { Body } from "../../../../device/node/index.ts";
import type { Narrator } from "../../narration/surprise-story.ts";
import { excerptOf, lined } from "../../trace/recording.ts";
import type { Looks } from "../../trace/world-recording.ts";
import type { Copy } from "../../types.ts";
import { readValue } from "./register-cases.ts";

/** Both calls are a `question` with an `answer`, which only a number of Adrift's connects. */
export function registerLooks(): Looks {
  const stores = new Set<number>();
  return {
    savedOf: copyIn,
    panelOf(world, id) {
      const { value, number, writer } = copyIn(world.savedBy(id));
      return lined(`value: ${excerptOf(value)}`, `number: ${number}`, `writer: ${excerptOf(writer)}`);
    },
    inOwnWords(body: Body): Body {
      const { type = "", number, question, answer } = body;
      if (type === "answer") return stores.has(number) ? { type: "stored" } : { ...answer, type: "has" };
      if (type !== "question") return "value" in body ? { type, value: body["value"] } : { type };
      if (question?.copy) stores.add(number);
      else stores.delete(number);
      return { ...question?.copy, type: stores.has(number) ? "store" : "newest" };
    },
  };
}

/** The copy in a node's saved state. */
export function copyIn(saved: Json): Copy & Json {
  return Object(saved)[0]?.[1] ?? { number: 0, writer: "", value: null };
}

/** Describes what clients read and wrote. */
export const registerNarrator: Narrator = {
  answer(call) {
    if (call.body.type === "write") {
      const value = JSON.stringify(call.body["value"]);
      return { label: `wrote ${value}`, text: `has written ${value}` };
    }
    const value = readValue(call);
    const found = value === null ? "nothing" : JSON.stringify(value);
    return { label: `read ${found}`, text: `answers a read with ${found}` };
  },
  topic({ body: { type, question } }) {
    if (type === "answer") return "an answer";
    return question?.copy ? `the copy ${JSON.stringify(question.copy.value)}` : "a question for the newest copy";
  },
};
