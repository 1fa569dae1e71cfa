/**
 * What the controller and an agent send each other. An agent is a process that the controller starts on a board for one run.
 * All times are microseconds on the controller's clock.
 */

import { parseExact } from "../../../device/node/exact-json.ts";
import type { Segment } from "./channel.ts";

/** What every agent finds in the first line of its standard input. */
export type CommonSetup = {
  /** Marks the payloads of this run. */
  readonly run: string;
  /** Whether orders and records travel over MQTT, and so over the board's cable, instead of standard input and output. */
  readonly isRemote: boolean;
};

/** The first line on an agent's standard output. It begins with `problem`: why the agent cannot work, or `null`. */
export type Greeting = { readonly problem: string | null };

/** The agent's own clock when it sent a payload, and the controller's when that arrived. */
export type Echo = { readonly ownUs: number; readonly receivedUs: number };

export type ControllerPayload = Segment & { readonly run: string; readonly atUs: number; readonly echo: Echo | null };
export type AgentPayload = Segment & { readonly run: string; readonly atUs: number; readonly ownUs: number };

/** After this time without a payload, the other side is out of reach. */
export const contactMsMax = 500;

/** Parses a payload; `null` if it is not one of this run. */
export function parsePayload<Payload extends { readonly run: string }>(text: string, run: string): Payload | null {
  try {
    const payload = parseExact(text) as Payload & { readonly atUs: unknown };
    return payload.run === run && Number.isSafeInteger(payload.atUs) ? payload : null;
  } catch {
    return null;
  }
}
