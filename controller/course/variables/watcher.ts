/**
 * Follows a script with probes through the turns of its nodes. It notes the statements and calls of each turn, and copies the
 * node's variables at its end. A node's state is all that can be reached from its function's variables, from its file's, and from
 * what its function has returned.
 */

import type { TracedTurn } from "../trace/trace.ts";
import { isObject, Reader } from "./reader.ts";
import { type Call, type Context, Scope } from "./scope.ts";
import type { FunctionSite, Probes, Span, StatementSite } from "./sites.ts";
import { type Memory, merged, Snapshot, shared, variablesOf } from "./snapshot.ts";
import { type Entry, resultKey, type TracedCall } from "./value.ts";

/** What has run in the turn under way. */
type Activity = {
  readonly statements: Set<StatementSite>;
  /** The latest calls of each function. */
  readonly calls: Map<FunctionSite, Call[]>;
  first: Call | null;
};

/** How many parts are read after a turn. */
const budget = { state: 4_000, call: 200 };
/** A leader of five nodes calls a helper once for each follower. */
const callsMax = { ofFunction: 4, ofTurn: 12 };
/** A function that runs more statements does more than pass its input on. */
const passingStatementsMax = 4;

/** The watcher of one script, whose instances are the nodes of one run. */
export class Watcher {
  readonly reader: Reader;
  readonly #probes: Probes;
  readonly #context: Context;
  readonly #memory: Memory;
  /** By node: the instance that it ran last, and its state then. A crash leaves both. */
  readonly #nodes = new Map<string, { readonly script: Scope; readonly state: readonly Entry[] }>();
  /** `null` between turns. */
  #activity: Activity | null = null;

  /** @param isMuted Whether the code that runs now is no part of the run. */
  constructor(probes: Probes, isMuted: () => boolean) {
    this.#probes = probes;
    this.#context = {
      sites: probes,
      closures: new WeakMap(),
      privateFields: new WeakMap(),
      running: null,
      onCall: (call) => isMuted() || this.#addCall(call),
      onStatement: (site) => isMuted() || this.#activity?.statements.add(site),
    };
    this.reader = new Reader(this.#context.privateFields);
    this.#memory = { reader: this.reader, closures: this.#context.closures, copies: new WeakMap(), ids: 0 };
  }

  /** The outermost scope of a new instance of the script. */
  load(): Scope {
    return new Scope(this.#context);
  }

  /** Forgets the nodes of an earlier run, and returns itself. */
  forNewRun(): Watcher {
    this.#nodes.clear();
    return this;
  }

  beginTurn(): void {
    this.#context.running = null;
    this.#activity = { statements: new Set(), calls: new Map(), first: null };
  }

  /** Returns what has run since `beginTurn`, and what the node holds now. Empty if the node has never run the learner's code. */
  endTurn(node: string): Pick<TracedTurn, "lines" | "ran" | "ranPartly" | "variables"> {
    const activity = this.#activity;
    this.#activity = null;
    const earlier = this.#nodes.get(node);
    const script = activity?.first?.scope.chain.at(-1) ?? earlier?.script;
    if (activity === null || script === undefined) return {};
    const snapshot = new Snapshot(this.#memory);
    const state = shared(stateOf(script, snapshot), earlier?.state);
    this.#nodes.set(node, { script, state });
    const deciding = activity.first && decidingCall(activity.first);
    const calls = shownCalls(activity, deciding).map((call) => this.#traced(call, snapshot));
    const variables = { state, ...(earlier && { before: earlier.state }), calls };
    if (deciding === null) return { variables };
    const spans = [...activity.calls.keys(), ...activity.statements];
    const ran = [...new Set(spans.flatMap((span) => this.#placesOf(span)))];
    const lines = this.#linesOf(deciding);
    return { variables, ran, ranPartly: this.#untakenIn(ran, activity), ...(lines && { lines }) };
  }

  /**
   * In place of `endTurn`, which copies all: the present values of a few variables of the node that has run, or else of such
   * fields of its objects. A name that several objects have is left out. `null` if no code has run since `beginTurn`.
   */
  valuesOf(names: readonly string[]): ReadonlyMap<string, unknown> | null {
    const instance = this.#activity?.first?.scope.instance;
    if (instance?.first == null) return null;
    const variables = instance.first.scope.chain.flatMap(variablesOf).filter(({ isParameter }) => !isParameter);
    const kept = variables.filter(({ isCaptured }) => isCaptured).map(({ value }) => value);
    const owners = [...new Set([...kept, ...instance.made])];
    const values = names.flatMap((name) => {
      const variable = variables.find(({ key }) => key === name);
      if (variable !== undefined) return [[name, variable.value] as const];
      const fields = owners.map((owner) => this.reader.fieldOf(owner, name)).filter((field) => field !== undefined);
      return fields.length === 1 ? [[name, fields[0]] as const] : [];
    });
    return new Map(values);
  }

  /** The line of the last statement with such a text that has run since `beginTurn`. */
  lastLineThatMatches(text: RegExp): string | null {
    const site = [...(this.#activity?.statements ?? [])].findLast((each) => text.test(this.#probes.textOf(each)));
    return site === undefined ? null : this.#probes.placeAt(site.from);
  }

  /** Those of the lines that have branches, of which none has run, as in `if (isNew) save();`. */
  #untakenIn(lines: readonly string[], { statements }: Activity): readonly string[] {
    const branches = this.#probes.statements.filter(({ isBranch }) => isBranch);
    const byLine = Map.groupBy(branches, ({ from }) => this.#probes.placeAt(from));
    return lines.filter((line) => byLine.get(line)?.every((branch) => !statements.has(branch)));
  }

  #addCall(call: Call): void {
    if (this.#activity === null) return;
    this.#activity.first ??= call;
    const calls = this.#activity.calls.get(call.site) ?? [];
    if (calls.push(call) > callsMax.ofFunction) calls.shift();
    this.#activity.calls.set(call.site, calls);
  }

  #traced(call: Call, snapshot: Snapshot): TracedCall {
    const { site, scope, blocks, result } = call;
    const scopes = [scope, ...(blocks?.values() ?? [])];
    const own = scopes.flatMap(variablesOf);
    snapshot.skip(scopes);
    // A callback also works with the variables of the earlier call that has created it.
    const captured = snapshot.take(scope.chain, "captured");
    const declared = own.filter(({ isParameter }) => !isParameter);
    const returned = result === undefined ? [] : [{ key: resultKey, value: result }];
    const given = snapshot.copy(merged([...own.filter(({ isParameter }) => isParameter), ...captured]), budget.call);
    const locals = snapshot.copy(merged([...declared, ...returned]), budget.call);
    return { name: site.name ?? "callback", place: this.#probes.placeAt(site.from), locals, given };
  }

  /** From the head of a function to the last statement that it has run. */
  #linesOf({ site, latest }: Call): TracedTurn["lines"] {
    const [first, ...others] = this.#placesOf({ from: site.from, to: (latest ?? site).to }).map(splitPlace);
    return first && [first.line, (others.at(-1) ?? first).line, first.file];
  }

  #placesOf({ from, to }: Span): readonly string[] {
    const start = this.#probes.placeAt(from);
    if (start === null) return [];
    const first = splitPlace(start);
    const last = splitPlace(this.#probes.placeAt(to - 1) ?? start);
    const length = last.file === first.file ? Math.max(1, last.line - first.line + 1) : 1;
    return Array.from({ length }, (_, at) => `${first.file}:${first.line + at}`);
  }
}

function stateOf(script: Scope, snapshot: Snapshot): readonly Entry[] {
  const { instance } = script;
  const start = instance.first !== null && isNodeFunction(instance.first) ? instance.first : null;
  const own = snapshot.take(start?.scope.chain.slice(0, -1) ?? [], "all");
  const ofFile = snapshot.take([script], "all");
  // A variable that no handler uses only served the start.
  const variables = merged([
    ...own.filter(({ isCaptured }) => isCaptured),
    ...snapshot.capturedBy(start?.result),
    ...own.filter(({ isCaptured }) => !isCaptured),
    ...ofFile,
  ]);
  const entries = snapshot.copy(variables, budget.state);
  // No variable leads to the object of `(node) => new Server(node)`.
  const unnamed = new Map<object, readonly Entry[]>();
  let parts = variables;
  for (const value of [...instance.made, start?.result].filter(isObject)) {
    if (!snapshot.lacks(value)) continue;
    parts = merged([...parts, { key: "this", value }]);
    unnamed.set(value, snapshot.copy(parts.slice(-1), budget.state));
  }
  // An instance that a variable has held once is gone when that variable changes.
  instance.made = instance.made.filter((object) => unnamed.has(object));
  return [...[...unnamed.values()].flat(), ...entries];
}

/** In some labs, Adrift only calls rules, which return a number or a boolean and have no state. */
function isNodeFunction(call: Call): boolean {
  return call === call.scope.instance.first && (call.result === undefined || isObject(call.result));
}

/** Skips the functions that only pass a message on, such as `(body) => server.onVote(body)`. */
function decidingCall(first: Call): Call {
  let deciding = first;
  for (let call = first; call.delegate !== null && call.statements <= passingStatementsMax; call = call.delegate) {
    if (call.isWrapper || call.delegate.statements >= deciding.statements) deciding = call.delegate;
  }
  return deciding;
}

/** Leaves out the node's function, whose variables are the state, and one-liners that are callbacks or only pass a message on. */
function shownCalls({ calls, first }: Activity, deciding: Call | null): readonly Call[] {
  const isTrivial = (call: Call) => call.statements <= 1 && (call.site.name === null || call === first);
  const others = [...calls.values()].flat().filter((call) => call !== deciding && !isTrivial(call));
  const all = deciding === null ? others : [deciding, ...others];
  return all.filter((call) => !isNodeFunction(call)).slice(0, callsMax.ofTurn);
}

function splitPlace(place: string): { readonly file: string; readonly line: number } {
  const colon = place.lastIndexOf(":");
  return { file: place.slice(0, colon), line: Number(place.slice(colon + 1)) };
}
