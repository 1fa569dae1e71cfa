/** Messages of learners' nodes as text. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { Body } from "../../../device/node/message.ts";
import { printable } from "../../../device/printable.ts";

/** The content of a message without its ids, shortened: `broadcast message: 17`. */
export function bodyText({ type = "", msg_id: _, in_reply_to: __, ...fields }: Body, lengthMax: number): string {
  const parts = Object.entries(fields).map(([field, value]) => `${field}: ${stringifyExact(value)}`);
  const text = printable([type, ...parts].join("  "));
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`;
}
