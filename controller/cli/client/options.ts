/** The options that all commands for a running cluster share. */

import { InvalidArgumentError } from "commander";
import type { Fence } from "../../../device/mqtt/client.ts";
import { parseDurationUs } from "../../../sim/kernel/duration.ts";
import { adrift } from "../../base/invocation.ts";
import { invalidValue, unambiguous } from "../options.ts";

/** The values of these options. */
export type ClientOptions = {
  /** The brokers' addresses; empty for the cluster that runs in this folder. */
  readonly broker: readonly string[];
  /** The file of a rack's bench. */
  readonly bench?: string;
  readonly cluster?: string;
  readonly keys?: string;
  readonly as?: string;
  /** In milliseconds. */
  readonly timeout: number;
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

/** Writes a fence as `adrift lock` passes it to its command: `PATH@TOKEN`. */
export function fenceText({ path, czxid }: Fence): string {
  return `${path}@${czxid}`;
}

/** Parses a fence. */
export function fenceOption(text: string): Fence {
  const [, path, token] = /^(\/.*)@(\d+)$/.exec(text) ?? [];
  if (path !== undefined && Number.isSafeInteger(Number(token))) return { path, czxid: Number(token) };
  throw new InvalidArgumentError(`It must be the value of $ADRIFT_FENCE, which "${adrift} lock" sets for its command.`);
}
