/** The workload of an experiment's file: single operations with our own client, or a workload of a service. */

import { counterpartAdvice, valuesMeantBy } from "../../../device/spelling/foreign-words.ts";
import { resolveProtocols } from "../../../hardware/protocols.ts";
import type { Problems } from "../../../hardware/yaml-file.ts";
import { defaultWorkload } from "../../../sim/cluster/workload.ts";
import { formatDurationUs } from "../../../sim/kernel/duration.ts";
import type { ExperimentWorkload } from "../../base/bench.ts";
import { boundedDurationUs, type DurationBounds } from "../services/bounded-duration.ts";
import { serviceOf, type WorkloadKind } from "../services/service.ts";
import { services, workloadKinds } from "../services/services.ts";
import type { Expectation } from "./expectations.ts";
import { parsePromise } from "./promises.ts";
import type { ExperimentFile } from "./schema.ts";

/** Below these bounds, no answer can arrive in time, or clients only send repeated requests. */
const timeoutBounds: DurationBounds = { minUs: 10_000, maxUs: 600_000_000, defaultUs: defaultWorkload.timeoutUs };
const retryAfterBounds: DurationBounds = { minUs: 1_000, maxUs: 600_000_000, defaultUs: 300_000 };

type Written = NonNullable<ExperimentFile["workload"]>;

/** The keys that apply to every workload. */
const universalKeys = ["kind", "clients", "operationsPerSecond"];

/** The workload without a `kind`. */
const operations: WorkloadKind = {
  summary: "send single operations",
  keys: ["keys", "mix", "readMode", "timeout", "retryAfter"],
  operationsPerSecond: defaultWorkload.operationsPerSecond,
  promises: ["linearizable", "exactly-once"],
  expect: ["linearizable", "exactly-once"],
  targets: [],
  resolve: (_written, common) => common,
  format: () => ({}),
};

/** The description of a workload's `kind`. */
export function kindOf({ kind = "" }: Pick<Written, "kind"> = {}): WorkloadKind {
  return workloadKinds.get(kind) ?? operations;
}

/** A workload in a message. */
export function describeKind(written: Pick<Written, "kind"> = {}): string {
  return kindOf(written) === operations ? "a workload of single operations" : `the workload "${written.kind}"`;
}

/** How to choose a workload that has what the user wants: `write "kind: cache"`. */
export function kindAdvice(has: (kind: WorkloadKind) => boolean): string {
  if (has(operations)) return 'remove "kind"';
  return `write ${[...workloadKinds].flatMap(([name, kind]) => (has(kind) ? [`"kind: ${name}"`] : [])).join(" or ")}`;
}

/** What a run of this workload must keep unless its experiment has `expect`. */
export function defaultExpectations(workload: Pick<Written, "kind">): readonly Expectation[] {
  return kindOf(workload).expect.map((word) => ({ promise: parsePromise(word), outcome: "kept" }));
}

/** Applies the defaults, and reports settings that do not fit together. */
export function resolveWorkload(file: ExperimentFile, problems: Problems): ExperimentWorkload {
  const written = file.workload ?? {};
  const { besideBoards, readMode = defaultWorkload.readMode } = written;
  const kind = kindOf(written);
  refuseKeys(written, problems);
  const common = {
    ...(written.kind !== undefined && { kind: written.kind }),
    ...(besideBoards !== undefined && { besideBoards }),
    clients: written.clients ?? defaultWorkload.clients,
    operationsPerSecond: written.operationsPerSecond ?? kind.operationsPerSecond,
    keys: written.keys ?? defaultWorkload.keys,
    mix: resolveMix(written, problems),
    readMode,
    timeoutUs: boundedDurationUs(written, "timeout", timeoutBounds, problems),
    retryAfterUs: boundedDurationUs(written, "retryAfter", retryAfterBounds, problems),
  };
  if (kind === operations && readMode === "lease" && file.raft?.leaseReads !== true) {
    problems.add(
      ["workload", "readMode"],
      'Lease reads are off: write "leaseReads: true" under "raft", or choose another read mode.',
    );
  }
  return withPort(kind.resolve(written, common, problems), file, problems);
}

/** The workload as it is written in a file. */
export function formatWorkload(workload: ExperimentWorkload) {
  const kind = kindOf(workload);
  const all = {
    ...workload,
    ...kind.format(workload),
    ...(workload.besideBoards === "ifPossible" && { besideBoards: undefined }),
    timeout: formatDurationUs(workload.timeoutUs),
    retryAfter: formatDurationUs(workload.retryAfterUs),
  };
  return Object.fromEntries(Object.entries(all).filter(([key]) => [...universalKeys, ...kind.keys].includes(key)));
}

function refuseKeys(written: Written, problems: Problems): void {
  const kind = kindOf(written);
  if (written.kind !== undefined && kind === operations) {
    const message = `The workload "${written.kind}" is for your own nodes: add "program:" with the command that starts one.`;
    const own = kindMeantBy(written.kind);
    const otherwise = own === undefined ? 'remove "kind"' : `write "kind: ${own}"`;
    problems.add(["workload", "kind"], `${message} For Adrift's own boards, ${otherwise}.`);
    // The other keys may suit the kind that was meant.
    return;
  }
  for (const key of Object.keys(written)) {
    if (universalKeys.includes(key) || kind.keys.includes(key)) continue;
    const advice = counterpartAdvice(key, kind.keys) || ` To use it, ${kindAdvice(({ keys }) => keys.includes(key))}.`;
    problems.add(["workload", key], `"${key}" does not apply to ${describeKind(written)}.${advice}`);
  }
}

/** Adds the port that the clients use, with the file's settings for it. */
function withPort(workload: ExperimentWorkload, file: ExperimentFile, problems: Problems): ExperimentWorkload {
  const used = workload.settings === undefined ? undefined : serviceOf(services, workload)?.protocol;
  const choices = resolveProtocols(file.protocols ?? {});
  for (const [name, choice] of Object.entries(choices)) {
    const refuse = (message: string): void => problems.add(["protocols", name], message);
    const advice = `Those of "kind: ${kindMeantBy(name)}" do.`;
    if (name !== used) refuse(`"${name}" does not apply: the clients of this workload do not use that port. ${advice}`);
    else if (choice === null) refuse(`The clients of this workload need the port "${name}": remove this line.`);
    else if (choice.port !== null) refuse('The bench determines the number of a port: write "port" in its file.');
  }
  return used === undefined ? workload : { ...workload, protocols: { [used]: choices[used]?.settings ?? {} } };
}

/** The `kind` for the clients of another system. */
function kindMeantBy(word: string): string | undefined {
  return valuesMeantBy(word).find((each) => workloadKinds.has(each));
}

function resolveMix(written: Written, problems: Problems): ExperimentWorkload["mix"] {
  if (written.mix === undefined) return defaultWorkload.mix;
  const { read = 0, write = 0, cas = 0, append = 0, add = 0, delete: remove = 0 } = written.mix;
  if (read + write + cas + append + add + remove === 0) {
    problems.add(["workload", "mix"], "All weights of the mix are 0: give at least one operation a weight above 0.");
  }
  return { read, write, cas, append, add, delete: remove };
}
