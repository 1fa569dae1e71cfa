/**
 * Labs 19 and 23: finds a change of a node's state that its program has not reported.
 *
 * The bench knows only the reports, so its account of such a run is false. This repeats the run with probes, and follows the
 * variables that have the names of the starting file. It explains a failure, and never causes one.
 */

import type { Program } from "../../../../device/node/index.ts";
import type { BegunTurn } from "../../../../sim/nodes/node-host.ts";
import type { NodeWorld, ReportEvent, Witness } from "../../../../sim/nodes/nodes.ts";
import { count, seconds } from "../../../base/words.ts";
import type { StageCase } from "../../../tester/plan/stage-schedule.ts";
import { runInProcess, stageSettings } from "../../../tester/stages/in-process.ts";
import { type Failure, plainStory } from "../../check.ts";
import { withoutAdvice } from "../../diagnosis/diagnose.ts";
import { receivingText } from "../../diagnosis/message-text.ts";
import { logMismatch } from "../../diagnosis/saved-mismatch.ts";
import type { Learner } from "../../script/learner.ts";
import type { Watcher } from "../../variables/watcher.ts";
import { type Reported, unreported, withReport } from "./reported-state.ts";

/** A variable of the starting file. */
type Variable = {
  readonly name: string;
  /** The function of the starting file that changes and reports it. */
  readonly setter: string;
  readonly report: string;
  /** What its node does not report, and has reported instead. `null` if the two agree, or the value has another meaning. */
  differenceOf(value: unknown, reported: Reported, turn: Turn): Difference | null;
};

type Difference = { readonly deed: string; readonly reported: string };

/** A turn that has ended, with the values of the variables by name. The log is given as its terms. */
type Turn = BegunTurn & {
  readonly atUs: number;
  readonly values: ReadonlyMap<string, unknown>;
  /** By variable that the turn has changed: the line that wrote it last, if that is known. */
  readonly changes: ReadonlyMap<string, string | null>;
};

type Change = { readonly variable: Variable; readonly turn: Turn } & Difference;

/** Of several changes in one turn, the first one here is named. */
const variables: readonly Variable[] = [
  {
    name: "role",
    setter: "become",
    report: "raft_role",
    differenceOf(role, reported, { changes }) {
      // A pre-vote leaves the term alone, and is not reported.
      const needsReport =
        role === "leader" || role === "follower" || (role === "candidate" && changes.has("currentTerm"));
      const reportedRole = reported.role ?? "follower";
      if (!needsReport || role === reportedRole) return null;
      return { deed: `sets \`role\` to "${role}"`, reported: `it is a ${reportedRole}` };
    },
  },
  {
    name: "currentTerm",
    setter: "become",
    report: "raft_role",
    differenceOf(term, reported) {
      if (typeof term !== "number" || term === reported.term) return null;
      return { deed: `sets \`currentTerm\` to ${term}`, reported: `it is in term ${reported.term}` };
    },
  },
  {
    name: "votedFor",
    setter: "voteFor",
    report: "raft_vote",
    differenceOf(candidate, { vote, term }) {
      const reportedFor = vote?.term === term ? vote.for : null;
      if (typeof candidate !== "string" || !/^n\d+$/.test(candidate) || candidate === reportedFor) return null;
      const reported = `it has ${reportedFor === null ? "not voted" : `voted for ${reportedFor}`} in term ${term}`;
      return { deed: `sets \`votedFor\` to "${candidate}"`, reported };
    },
  },
  {
    name: "log",
    setter: "writeLog",
    report: "raft_log, or raft_snapshot for a snapshot,",
    differenceOf(terms, { log, snapshotIndex }) {
      const reported = { terms: log.map(({ term }) => term), hasSnapshot: snapshotIndex > 0 };
      if (!Array.isArray(terms) || logMismatch(terms, reported) === undefined) return null;
      return {
        deed: "changes `log`",
        reported: `it has another log, with ${count(log.length, "entry", "entries")}`,
      };
    },
  },
  {
    name: "commitIndex",
    setter: "commit",
    report: "raft_commit",
    differenceOf(index, { commitIndex }, { isFirst }) {
      // A node that starts with a commit index need not report it.
      if (isFirst || typeof index !== "number" || index <= commitIndex) return null;
      return { deed: `sets \`commitIndex\` to ${index}`, reported: `its commit index is ${commitIndex}` };
    },
  },
];

/** A missing report shows early, and probes are slow. */
const turnsMax = 2_000;
const names = variables.map(({ name }) => name);

/** A failure that leads with the first unreported change of its run. Without one, it stays as it is. */
export function withUnreportedChange(
  failure: Failure,
  probed: Learner,
  programOf: (learner: Learner) => Program,
): Failure {
  const { watcher } = probed;
  if (watcher === undefined) return failure;
  const witness = new ChangeWitness(watcher, failure.endMs);
  const settings = { ...stageSettings(failure.again as StageCase, false), witness };
  try {
    runInProcess(settings, programOf(probed));
  } catch (error) {
    if (!(error instanceof SeenEnough)) throw error;
  }
  const [change] = witness.changes;
  if (change === undefined) return failure;

  const { variable, turn, deed, reported } = change;
  const { node, atUs, message } = turn;
  const input = turn.isFirst ? "starts" : message === null ? "runs a timer" : receivingText(message);
  const place = turn.changes.get(variable.name) ?? null;
  const problem = `${node} ${deed}, but does not report that. For the bench, ${reported}.`;
  const remedy = turn.isFirst
    ? "Load the saved state before the reports at the start, and report all of it."
    : `Send ${variable.report} in the same step, as \`${variable.setter}\` in the starting file does.`;
  return {
    ...withoutAdvice(failure),
    problem,
    place,
    promise: "each change of a node's state is reported",
    rule: `Reports: the bench knows a node only from its reports. ${remedy}`,
    facts: { unreported: variable.name, violation: { problem, atUs, evidence: [{ node, atUs }] } },
    picture: [],
    figures: [],
    story: [{ text: `${seconds(atUs)}: ${node} ${input}, and ${deed}.`, place, isCause: true }],
    causes: { title: "With this report missing, the stage fails as follows", steps: plainStory([failure.problem]) },
  };
}

/** Ends a run at its failure, or after `turnsMax` turns. */
class SeenEnough extends Error {}

/** Compares variables and reports after each turn of a run. */
class ChangeWitness implements Witness {
  /** Those that no report has followed so far, the earliest first. */
  changes: readonly Change[] = [];
  readonly #watcher: Watcher;
  readonly #endUs: number;
  /** By node, since its last start. */
  readonly #reported = new Map<string, Reported>();
  readonly #values = new Map<string, Turn["values"]>();
  /** By node: its turns whose reports have not arrived, the oldest first. `null` is one that ran no code. Emptied when it starts. */
  readonly #unsaved = new Map<string, (Turn | null)[]>();
  /** The nodes that have reported a change of the log in their oldest unsaved turn. */
  readonly #logReporters = new Set<string>();
  #turns = 0;
  #running: Omit<Turn, "values" | "changes"> | null = null;

  constructor(watcher: Watcher, endMs = Number.POSITIVE_INFINITY) {
    this.#watcher = watcher;
    this.#endUs = Math.round(endMs * 1_000);
  }

  onArrival(): void {}

  onTurn({ nowUs }: NodeWorld, turn: BegunTurn): void {
    this.#turns += 1;
    if (nowUs > this.#endUs || this.#turns > turnsMax) throw new SeenEnough();
    const { node, isFirst } = turn;
    if (isFirst) for (const byNode of [this.#reported, this.#values, this.#unsaved]) byNode.delete(node);
    this.#running = { ...turn, atUs: nowUs };
    this.#watcher.beginTurn();
  }

  onTurnEnd(): void {
    if (this.#running === null) return;
    const { node } = this.#running;
    this.#unsaved.set(node, [...(this.#unsaved.get(node) ?? []), this.#ended(this.#running)]);
  }

  onReport({ node, report }: ReportEvent): void {
    if (report.type === "raft_log") this.#logReporters.add(node);
    this.#reported.set(node, withReport(this.#reported.get(node) ?? unreported, report));
  }

  onSaved(_world: NodeWorld, node: string): void {
    const turn = this.#unsaved.get(node)?.shift();
    const hasReportedLog = this.#logReporters.delete(node);
    if (turn == null) return;
    const reported = this.#reported.get(node) ?? unreported;
    for (const variable of variables) {
      const isOpen = (change: Change) => change.turn.node === node && change.variable === variable;
      const [isChanged, open] = [turn.changes.has(variable.name), this.changes.find(isOpen)];
      if (open === undefined) {
        // A log that differs from its fresh report has another bug, such as a wrong index.
        const isExcused = variable.name === "log" && hasReportedLog && !turn.isFirst;
        const difference =
          isChanged && !isExcused ? variable.differenceOf(turn.values.get(variable.name), reported, turn) : null;
        if (difference !== null) this.changes = [...this.changes, { variable, turn, ...difference }];
      } else if (
        !isChanged &&
        variable.differenceOf(open.turn.values.get(variable.name), reported, open.turn) === null
      ) {
        // The report was only late.
        this.changes = this.changes.filter((change) => change !== open);
      }
    }
  }

  #ended(begun: Omit<Turn, "values" | "changes">): Turn | null {
    const found = this.#watcher.valuesOf(names);
    if (found === null) return null;
    const values = new Map(found).set("log", this.#termsOf(found.get("log")));
    const before = this.#values.get(begun.node);
    this.#values.set(begun.node, values);
    const changed = names.filter((name) => !isSame(values.get(name), before?.get(name)));
    const changes = new Map(changed.map((name) => [name, this.#lineThatWrote(name)]));
    return { ...begun, values, changes };
  }

  /** `undefined` unless this is a list of entries. */
  #termsOf(log: unknown): readonly number[] | undefined {
    const { reader } = this.#watcher;
    const terms = reader.itemsOf(log)?.map((entry) => reader.fieldOf(entry, "term"));
    return terms?.every((term) => typeof term === "number") ? terms : undefined;
  }

  #lineThatWrote(name: string): string | null {
    const target = String.raw`\b${name}(?:\[.*\]|\.length)?`;
    const mutation = String.raw`\b${name}\.(?:push|pop|shift|unshift|splice)\(`;
    return this.#watcher.lastLineThatMatches(
      new RegExp(String.raw`${target}\s*(?:[-+?|]*=(?![=>])|\+\+|--)|\+\+[\w.#]*\b${name}\b|${mutation}`),
    );
  }
}

function isSame(one: unknown, other: unknown): boolean {
  if (!Array.isArray(one) || !Array.isArray(other)) return Object.is(one, other);
  return one.length === other.length && one.every((term, at) => term === other[at]);
}
