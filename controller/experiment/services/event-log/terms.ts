/** Predicts from a run's settings and faults which acknowledged records may be lost, as docs/reference/files/workloads.md lists them. */

import { defaultReplicationSettings, slownessOf } from "../../../../device/partitions/replication/settings.ts";
import type { EventLogEvent, PartitionEvent } from "../../../../sim/services/event-log/events.ts";
import type { EventLogSettings } from "../../../../sim/services/event-log/settings.ts";
import { listed } from "../../../base/words.ts";
import type { AllowedLoss, Terms } from "../../../check/history/terms.ts";
import { boardsHitBy, causeOf } from "../causes.ts";
import type { ActiveFault, FaultyRun, Period } from "../findings.ts";
import { leadersOf } from "./leaders.ts";

/** After a heal, a board may need this long to connect to its broker again. */
const reconnectUs = 2_000_000;
/** Without `flushFirst`, a log is flushed after 30 s. */
const unflushedUs = 32_000_000;

/** The faults that destroy flushed records, and those that destroy only the others. */
const diskWords: Readonly<Record<string, string>> = {
  wipe: "lost a disk",
  replace: "lost a disk",
  "remove-member": "left the cluster",
  "bit-rot": "had a damaged disk",
  "lost-flush": "lost flushed data",
};
const memoryWords: Readonly<Record<string, string>> = {
  "power-cut": "lost power before a flush",
  crash: "died before a flush",
  "disk-full": "could not flush",
};
/** These have no end, but their effect lasts. */
const lasting = ["remove-member", "bit-rot"];

/** Faults that overlap or follow each other closely, with the time that partitions need to recover. */
type Trouble = Period & { readonly faults: readonly ActiveFault[] };

type Run = FaultyRun & { readonly settings: EventLogSettings; readonly events: readonly EventLogEvent[] };

/** The terms of a finished run. */
export function termsOf(events: readonly EventLogEvent[], settings: EventLogSettings, faulty: FaultyRun): Terms {
  const run = { ...faulty, settings, events };
  const troubles = troublesOf(run);
  const predicted = [
    ...troubles.flatMap((trouble) => (settings.acks === 1 ? unreplicatedLosses(trouble, run) : [])),
    ...troubles.flatMap((trouble) => [...destroyedLosses(trouble, run), ...uncleanLosses(trouble, run)]),
  ];
  // A busy machine or network can depose a leader too.
  if (!run.isSimulated && hasNewLeader({ fromUs: 0, toUs: run.endUs }, run)) {
    const cause = "and no fault explains the loss, but a real bench can fail by itself";
    predicted.push(...anyLoss(settings, settings.topic.uncleanElections, cause));
  }
  const losses = predicted.sort((one, other) => Number(one.doubtful === true) - Number(other.doubtful === true));
  return { ...openTerms(settings), losses, ...deletionCauseOf(run) };
}

/** No clock excuses a loss. But a mutant deletes by its wall clock, as the boards did in stored runs of 0.1.0. */
function deletionCauseOf({ faults, isSimulated }: Run): Pick<Terms, "deletionCause"> {
  const jumps = faults.filter(({ fault }) => fault.kind === "clock-jump" && "byUs" in fault && Number(fault.byUs) > 0);
  const boards = [...new Set(jumps.flatMap(({ targets }) => targets))];
  const deleted = "and the log's start passed them before their time";
  if (boards.length > 0) return { deletionCause: `${deleted}: the clock of ${listed(boards)} had jumped ahead` };
  return isSimulated ? {} : { deletionCause: `${deleted}: check whether a board's clock is ahead` };
}

/** The terms while the faults are not known. They refuse only what no fault could explain. */
export function openTerms(settings: EventLogSettings): Terms {
  const { acks, idempotent, topic, variety } = settings;
  const losesReads = topic.uncleanElections || !topic.flushFirst || topic.minIsr < 2 || settings.replicas < 2;
  // A replica that never had a deleted batch cannot recognize its retry. A campaign's invariants see whether it was deleted.
  const losesProducers = variety !== undefined && (variety.deletesRecords || topic.cleanup !== "compact");
  return {
    repeats: !idempotent || acks !== "all" || losesProducers,
    deletes: variety !== undefined,
    losses: anyLoss(settings, losesReads, "and the faults of that time are not known"),
  };
}

function anyLoss({ acks }: EventLogSettings, read: boolean, cause: string): readonly AllowedLoss[] {
  return read || acks === 1 ? [{ fromUs: 0, toUs: Number.MAX_SAFE_INTEGER, read, doubtful: true, cause }] : [];
}

/** A follower may be this far behind and still count as in sync. */
function lagUsOf({ bench }: Run): number {
  return Math.round(1_000 * defaultReplicationSettings.lagMaxMs * slownessOf(1_000 * bench.timing.electionMaxMs));
}

function troublesOf(run: Run): readonly Trouble[] {
  const { faults, bench, endUs } = run;
  const aftermathUs = 4_000 * bench.timing.electionMaxMs + reconnectUs + lagUsOf(run);
  const troubles: { readonly fromUs: number; toUs: number; readonly faults: ActiveFault[] }[] = [];
  for (const fault of faults.toSorted((one, other) => one.fromUs - other.fromUs)) {
    const toUs = lasting.includes(fault.fault.kind) ? endUs : fault.toUs + aftermathUs;
    const last = troubles.at(-1);
    if (last === undefined || fault.fromUs > last.toUs) troubles.push({ fromUs: fault.fromUs, toUs, faults: [fault] });
    else {
      last.toUs = Math.max(last.toUs, toUs);
      last.faults.push(fault);
    }
  }
  return troubles;
}

/** With `acks=1`, a leader that loses its place takes the records with it that no follower has fetched. */
function unreplicatedLosses(trouble: Trouble, run: Run): readonly AllowedLoss[] {
  if (!hasNewLeader(trouble, run)) return [];
  return run.bench.boards.flatMap(({ name: board }) => {
    const own = trouble.faults.filter((fault) => boardsHitBy(fault, run.bench)?.includes(board));
    // Each of the board's own faults names the cause for its time; the whole period covers the rest.
    const periods = [...own.map(({ fromUs }, at) => ({ fromUs, toUs: own[at + 1]?.fromUs ?? trouble.toUs })), trouble];
    return periods.map(({ fromUs, toUs }, at): AllowedLoss => {
      const why = causeOf(board, { fromUs, toUs: own[at]?.fromUs ?? toUs }, 0, run);
      const allowed = { board, fromUs: fromUs - lagUsOf(run), toUs };
      if (why.kind === "fault") return { ...allowed, cause: `alone (acks=1), ${why.text}` };
      return { ...allowed, doubtful: true, cause: "alone (acks=1), but the faults of that time hit other boards" };
    });
  });
}

/** Committed records are lost if faults destroy the copies on all replicas that may lead. */
function destroyedLosses(trouble: Trouble, run: Run): readonly AllowedLoss[] {
  const { topic } = run.settings;
  const replicas = Math.min(run.settings.replicas, run.bench.boards.length);
  const roles = rolesIn(trouble, run).flat();
  // Removals may leave a partition with fewer replicas than its minimum ISR.
  const minIsr = roles.reduce(
    (least, state) => Math.min(least, state.replicas.length),
    Math.min(topic.minIsr, replicas),
  );
  if (topic.flushFirst && minIsr >= 2) return [];
  const destroyed = destroyedIn(trouble, run);
  // An ELR remembers the other replicas that have all committed records.
  if (destroyed.size < (topic.eligibleLeaders ? minIsr : 1)) return [];
  const period = { fromUs: oldestDestroyedUs(withoutOtherDisks(trouble, run), run), toUs: trouble.toUs, read: true };
  const sets = roles.map(({ isr, elr }) => [...isr, ...elr]);
  const hit = sets.filter((boards) => boards.length > 0 && boards.every((board) => destroyed.has(board)));
  const [complete] = hit.sort((one, other) => other.length - one.length);
  if (complete !== undefined) {
    const [first = ""] = complete;
    const what = [...new Set(complete.map((board) => destroyed.get(board)))].join(" or ");
    const who =
      complete.length === 1
        ? `${first}, the last in-sync replica,`
        : `all replicas that could lead (${complete.join(", ")})`;
    return [{ ...period, cause: `and then ${who} ${what}` }];
  }
  if (run.isSimulated) return [];
  // The controller of a real bench may have missed the changes of the ISR.
  const away = new Set(trouble.faults.flatMap((fault) => boardsHitBy(fault, run.bench) ?? []));
  const what = listed([...destroyed].map(([board, words]) => `${board} ${words}`));
  if (away.size >= replicas) return [{ ...period, cause: `and then ${what}` }];
  return [{ ...period, doubtful: true, cause: `and then ${what}, but other replicas may have had them` }];
}

/** A replica that was not in sync makes the others truncate what it lacks. */
function uncleanLosses(trouble: Trouble, run: Run): readonly AllowedLoss[] {
  if (!run.settings.topic.uncleanElections) return [];
  const winners = rolesIn(trouble, run).flatMap((states) =>
    states.flatMap(({ leader }, at) => {
      const before = states[at - 1];
      return leader === null || before === undefined || [...before.isr, ...before.elr].includes(leader) ? [] : [leader];
    }),
  );
  if (winners.length === 0 && (run.isSimulated || !hasNewLeader(trouble, run))) return [];
  const who = winners.length === 0 ? "a replica" : listed([...new Set(winners)]);
  const cause = `and then ${who} won an unclean election without having been in sync`;
  return [{ fromUs: oldestDestroyedUs(trouble, run), toUs: trouble.toUs, read: true, cause }];
}

/** The boards that may have lost records, and how. */
function destroyedIn({ faults }: Trouble, { settings }: Run): ReadonlyMap<string, string> {
  const words = settings.topic.flushFirst ? diskWords : { ...memoryWords, ...diskWords };
  return new Map(
    faults.flatMap(({ fault, targets }) => {
      const what = words[fault.kind];
      return what === undefined ? [] : targets.map((board) => [board, what] as const);
    }),
  );
}

/** Omits the lost disks of boards that never had a replica, since these explain no loss. */
function withoutOtherDisks(trouble: Trouble, { events }: Run): Trouble {
  const replicas = new Set(events.flatMap((event) => (event.kind === "partition" ? event.replicas : [])));
  const faults = trouble.faults.filter(
    ({ fault, targets }) => !Object.hasOwn(diskWords, fault.kind) || targets.some((board) => replicas.has(board)),
  );
  const [first] = faults;
  return replicas.size === 0 || first === undefined ? trouble : { ...trouble, fromUs: first.fromUs, faults };
}

/** A replica may lack the records from this time on. */
function oldestDestroyedUs(trouble: Trouble, run: Run): number {
  if (trouble.faults.some(({ fault }) => Object.hasOwn(diskWords, fault.kind))) return 0;
  return trouble.fromUs - (destroyedIn(trouble, run).size > 0 ? unflushedUs : lagUsOf(run));
}

/** For each partition, its roles at the start of a period, and their changes during it. */
function rolesIn({ fromUs, toUs }: Period, { events }: Run): readonly (readonly PartitionEvent[])[] {
  const changes = events.filter((event) => event.kind === "partition").filter(({ atUs }) => atUs <= toUs);
  return [...Map.groupBy(changes, ({ partition }) => partition).values()].map((states) =>
    states.filter((_, at) => (states[at + 1]?.atUs ?? toUs) >= fromUs),
  );
}

/** A client may reach the new leader only later, so this looks beyond the period. */
function hasNewLeader({ fromUs }: Period, { events, endUs }: Run): boolean {
  return leadersOf(events, endUs).some((span) => span.epoch > 0 && span.fromUs >= fromUs);
}
