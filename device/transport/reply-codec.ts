/** The encoding of replies. The client's name is in the topic, not in the replies. */

import { toAsciiJson } from "../json.ts";
import type { Decoded } from "./decoded.ts";
import type { Origin, ReplyEnvelope } from "./envelope.ts";
import type { Fields } from "./fields.ts";
import { openPayload, validated } from "./payload.ts";
import type { Outcome, Reply } from "./protocol.ts";
import { wireVersion } from "./topics.ts";

/** The maximum size of a payload of replies. */
export const replyBytesMax: number = 1024 * 1024;

/** The maximum number of replies in one payload. */
const repliesMax = 16_384;

const kinds = ["ok", "refused", "retry", "sessionExpired"] as const;

/** Encodes one reply, for `joinReplies`. */
export function encodeReply({ request, outcome }: Reply): string {
  return toAsciiJson({ request, outcome });
}

/** Encodes a payload from encoded replies. */
export function joinReplies({ from, boot, seq }: Origin, replies: readonly string[]): string {
  return `{"v":${wireVersion},"from":"${from}","boot":${boot},"seq":${seq},"replies":[${replies.join(",")}]}`;
}

/** Decodes a payload from the reply topic of `expected.client`. Any board may have sent it. */
export function decodeReplies(text: string, expected: { readonly client: string }): Decoded<ReplyEnvelope> {
  const opened = openPayload(text, replyBytesMax);
  if (!opened.ok) return opened;
  const fields = opened.value;
  const { client } = expected;
  return validated(fields, {
    from: fields.name("from"),
    boot: fields.whole("boot"),
    seq: fields.whole("seq"),
    replies: fields.objects("replies", repliesMax).map((reply) => ({
      client,
      request: reply.whole("request"),
      outcome: readOutcome(reply.object("outcome")),
    })),
  });
}

/** Reads the outcome of a request. */
export function readOutcome(fields: Fields): Outcome {
  const kind = fields.oneOf("kind", kinds);
  switch (kind) {
    case "ok":
      return { kind, value: fields.value("value") };
    case "refused":
      return { kind, error: fields.text("error", replyBytesMax) };
    case "retry":
      return { kind, error: fields.text("error", replyBytesMax), leader: fields.memberOrNull("leader") };
    case "sessionExpired":
      return { kind };
  }
}
