/** `adrift run --dry-run`: prints what each fault of an experiment would do to a bench, without doing it. */

import type { Bench, Board } from "../../../hardware/bench.ts";
import type { BenchKind } from "../../base/bench.ts";
import { painter } from "../../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { capitalized, listed, seconds } from "../../base/words.ts";
import { limitations, problems } from "../../experiment/feasibility/problems.ts";
import { type RehearsedCase, type RehearsedFault, rehearse } from "../../experiment/feasibility/rehearse.ts";
import { formatTarget } from "../../experiment/file/target.ts";
import type { Fault } from "../../experiment/model.ts";
import { wrapped } from "../../experiment/report/text.ts";
import { faultTargets, isRoleName } from "../../experiment/services/services.ts";
import type { Prepared } from "../../runs/prepare.ts";
import { impossibleLines, stepLines, type TextOptions } from "./plan-text.ts";

/** Prints what each fault would cut. Fails if a fault is impossible for any board that its target may select. */
export function dryRun(shell: Shell, { experiment, bench }: Prepared, kind: BenchKind, json: boolean): ExitStatus {
  const found = problems(experiment, bench, kind);
  const faults = rehearse(experiment, bench, kind).map((each) => ({
    ...each,
    complaints: found.filter(({ fault }) => fault === each.fault).map(({ message }) => message),
  }));
  const limits = limitations(experiment, kind);
  if (json) {
    const document = {
      experiment: experiment.name,
      bench: bench.name,
      kind,
      faults,
      limitations: limits,
    };
    shell.out.write(`${JSON.stringify(document, null, 2)}\n`);
  } else {
    const rack = kind === "rack" ? bench : null;
    const options = { columns: shell.out.columns, paint: painter(shell.out.isColoured), rack };
    const title = `${experiment.name} on ${bench.name} (${kind}): dry run, nothing is cut.`;
    const lines = [options.paint("bold", title), ...faults.flatMap((fault) => faultLines(fault, options))];
    for (const limit of limits) lines.push("", ...wrapped(limit, options.columns));
    shell.out.write(`${lines.join("\n")}\n`);
  }
  return found.length === 0 && faults.every(isPossible) ? exitStatus.done : exitStatus.failed;
}

/** `complaints`: the reasons for which a run on this bench would be rejected. */
type ShownFault = RehearsedFault & { readonly complaints: readonly string[] };

/** `rack` is `null` if the bench is not a rack. */
type FaultOptions = TextOptions & { readonly rack: Bench | null };

function faultLines(shown: ShownFault, options: FaultOptions): readonly string[] {
  const { fault, spans, cases, line, complaints } = shown;
  const { columns, paint, rack } = options;
  const indented = (text: string, painted = (part: string) => part) =>
    wrapped(text, columns - 2).map((part) => `  ${painted(part)}`);
  const title = `${fault.kind} ${hit(fault)}`.trim();
  const lines = ["", `${paint("bold", title)}  ${paint("dim", `line ${line}`)}`, ...indented(spansText(spans))];
  if (cases.length === 0) lines.push(...indented(`cuts no cable${rack === null ? "" : machineMeans(fault, rack)}`));
  for (const each of cases) lines.push(...caseLines(fault, each, options));
  // The reasons for an impossible case are printed with it.
  if (isPossible(shown)) lines.push(...complaints.flatMap((each) => indented(each, (part) => paint("red", part))));
  return lines;
}

/** How a rack carries out a fault that cuts no cable, for all boards that may be affected. */
function machineMeans(fault: Fault, { boards }: Bench): string {
  const each = (what: string, meansOf: (board: Board) => string | null) =>
    `; ${what} ${boards.map((board) => `${board.name} (${meansOf(board) ?? "not possible"})`).join(", ")}`;
  switch (fault.kind) {
    case "power-cut":
      return each("switches off the power of", ({ power }) => power && `${power.name}:${power.channel}`);
    case "crash":
      return each("kills the board's process by SSH:", ({ address }) => address);
    case "pause":
      return each("stops the board's process by SSH:", ({ address }) => address);
    case "transfer-leadership":
    case "add-member":
    case "remove-member":
    case "demote-member":
      return "; sends a request to the leader";
    default:
      return "";
  }
}

function isPossible({ cases }: RehearsedFault): boolean {
  return cases.every(({ outcome }) => outcome.kind === "possible");
}

function caseLines(fault: Fault, { boards, outcome }: RehearsedCase, options: TextOptions): readonly string[] {
  const lines = boards === null ? [] : [`  ${conditionOf(fault, boards)}:`];
  const indent = boards === null ? "  " : "    ";
  if (outcome.kind === "impossible") return [...lines, ...impossibleLines(outcome, indent, options)];
  if (outcome.steps.length === 0) return [...lines, `${indent}nothing has to be cut`];
  lines.push(...stepLines(outcome.steps, indent, options));
  if (!outcome.separatesBoards) lines.push(`${indent}${options.paint("yellow", noEffect)}`);
  return lines;
}

/** The condition under which the fault hits these boards. */
function conditionOf(fault: Fault, boards: readonly string[]): string {
  const names = listed(boards);
  if (!("target" in fault)) return names;
  if (fault.target.kind === "leader") return `if ${names} leads`;
  if (fault.target.kind === "follower") return `if ${names} is the selected follower`;
  if (isRoleName(fault.target.kind)) return faultTargets[fault.target.kind].condition(names);
  if (fault.target.kind === "next") return `when it is the turn of ${names}`;
  return fault.target.kind === "all"
    ? capitalized(names)
    : `if ${names} ${boards.length === 1 ? "is" : "are"} selected`;
}

/** The target as written in the experiment's file. */
function hit(fault: Fault): string {
  if (fault.kind === "split") return fault.groups.map((group) => group.join(", ")).join(" | ");
  if (!("target" in fault)) return "";
  return fault.kind === "one-way"
    ? `${formatTarget(fault.target)}, losing what is ${fault.loses}`
    : formatTarget(fault.target);
}

const noEffect = "Separates no boards: another path remains.";

const spansShown = 4;

/** `5.00 s to 10.00 s, 14.00 s to 19.00 s, and 3 times more`. */
function spansText(spans: RehearsedFault["spans"]): string {
  const shown = spans.slice(0, spansShown).map(({ beginUs, endUs }) => {
    return endUs === null ? `at ${seconds(beginUs)}` : `${seconds(beginUs)} to ${seconds(endUs)}`;
  });
  const more = spans.length - shown.length;
  if (more === 0) return shown.join(", ");
  return `${shown.join(", ")}, and ${more} ${more === 1 ? "time" : "times"} more`;
}
