/** The wording of stories about failed broadcasts. */

import type { Json } from "../../../../device/json.ts";
import type { Body } from "../../../../device/node/index.ts";
import { listed } from "../../../base/words.ts";
import type { Narrator } from "../../narration/surprise-story.ts";
import { messagesOf } from "./broadcast-cases.ts";

/** Describes what nodes deliver. */
export const broadcastNarrator: Narrator = {
  view(before, now) {
    const news = messagesOf(now).slice(messagesOf(before).length);
    return news.length === 0 ? null : { label: news.join(", "), text: `delivers ${quoted(news)}` };
  },
  topic: ({ body }) => quoted([contentOf(body)]),
  remark({ calls, views, dead }, node) {
    const delivered = messagesOf(views.get(node) ?? {});
    const missing = calls.map(({ body }) => body["message"]).filter((message) => !delivered.includes(message));
    return missing.length === 0 || dead.has(node) ? "" : `never delivers ${quoted(missing)}`;
  },
};

/** Unwraps the client's message from a message between nodes. Each broadcast layer adds a wrapper. */
function contentOf(body: Body): Json {
  const inner = body["message"];
  return typeof inner === "object" && inner !== null ? contentOf(inner) : (inner ?? body.type);
}

function quoted(messages: readonly Json[]): string {
  return listed(messages.map((message) => JSON.stringify(message)));
}
