/** The workload of an experiment's file: single operations, or an application in which clients depend on each other. */

import type { Problems } from "../../../hardware/yaml-file.ts";
import { defaultWorkload } from "../../../sim/cluster/workload.ts";
import { formatDurationUs, parseDurationUs } from "../../../sim/kernel/duration.ts";
import {
  type ApplicationSettings,
  applicationKinds,
} from "../../../sim/services/coordination/applications/settings.ts";
import type { ExperimentWorkload } from "../../bench.ts";
import type { ExperimentFile } from "./schema.ts";

const retryAfterUsDefault = 300_000;
/** Below these bounds, no answer can arrive in time, or clients only send repeated requests. */
const timeoutBounds: Bounds = { minUs: 10_000, maxUs: 600_000_000 };
const retryAfterBounds: Bounds = { minUs: 1_000, maxUs: 600_000_000 };
/** Boards accept no shorter session. A longer one would not expire before the end of a usual run. */
const sessionBounds: Bounds = { minUs: 1_000_000, maxUs: 60_000_000 };
const holdBounds: Bounds = { minUs: 100_000, maxUs: 600_000_000 };

/** Quick enough for a story that people can follow. */
const applicationDefaults = { operationsPerSecond: 4, holdUs: 2_000_000, sessionUs: 3_000_000 };
/** After the last fault, every client must have its turn once more. */
const roundUsMax = 10_000_000;

type Bounds = { readonly minUs: number; readonly maxUs: number };
type Written = NonNullable<ExperimentFile["workload"]>;

/** The settings that do not apply to all workloads. */
const ownSettings: { readonly [Kind in ApplicationSettings["kind"] | "operations"]: readonly (keyof Written)[] } = {
  operations: ["keys", "mix", "readMode"],
  lock: ["hold", "session", "tokens"],
  election: ["session", "tokens"],
  queue: [],
};

/** Whether the clients share a lock, so that one of them can be its holder. */
export function hasLock({ workload }: ExperimentFile): boolean {
  return workload?.kind === "lock" || workload?.kind === "election";
}

/** Applies the defaults, and reports settings that do not fit together. */
export function resolveWorkload(file: ExperimentFile, problems: Problems): ExperimentWorkload {
  const written = file.workload ?? {};
  const readMode = written.readMode ?? defaultWorkload.readMode;
  if (readMode === "lease" && file.raft?.leaseReads !== true) {
    problems.add(
      ["workload", "readMode"],
      'Lease reads are off: write "leaseReads: true" under "raft", or choose another read mode.',
    );
  }
  const application = resolveApplication(written, problems);
  const operationsDefault = application === null ? defaultWorkload : applicationDefaults;
  const workload = {
    clients: written.clients ?? defaultWorkload.clients,
    operationsPerSecond: written.operationsPerSecond ?? operationsDefault.operationsPerSecond,
    keys: written.keys ?? defaultWorkload.keys,
    mix: resolveMix(written, problems),
    readMode,
    timeoutUs: resolveWait(written, "timeout", timeoutBounds, problems) ?? defaultWorkload.timeoutUs,
    retryAfterUs: resolveWait(written, "retryAfter", retryAfterBounds, problems) ?? retryAfterUsDefault,
  };
  if (application === null) return workload;
  if ((1_000_000 * workload.clients) / workload.operationsPerSecond > roundUsMax) {
    const message = `After the last fault, each of ${workload.clients} clients must have its turn within ${formatDurationUs(roundUsMax)}: use fewer clients, or more operations per second.`;
    problems.add(["workload", "clients"], message);
  }
  return { ...workload, application };
}

/** The workload as it is written in a file. */
export function formatWorkload({ timeoutUs, retryAfterUs, application, ...work }: ExperimentWorkload) {
  const waits = { timeout: formatDurationUs(timeoutUs), retryAfter: formatDurationUs(retryAfterUs) };
  if (application === undefined) return { ...work, ...waits };
  const { kind, holdUs, sessionUs, tokens } = application;
  const { clients, operationsPerSecond } = work;
  return {
    kind,
    clients,
    operationsPerSecond,
    ...(kind === "lock" ? { hold: formatDurationUs(holdUs) } : {}),
    ...(kind === "queue" ? {} : { session: formatDurationUs(sessionUs), tokens }),
    ...waits,
  };
}

function resolveApplication(written: Written, problems: Problems): ApplicationSettings | null {
  const kind = applicationKinds.find((each) => each === written.kind);
  if (written.kind !== undefined && kind === undefined) {
    const message = `The workload "${written.kind}" is for your own nodes: add "program:" with the command that starts one.`;
    problems.add(["workload", "kind"], message);
  }
  for (const field of new Set(Object.values(ownSettings).flat())) {
    if (written[field] === undefined || ownSettings[kind ?? "operations"].includes(field)) continue;
    const message = `"${field}" does not apply to ${kind === undefined ? "a workload of single operations" : `the workload "${kind}"`}.`;
    problems.add(["workload", field], message);
  }
  if (kind === undefined) return null;
  return {
    kind,
    holdUs: resolveWait(written, "hold", holdBounds, problems) ?? applicationDefaults.holdUs,
    sessionUs: resolveWait(written, "session", sessionBounds, problems) ?? applicationDefaults.sessionUs,
    tokens: written.tokens ?? true,
  };
}

/** A duration, if given. */
function resolveWait(
  written: Written,
  field: "timeout" | "retryAfter" | "hold" | "session",
  { minUs, maxUs }: Bounds,
  problems: Problems,
): number | null {
  const duration = written[field];
  if (duration === undefined) return null;
  const us = parseDurationUs(duration);
  if (us < minUs || us > maxUs) {
    const message = `The ${field} is ${duration}; it must be between ${formatDurationUs(minUs)} and ${formatDurationUs(maxUs)}.`;
    problems.add(["workload", field], message);
  }
  return us;
}

function resolveMix(written: Written, problems: Problems): ExperimentWorkload["mix"] {
  if (written.mix === undefined) return defaultWorkload.mix;
  const { read = 0, write = 0, cas = 0, append = 0, add = 0, delete: remove = 0 } = written.mix;
  if (read + write + cas + append + add + remove === 0) {
    problems.add(["workload", "mix"], "All weights of the mix are 0: give at least one operation a weight above 0.");
  }
  return { read, write, cas, append, add, delete: remove };
}
