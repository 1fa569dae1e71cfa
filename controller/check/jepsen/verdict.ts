/** Checks the operations of a Jepsen history against a model, key by key. */

import type { Json } from "../../../device/json.ts";
import { isEqual } from "../../../device/machine/json-equal.ts";
import { capitalized, grouped } from "../../base/words.ts";
import { barsOf, countOf } from "../explain.ts";
import { show, showName } from "../history/history.ts";
import { checkInRounds, undecidedText } from "../linearizability/keys.ts";
import type { Undecided } from "../linearizability/linearize.ts";
import type { JepsenOperation } from "./event.ts";
import type { CountedFinding, Finding, Model, ModelOptions } from "./model.ts";

/** The finding on a history, with the model's figures. */
export function checkKeys(operations: readonly JepsenOperation[], model: Model, options: ModelOptions): CountedFinding {
  const keys = Map.groupBy(operations, ({ key }) => key);
  const finding = decide(keys, model, options);
  const figures = model.figuresOf?.([...keys.values()]);
  if (figures === undefined) return finding;
  const counts = Object.entries(figures.counts).map(([kind, number]) => `${grouped(number)} ${kind}`);
  const latencies = Object.entries(figures.latenciesMs ?? {}).map(([kind, ms]) =>
    ms === null ? "" : ` ${capitalized(kind)} latency: median ${grouped(ms.median)} ms, maximum ${grouped(ms.max)} ms.`,
  );
  const text = `Elements${keys.size > 1 ? " of all keys" : ""}: ${counts.join(", ")}.${latencies.join("")}`;
  return { ...finding, reason: `${finding.reason} ${text}`, figures };
}

/** The finding of the first invalid key; otherwise one for the undecided keys; otherwise one for all keys. */
function decide(keys: ReadonlyMap<string | null, JepsenOperation[]>, model: Model, options: ModelOptions): Finding {
  let decisive: Finding | null = null;
  const undecided: [string | null, Undecided][] = [];
  const unread: Finding[] = [];
  for (const [key, { undecided: limit, isUnread, ...finding }] of checkInRounds(keys, options.budget, (ofKey) =>
    model.check(ofKey, options),
  )) {
    if (isUnread) {
      unread.push(finding);
      continue;
    }
    if (limit !== undefined) undecided.push([key === null ? null : show(key), limit]);
    const named = key === null ? finding : { ...finding, reason: `Key ${show(key)}: ${finding.reason}` };
    if (named.verdict === "invalid") return named;
    if (decisive === null || (decisive.verdict === "valid" && named.verdict === "unknown")) decisive = named;
  }
  if (decisive === null) return unread[0] ?? model.check([], options);
  if (undecided.length > 0) return { ...decisive, reason: undecidedText(undecided, keys.size, options.budget) };
  if (decisive.verdict !== "valid" || keys.size === 1) return decisive;
  const others = unread.length === 0 ? "" : `, but ${unread.length} had no successful read`;
  return { ...decisive, reason: `Each of ${keys.size} keys is valid by itself${others}. ${decisive.reason}` };
}

/**
 * The model's own diagram, and one line for each operation of the finding, with a bar as in `diagramOf`.
 *
 * ```
 * line 1  process 0  ├──┤           write 1
 * line 3  process 1        ├──┤     read → 2
 * ```
 */
export function diagramOfFinding({ operations, diagram = "" }: Finding): string {
  const drawn = operations.toSorted((a, b) => a.invokePosition - b.invokePosition).slice(-drawnMax);
  const bars = barsOf(
    drawn.map(({ invokePosition, completePosition, outcome }) => ({
      invokeLine: invokePosition,
      completeLine: completePosition,
      outcome,
    })),
  );
  const lines = padded(drawn.map(({ invokeLine }) => `line ${invokeLine}`));
  const processes = padded(drawn.map(({ process }) => `process ${showName(process)}`));
  const rows = drawn.map((operation, at) => `${lines[at]}  ${processes[at]}  ${bars[at]}${describe(operation)}`);
  if (operations.length > drawnMax) rows.unshift(`… ${countOf(operations.length - drawnMax, "operation")} before`);
  return [diagram, rows.join("\n")].filter((part) => part !== "").join("\n\n");
}

const drawnMax = 12;
const valueLengthMax = 120;
const textLengthMax = 48;

/** `write 1`, `read → 1`, `cas [1,2] → ?`. A transaction's result repeats its steps, so only that is shown. */
function describe({ f, value, result, outcome }: JepsenOperation): string {
  const name = showName(f ?? "txn");
  const given = value === null ? name : `${name} ${showValue(value)}`;
  if (outcome !== "ok") return `${given} → ${outcome === "info" ? "?" : "failed"}`;
  if (name === "read" || name === "get") return `${name} → ${showValue(result)}`;
  if (result === null || isEqual(value, result)) return given;
  return name === "txn" ? `${name} ${showValue(result)}` : `${given} → ${showValue(result)}`;
}

/** Texts that grow by appends differ at their ends. */
function showValue(value: Json): string {
  const isLongText = typeof value === "string" && value.length > textLengthMax;
  return show(isLongText ? `…${value.slice(-textLengthMax)}` : value, valueLengthMax);
}

function padded(texts: readonly string[]): readonly string[] {
  const width = Math.max(...texts.map(({ length }) => length));
  return texts.map((text) => text.padEnd(width));
}
