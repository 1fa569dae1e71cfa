/** The wording of stories about failed registers. */

import type { Body } from "../../../../device/node/index.ts";
import type { Narrator } from "../../narration/surprise-story.ts";
import { readValue } from "./register-cases.ts";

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
  topic: ({ body }) => (body.type === "answer" ? "an answer" : topicOf(body)),
};

function topicOf({ question }: Body): string {
  return question?.copy ? `the copy ${JSON.stringify(question.copy.value)}` : "a question for the newest copy";
}
