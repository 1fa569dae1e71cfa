/** Converts a concluded run to the parts of a film that are replaced as a whole. */

import type { Json } from "../../../device/json.ts";
import { invariantInWords } from "../../base/failure-explanation-words.ts";
import type { Verdict } from "../../check/check.ts";
import { cutTogether, lineOf, partsOf } from "../../check/explain.ts";
import { showName } from "../../check/history/history.ts";
import type { Operation } from "../../check/history/operations.ts";
import type { BoardSpan, Chronicle } from "../../experiment/analysis/chronicle.ts";
import type { ConcludedRun } from "../../experiment/analysis/conclude.ts";
import { allFaults, livenessMark, type RunFailure } from "../../experiment/analysis/judge.ts";
import { storyOf } from "../../experiment/report/story.ts";
import type { KnownLoss } from "../../experiment/services/findings.ts";
import type { ClientEntries } from "./client-entries.ts";
import type { FilmContradiction, FilmFailure, FilmOutage, FilmSpan, FilmSummary } from "./film.ts";
import { type FilmOperation, keyOf } from "./operation-list.ts";

/** @param isOver Whether the experiment has ended, so that its expectations are decided. */
export function summaryOf(concluded: ConcludedRun, outages: readonly FilmOutage[], isOver: boolean): FilmSummary {
  const { bench, run, chronicle, recoveries, judgement } = concluded;
  const services = concluded.services.map((service) => (run.interrupted ? { ...service, ...service.soFar } : service));
  const losses = services.flatMap((service): readonly KnownLoss[] => service.losses ?? []);
  const unexcusedUs = losses.flatMap(({ isAllowed, knownUs }) => (isAllowed ? [] : knownUs));
  const missed = judgement.expectations.find(({ expects }) => expects === allFaults);
  const isUnknown = isOver && !run.interrupted && judgement.verdict === "unknown";
  const doubt =
    missed ?? judgement.hardwareFailure ?? judgement.expectations.find(({ met }) => isUnknown && met === null);
  return {
    ...(doubt && { undecided: doubt.detail }),
    endUs: run.durationUs,
    boards: bench.boards.map(({ name }) => spansOf(chronicle.lanes.get(name) ?? [], run.durationUs)),
    outages: [...outages, ...pulledCables(chronicle)],
    cables: [],
    roles: services
      .flatMap(({ lanes }) => lanes)
      .flatMap(({ spans }) => spans.map(({ fromUs, toUs, status }) => ({ fromUs, toUs, status }))),
    boardRoles: services.flatMap(({ boardRoles = [] }) => boardRoles),
    sections: Object.fromEntries(services.map(({ name, sections }) => [name, sections])),
    figures: services.flatMap(({ figures = [] }) => figures),
    lost: lostOf(concluded.check, losses),
    ...(unexcusedUs.length > 0 && { unexcusedUs: Math.min(...unexcusedUs) }),
    story: storyOf(concluded),
    recoveries,
    contradiction: contradictionOf(concluded),
    failure: failureOf(judgement.findings, run.durationUs, run.violation?.entries),
    expectations: isOver ? judgement.expectations.map(({ expects, met, detail }) => ({ expects, met, detail })) : [],
  };
}

/** The first failure that is independent of the clients. One without a time was found at the end. */
export function failureOf(
  [finding]: readonly RunFailure[],
  endUs: number,
  entries: readonly number[] = [],
): FilmFailure | null {
  if (finding === undefined) return null;
  const { by, detail, atUs } = finding;
  const text = by.startsWith(livenessMark)
    ? `The bench was healed, but this did not come true in time: “${by.slice(livenessMark.length)}”.`
    : `A check failed: “${invariantInWords(by)}”. ${detail.replace(/\.?$/, ".")}`;
  return { atUs: atUs ?? endUs, text, entries };
}

/** Converts operations. Open ones have the outcome `open`. */
export function filmOperations(
  operations: readonly Operation[],
  entries: ClientEntries | null,
): readonly FilmOperation[] {
  const shown = cutTogether(operations);
  return operations.map((operation, at) => {
    const { process, op, key, value = null, result = null, invokedAtUs, completedAtUs, outcome, board } = operation;
    const parts = partsOf(shown[at] ?? operation);
    const client = clientOf(process);
    return {
      client,
      op,
      key: showName(key),
      value,
      result: isSmall(result) ? result : null,
      text: lineOf(parts),
      question: parts.question,
      valueText: parts.valueText,
      resultText: parts.resultText,
      fromUs: invokedAtUs,
      toUs: completedAtUs,
      outcome: completedAtUs === null ? "open" : outcomes[outcome],
      board,
      entry: completedAtUs === null ? null : (entries?.find(client, invokedAtUs, completedAtUs) ?? null),
    };
  });
}

const resultLengthMax = 32;

/** Each append returns the whole text so far, and each poll its records. */
function isSmall(result: Json): boolean {
  return typeof result === "string" ? result.length <= resultLengthMax : typeof result !== "object";
}

/** After an unknown outcome, a client continues under another name, such as `c1.2`. */
function clientOf(process: string): string {
  return process.split(".", 1)[0] ?? process;
}

function lostOf(check: Verdict, losses: readonly KnownLoss[]) {
  if (check.checks.some(({ name }) => name === "linearizable")) return undefined;
  const lost = losses.flatMap(({ answers, knownUs }) =>
    answers.map(({ process, invokedAtUs, completedAtUs }) => {
      return [keyOf(clientOf(process), invokedAtUs, completedAtUs), Math.max(completedAtUs ?? 0, knownUs)] as const;
    }),
  );
  return Object.fromEntries(lost);
}

const outcomes = { ok: "ok", fail: "failed", info: "unknown" } as const;

function spansOf(lane: readonly BoardSpan[], endUs: number): readonly FilmSpan[] {
  return lane.map(({ fromUs, toUs, state, term, isCutOff }) => {
    return { fromUs, toUs: toUs === endUs ? null : toUs, state, term, isCutOff };
  });
}

/** The cables that a person pulled unprompted. No action records these cuts. */
function pulledCables({ faults, endUs }: Chronicle): readonly FilmOutage[] {
  const pulls = faults.filter(({ fault }) => fault.kind === "hand");
  return pulls.flatMap(({ targets, fromUs, toUs }) =>
    targets.map((name): FilmOutage => {
      return { kind: "cable", name, fromUs, toUs: toUs === endUs ? null : toUs, loses: "both", leaseEndsUs: null };
    }),
  );
}

function contradictionOf({ check, contradiction }: ConcludedRun): FilmContradiction | null {
  if (check.verdict !== "invalid") return null;
  const { atUs, operations } = contradiction ?? { atUs: 0, operations: check.operations };
  const text = `${operations.length} operations that no order explains.`;
  return { atUs, reason: check.reason, operations: filmOperations(operations, null), text };
}
