/** Messages in a diagnosis. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { Body, Message } from "../../../device/node/index.ts";
import { observer } from "../../../sim/nodes/node-host.ts";
import { shortened } from "../../base/words.ts";

/** The field that carries the learner's line in the messages of a run that is shown. */
export const lineField = "learner's line";

const lengthMax = { type: 40, value: 50, fields: 240 };

/** Example: `receives "vote" { term: 1 } from n2`. */
export function receivingText({ src, dest, body }: Message): string {
  return `receives ${bodyText(body)} from ${src === dest ? "itself" : partyText(src)}`;
}

/** Example: `sends "vote" { term: 1 } to n1`. */
export function sendingText({ src, dest, body }: Message): string {
  return `sends ${bodyText(body)} to ${src === dest ? "itself" : partyText(dest)}`;
}

function partyText(name: unknown): string {
  if (typeof name !== "string") return typeof name === "function" ? "a function" : valueText(name);
  return name === observer || /^c(?:lient|\d+)$/.test(name) ? "a client" : shortened(name, lengthMax.type);
}

/** Shortens each value by itself, since the name of a later field may be the mistake. */
function bodyText({ type = "", msg_id: _id, in_reply_to: _to, [lineField]: _line, ...fields }: Body): string {
  const texts = Object.entries(fields).map(([name, value]) => `${name}: ${valueText(value)}`);
  const content = texts.length === 0 ? "" : ` { ${shortened(texts.join(", "), lengthMax.fields)} }`;
  return `"${shortened(type, lengthMax.type)}"${content}`;
}

function valueText(value: unknown): string {
  return value === undefined ? "undefined" : shortened(stringifyExact(value), lengthMax.value);
}
