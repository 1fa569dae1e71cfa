/** Runs all checks in parallel, each with a timeout. A check that fails does not affect the others. */

import { messageOf } from "../../../../device/errors.ts";
import { inTime } from "../../../base/in-time.ts";
import { patient, slowAdvice } from "../../../base/patience.ts";
import { type Finding, unchecked } from "./finding.ts";

/** A check of one thing, or of several related things. */
export type Check = {
  /** The group in which its findings are reported. */
  readonly group: GroupName;
  /** What is checked, in case the check itself fails. */
  readonly where: string;
  run(): Promise<readonly Finding[]> | readonly Finding[];
};

/** The groups, in the order of the report. */
const groupNames = [
  "this machine",
  "keys",
  "brokers",
  "boards",
  "logins",
  "cutters",
  "power",
  "switches",
  "cables",
] as const;

/** The name of a group. */
export type GroupName = (typeof groupNames)[number];

/** The findings of a group. */
export type Group = { readonly name: GroupName; readonly findings: readonly Finding[] };

/** The timeout of a check. Longer than opening a device and one call to it, whose own timeouts name the cause. */
const checkMsMax = 30_000;

/** Runs all checks. Groups without findings are left out. @throws {UserError} only if `ADRIFT_PATIENCE` is invalid */
export async function examine(checks: readonly Check[], withinMs = checkMsMax): Promise<readonly Group[]> {
  const results = await Promise.all(
    checks.map(async (check) => ({ group: check.group, findings: await runInTime(check, patient(withinMs)) })),
  );
  return groupNames.flatMap((name) => {
    const all = results.filter(({ group }) => group === name).flatMap((result) => result.findings);
    // A board reports some problems over MQTT and over SSH.
    const findings = [...new Map(all.map((finding) => [JSON.stringify(finding), finding])).values()];
    return findings.length === 0 ? [] : [{ name, findings }];
  });
}

async function runInTime({ where, run }: Check, withinMs: number): Promise<readonly Finding[]> {
  try {
    const findings = await inTime(Promise.resolve().then(run), withinMs);
    const advice = `Try again, or check it by hand. ${slowAdvice()}`;
    return findings ?? [unchecked(where, `no answer within ${withinMs / 1_000} s`, advice)];
  } catch (error) {
    return [unchecked(where, messageOf(error), null)];
  }
}
