/** The options that all commands for a running cluster share. */

import { InvalidArgumentError } from "commander";
import type { Fence } from "../../../device/mqtt/client.ts";
import { parseDurationUs } from "../../../sim/kernel/duration.ts";
import { adrift } from "../../base/invocation.ts";
import type { ClusterOptions } from "../../bench/running/find-cluster.ts";
import { invalidValue, unambiguous } from "../options.ts";

/** The values of these options. */
export type ClientOptions = ClusterOptions & {
  readonly json?: true;
  readonly text?: true;
  readonly fence?: Fence;
};

const durationMsMax = 600_000;

/** Parses a duration into milliseconds. */
export function durationOption(text: string): number {
  const durationMs = parseDurationUs(unambiguous(text)) / 1_000;
  if (durationMs >= 1 && durationMs <= durationMsMax) return durationMs;
  throw invalidValue("It must be a time from 1ms to 10m, such as 500ms or 5s.", text);
}

/** Parses a fence. */
export function fenceOption(text: string): Fence {
  const [, path, token] = /^(\/.*)@(\d+)$/.exec(text) ?? [];
  if (path !== undefined && Number.isSafeInteger(Number(token))) return { path, czxid: Number(token) };
  throw new InvalidArgumentError(`It must be the value of $ADRIFT_FENCE, which "${adrift} lock" sets for its command.`);
}
