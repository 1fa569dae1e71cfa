/** The time that an embedded broker sends to a board that has connected. */

import { toAsciiJson } from "../json.ts";
import type { Decoded } from "./decoded.ts";
import { openPayload, validated } from "./payload.ts";
import { wireVersion } from "./topics.ts";

/** `adrift/<cluster>/board/<id>/time`. */
export type BrokerTime = {
  /** Microseconds since 1970. */
  readonly wallUs: number;
  /** Whether it goes back to the controller's clock, and not to that of the broker's machine. */
  readonly isControllers: boolean;
};

/** Encodes a payload. */
export function encodeBrokerTime({ wallUs, isControllers }: BrokerTime): string {
  return toAsciiJson({ v: wireVersion, wallUs, isControllers });
}

/** Decodes a payload. */
export function decodeBrokerTime(text: string): Decoded<BrokerTime> {
  const opened = openPayload(text, 1_024);
  if (!opened.ok) return opened;
  const fields = opened.value;
  return validated(fields, { wallUs: fields.whole("wallUs"), isControllers: fields.boolean("isControllers") });
}
