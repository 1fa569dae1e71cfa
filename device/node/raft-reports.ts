/** The reports that a learner's Raft sends to `bench`, so that its invariants can be checked and its state drawn. */

import { isCount, isList, isObject } from "../json.ts";
import { stringifyExact } from "./exact-json.ts";
import type { Body, Message } from "./message.ts";

/** A report. Indexes begin at 1. */
export type RaftReport =
  | { readonly type: "raft_role"; readonly role: RaftRole; readonly term: number }
  | { readonly type: "raft_vote"; readonly term: number; readonly for: string }
  /** Everything from the index `from` on is now `entries`. A `raft_snapshot` is read as such a report, with `snapshot`. */
  | {
      readonly type: "raft_log";
      readonly from: number;
      readonly entries: readonly ReportedEntry[];
      readonly snapshot?: SnapshotEnd;
    }
  | { readonly type: "raft_commit"; readonly index: number }
  /** Adrift's service on top of a Raft of MIT's course has received an entry from it. */
  | { readonly type: "raft_apply"; readonly index: number; readonly command: ReportedEntry["command"] }
  /**
   * That service starts with, takes or installs the state after this entry. With `guesses` at its start, the reports of votes,
   * logs, commits and candidates come from fields that were found by their names, and must decide nothing.
   */
  | {
      readonly type: "raft_service";
      readonly step: (typeof serviceSteps)[number];
      readonly index: number;
      readonly guesses?: boolean;
    };

/** The last entry that a snapshot covers. */
export type SnapshotEnd = { readonly index: number; readonly term: number };

/** An entry with its JSON, and with the log before it. */
type Link = { readonly entry: ReportedEntry; readonly text: string; readonly previous: Link | undefined };

/** A node's role. */
export type RaftRole = (typeof roles)[number];

/** An entry of a log. `command` is a client's request, or `null` for an entry of the node's own. */
export type ReportedEntry = {
  readonly term: number;
  readonly command: { readonly src?: string; readonly body: Body } | null;
};

/** A report that cannot be read. The message has the report, and what it must look like. */
export class MalformedReport extends Error {
  override readonly name = "MalformedReport";
}

const roles = ["follower", "candidate", "leader"] as const;
const serviceSteps = ["start", "snapshot", "install"] as const;
const shownLengthMax = 300;
const examples: Readonly<Record<string, string>> = {
  raft_role: '{"type":"raft_role","role":"follower","term":3}',
  raft_vote: '{"type":"raft_vote","term":3,"for":"n1"}',
  raft_log: '{"type":"raft_log","from":7,"entries":[{"term":3,"command":{"src":"c1","body":{…}}}]}',
  raft_commit: '{"type":"raft_commit","index":8}',
  raft_snapshot: '{"type":"raft_snapshot","index":40,"term":3,"entries":[]}',
};

/** The index up to which a report declares the log committed; 0 if it does not. */
export function committedBy(report: RaftReport): number {
  if (report.type === "raft_log") return report.snapshot?.index ?? 0;
  return report.type === "raft_commit" ? report.index : 0;
}

/** Whether a message is meant as a report. A misspelled type counts, so that it gets an error. */
export function isReport({ dest, body: { type } }: Message): boolean {
  return dest === "bench" && typeof type === "string" && /^raft/i.test(type);
}

/** Reads the reports of all nodes of one run. */
export class ReportReader {
  readonly #ids: readonly string[];
  /** The entries that each node has reported since its start. No item before its first `raft_log`. */
  readonly #logs = new Map<string, Link[]>();
  /** The entries of all nodes, by index and term. They survive restarts. */
  readonly #links = new Map<string, Link>();
  /** Whether a real entry has had the index 1. Until then, logs may begin with a dummy that is not reported. */
  #isFirstIndexUsed = false;

  constructor(ids: readonly string[]) {
    this.#ids = ids;
  }

  /** A node starts, and will report its whole log again. */
  restart(node: string): void {
    this.#logs.delete(node);
  }

  /**
   * Returns the report, with a `raft_log` reduced to what has changed, or `null` if it has no content.
   *
   * @throws {MalformedReport}
   */
  read(node: string, body: Body): RaftReport | null {
    // Nodes report "no vote" after a restart.
    if (body.type === "raft_vote" && (body["for"] === null || body["for"] === "")) return null;
    const problem = problemOf(body, this.#ids);
    if (problem !== null) {
      const text = stringifyExact(body);
      const shown = text.length <= shownLengthMax ? text : `${text.slice(0, shownLengthMax - 1)}…`;
      const example = Object.hasOwn(examples, body.type ?? "") ? ` Example: ${examples[body.type ?? ""]}` : "";
      throw new MalformedReport(`${node} sent bench the report ${shown}, but ${problem}.${example}`);
    }
    if (body.type === "raft_snapshot")
      return this.#expand(node, { index: body["index"], term: body["term"] }, body["entries"] ?? []);
    // A node's own field of this name is ignored, like any other extra field.
    const { snapshot: _, ...fields } = body;
    const report = fields as RaftReport;
    return report.type === "raft_log" ? this.#changeOf(node, report) : report;
  }

  /** Replaces a snapshot by the entries that it covers, so that all checks and pictures have whole logs. */
  #expand(node: string, snapshot: SnapshotEnd, rest: readonly ReportedEntry[]): RaftReport | null {
    const { index, term } = snapshot;
    const report = { type: "raft_log", from: index + 1, entries: rest } as const;
    if (index === 0 || (index === 1 && term === 0)) return this.#changeOf(node, report);
    const covered: ReportedEntry[] = [];
    let link = this.#links.get(`${index} ${term}`);
    // The checker explains an unknown entry.
    if (link === undefined) return { ...report, entries: [], snapshot };
    const log = this.#logs.get(node) ?? [];
    for (; link !== undefined && link.entry.term !== log[index - covered.length - 1]?.entry.term; link = link.previous)
      covered.push(link.entry);
    const whole = { ...report, from: report.from - covered.length, entries: [...covered.reverse(), ...rest], snapshot };
    return this.#changeOf(node, whole) ?? { ...report, from: report.from + rest.length, entries: [], snapshot };
  }

  #changeOf(node: string, report: Extract<RaftReport, { type: "raft_log" }>): RaftReport | null {
    const isFirst = !this.#logs.has(node);
    const log = this.#logs.get(node) ?? [];
    this.#logs.set(node, log);
    // Go prints an empty list as `null`.
    const given = (report.entries ?? []).slice(report.from === 0 ? 1 : 0);
    const hasHiddenDummy = report.from === 2 && log.length === 0 && !this.#isFirstIndexUsed;
    const entries = hasHiddenDummy ? [{ term: 0, command: null }, ...given] : given;
    const from = hasHiddenDummy ? 1 : Math.max(1, report.from);
    if (from === 1 && (entries[0]?.term ?? 0) > 0) this.#isFirstIndexUsed = true;
    const plain = entries.map(({ term, command }) => ({ term, command: term === 0 ? null : (command ?? null) }));
    // The checker explains a gap.
    if (from > log.length + 1) return { ...report, from, entries: plain };
    let same = 0;
    while (same < plain.length && JSON.stringify(plain[same]) === log[from - 1 + same]?.text) same += 1;
    if (same === plain.length && log.length === from - 1 + same && !isFirst) return null;
    log.length = from - 1 + same;
    for (const entry of plain.slice(same)) {
      const link = { entry, text: JSON.stringify(entry), previous: log.at(-1) };
      log.push(link);
      this.#links.set(`${log.length} ${entry.term}`, link);
    }
    return { ...report, from: from + same, entries: plain.slice(same) };
  }
}

function problemOf(body: Body, ids: readonly string[]): string | null {
  const number = (field: string) => (isCount(body[field]) ? null : `"${field}" must be a whole number, 0 or more`);
  switch (body.type) {
    case "raft_role":
      return roles.includes(body["role"]) ? number("term") : '"role" must be "follower", "candidate" or "leader"';
    case "raft_vote":
      return ids.includes(body["for"]) ? number("term") : `"for" must be one of the nodes ${ids.join(", ")}`;
    case "raft_log":
      return number("from") ?? entriesProblem(body["entries"], body["from"]);
    case "raft_commit":
      return number("index");
    case "raft_snapshot":
      return number("index") ?? number("term") ?? entriesProblem(body["entries"], body["index"] + 1);
    case "raft_apply":
      return number("index") ?? entriesProblem([{ term: 1, command: body["command"] }], 1);
    case "raft_service":
      return serviceSteps.includes(body["step"]) ? number("index") : `"step" must be one of ${serviceSteps.join(", ")}`;
    default:
      return `its "type" must be one of ${Object.keys(examples).join(", ")}`;
  }
}

function entriesProblem(entries: unknown, from: number): string | null {
  if (entries === null) return null;
  if (!isList(entries)) return '"entries" must be a list';
  for (const [place, entry] of entries.entries()) {
    const index = from + place;
    if (index === 0 && isObject(entry) && Number(entry["term"]) > 0) {
      return "the first entry of a log has the index 1. If your indexes begin at 0, add 1 in each report";
    }
    if (index === 0) continue;
    if (!isObject(entry) || !isCount(entry["term"])) return `entry ${index} must have a "term", a whole number`;
    const { term, command = null } = entry;
    if (term > 0 && command !== null && !(isObject(command) && isObject(command["body"]))) {
      return `the "command" of entry ${index} must be {"src":…,"body":…} of a client's request, or null`;
    }
  }
  return null;
}
