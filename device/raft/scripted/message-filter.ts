/** Selects queued messages of a scripted cluster. */

import type { MemberId, Message } from "../types.ts";

/** Selects messages by their fields. An omitted field matches every message. */
export type MessageFilter = {
  readonly from?: MemberId;
  readonly to?: MemberId;
  readonly type?: Message["type"];
};

/** Whether the filter matches this message. */
export function fits(message: Message, { from, to, type }: MessageFilter): boolean {
  return (
    (from === undefined || message.from === from) &&
    (to === undefined || message.to === to) &&
    (type === undefined || message.type === type)
  );
}
