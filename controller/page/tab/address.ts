/**
 * The page's URL encodes the whole view, so that a shared link shows the same thing:
 * `#five-boards/cut-leader?seed=6&do=4.2:cut:pi-3&at=5.25&for=3.2`. Times are in seconds. A stored run that is embedded
 * in the page is named by its folder: `#runs/2026-03-04T05-06-07-cut-leader?at=5.25`. A run to compare with comes last:
 * `&beside=five-boards/cut-leader?seed=7`.
 */

import type { Replication } from "../../../hardware/model.ts";
import { unknownName } from "../../../hardware/suggestion.ts";
import { type Act, actNames } from "../../experiment/acts.ts";
import { type LogFocus, type View, views } from "./ui-state.ts";

/** A run in an address. */
export type RunAddress = {
  /** The folder of a stored run; `null` for others. Its bench, experiment and seed are those of the run. */
  readonly stored: string | null;
  readonly bench: string;
  readonly experiment: string;
  readonly seed: number;
  /** The shortest election timeout, if it is not the bench's own. */
  readonly electionMs: number | null;
  /** `null`: as the experiment or the bench sets it. */
  readonly replication: Replication | null;
  /** `raft=paper`. Left out: as the experiment sets it. */
  readonly paper?: boolean;
  readonly mutant: string | null;
  readonly acts: readonly Act[];
};

/** A parsed address. */
export type Address = RunAddress & {
  readonly atUs: number;
  readonly spanUs: number | null;
  /** The run with which the first one is compared; `null` without one. */
  readonly beside: RunAddress | null;
  /** `show=logs`. Left out: see `viewOf`. */
  readonly view?: View;
  /** `mark=pi-1,4,5`: boards and indexes in the view of logs. */
  readonly logFocus?: LogFocus;
};

/** What the page shows without an address. */
export const usualAddress: Address = {
  beside: null,
  stored: null,
  bench: "five-boards",
  experiment: "free",
  seed: 6,
  mutant: null,
  electionMs: null,
  replication: null,
  acts: [],
  atUs: 3_200_000,
  spanUs: null,
};

const storedRuns = "runs";
const besideMark = "&beside=";
/** The page simulates a run up to the shown moment before it draws anything. */
const secondsMax = 86_400;
const aTime = `a time in seconds from 0 to ${secondsMax}, such as 2.5`;

/** Only the rows show a span of time, and a comparison always has them. */
export function viewOf({ view, spanUs, beside }: Pick<Address, "view" | "spanUs" | "beside">): View {
  return view ?? (spanUs === null && beside === null ? "bench" : "messages");
}

export function formatAddress({ atUs, spanUs, beside, view, logFocus = {}, ...run }: Address): string {
  const isImplied = view === undefined || view === viewOf({ spanUs, beside });
  const marks = [...(logFocus.boards ?? []), ...(logFocus.indexes ?? [])];
  const logs = isImplied ? [] : [`show=${view}`, ...(marks.length === 0 ? [] : [`mark=${marks}`])];
  const span = spanUs === null ? [] : [`for=${seconds(spanUs)}`];
  const other = beside === null ? "" : besideMark + formatRun(beside, []);
  return `#${formatRun(run, [`at=${seconds(atUs)}`, ...span, ...logs])}${other}`;
}

/** @param view Query parameters to append after those of the run. */
function formatRun(run: RunAddress, view: readonly string[]): string {
  const { stored, bench, experiment, seed, electionMs, replication, mutant, acts } = run;
  const isNew = stored === null;
  const words = [
    ...(isNew ? [`seed=${seed}`] : []),
    ...(isNew && electionMs !== null ? [`election=${electionMs}`] : []),
    ...(isNew && replication !== null ? [`replication=${replication}`] : []),
    ...(isNew && run.paper === true ? ["raft=paper"] : []),
    ...(mutant === null ? [] : [`mutant=${mutant}`]),
    ...(acts.length === 0 ? [] : [`do=${acts.map(formatAct).join(",")}`]),
    ...view,
  ];
  const path = (isNew ? [bench, experiment] : [storedRuns, stored]).map(encodeURIComponent).join("/");
  return words.length === 0 ? path : `${path}?${words.join("&")}`;
}

/** Called with a sentence for each mistake in an address. */
export type OnMistake = (text: string) => void;

/** Reads an address. Parts that are missing or invalid get the values of `usual`. */
export function parseAddress(text: string, usual: Address, onMistake: OnMistake = () => undefined): Address {
  const [first = "", beside] = text.replace(/^#/, "").split(besideMark, 2);
  const query = new Query(first, onMistake);
  const run = parseRun(first, query, usual);
  if (run === null) return usual;
  const address = {
    ...run,
    atUs: query.read("at", parseSeconds, aTime) ?? 0,
    spanUs: query.read("for", parseSeconds, aTime),
    ...parseView(query),
  };
  query.end();
  if (beside === undefined) return { ...address, beside: null };
  const besideQuery = new Query(beside, onMistake);
  const other = parseRun(beside, besideQuery, usual);
  besideQuery.end();
  return { ...address, beside: other };
}

/** The options of one run. It reports those that are invalid, or that nothing reads. */
class Query {
  readonly onMistake: OnMistake;
  readonly #words: URLSearchParams;
  readonly #known: string[] = [];

  constructor(run: string, onMistake: OnMistake) {
    this.onMistake = onMistake;
    this.#words = new URLSearchParams(run.split("?", 2)[1]);
  }

  /** @param expected Completes "must be". */
  read<Value>(name: string, parse: (text: string) => Value | null, expected: string): Value | null {
    const text = this.text(name);
    const value = text === null ? null : parse(text);
    if (text !== null && value === null) this.onMistake(`"${name}" must be ${expected}, not "${text}".`);
    return value;
  }

  text(name: string): string | null {
    this.#known.push(name);
    return this.#words.get(name);
  }

  end(): void {
    for (const name of this.#words.keys()) {
      if (!this.#known.includes(name)) this.onMistake(unknownName("option", name, this.#known));
    }
  }
}

function parseView(query: Query): Pick<Address, "view" | "logFocus"> {
  const view = query.read("show", (text) => views.find((each) => each === text) ?? null, `one of ${views.join(", ")}`);
  const marks = query.text("mark")?.match(/[^,]+/g) ?? [];
  const isIndex = (mark: string): boolean => /^\d{1,9}$/.test(mark);
  const logFocus = { boards: marks.filter((mark) => !isIndex(mark)), indexes: marks.filter(isIndex).map(Number) };
  return view === null ? {} : { view, logFocus };
}

function parseRun(text: string, query: Query, usual: RunAddress): RunAddress | null {
  const [path = ""] = text.split("?", 1);
  const [bench = "", experiment = "", ...rest] = path.replaceAll("+", "%2B").split("/").map(decode);
  if (bench === "" || experiment === "" || rest.length > 0) {
    query.onMistake(`"${decode(text)}" names no screen, and no run such as "${usual.bench}/${usual.experiment}".`);
    return null;
  }
  const changes = { mutant: query.text("mutant"), acts: query.text("do") ? parseActs(text, query.onMistake) : [] };
  const unchanged = { bench: usual.bench, experiment: usual.experiment, seed: usual.seed };
  if (bench === storedRuns)
    return { stored: experiment, ...unchanged, electionMs: null, replication: null, ...changes };
  return {
    stored: null,
    bench,
    experiment,
    seed: query.read("seed", wholeNumber(0, Number.MAX_SAFE_INTEGER), "a whole number such as 4") ?? usual.seed,
    electionMs: query.read("election", wholeNumber(1, 60_000), "a whole number of milliseconds, at most 60000"),
    replication: query.read("replication", parseReplication, "push or pull"),
    ...(query.read("raft", (raft) => raft === "paper" || null, "paper") && { paper: true }),
    ...changes,
  };
}

function wholeNumber(min: number, max: number): (text: string) => number | null {
  return (text) => (/^\d+$/.test(text) && min <= Number(text) && Number(text) <= max ? Number(text) : null);
}

/** `null` for any text that names no kind of replication. */
export function parseReplication(text: string | null): Replication | null {
  return text === "push" || text === "pull" ? text : null;
}

function formatAct({ atUs, name, target }: Act): string {
  return `${seconds(atUs)}:${name}:${target.replace(/[^\w.=-]/gu, encodeURIComponent)}`;
}

function parseActs(run: string, onMistake: OnMistake): readonly Act[] {
  const written = /[?&]do=([^&]*)/.exec(run)?.[1] ?? "";
  // A value may contain an encoded comma, so split first, unless another program has encoded the separators too.
  const acts = written.includes(":") ? written.split(",").map(decode) : decode(written).split(",");
  return acts.flatMap((act) => parseAct(act, onMistake)).toSorted((one, other) => one.atUs - other.atUs);
}

/** Unlike `decodeURIComponent`, never throws. */
function decode(text: string): string {
  return new URLSearchParams(`text=${text}`).get("text") ?? "";
}

function parseAct(text: string, onMistake: OnMistake): readonly Act[] {
  const [at = "", written = "", ...rest] = text.split(":");
  const target = rest.join(":");
  const atUs = parseSeconds(at);
  const name = actNames.find((each) => each === written);
  if (atUs !== null && name !== undefined) return [{ atUs, name, target }];
  onMistake(atUs === null ? `The act "${text}" must begin with ${aTime}.` : unknownName("act", written, actNames));
  return [];
}

function seconds(us: number): string {
  return String(us / 1_000_000);
}

function parseSeconds(text: string): number | null {
  const value = Number(text);
  return text !== "" && value >= 0 && value <= secondsMax ? Math.round(value * 1_000_000) : null;
}
