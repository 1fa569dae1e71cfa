/** Runs a user's state machine on simulated boards, and compares its copies after each command and query. */

import { messageOf } from "../../device/errors.ts";
import { parseJson } from "../../device/json.ts";
import { isEqual } from "../../device/machine/json-equal.ts";
import type { ApplyContext, Machine } from "../../device/machine/machine.ts";

/** Your replicated state machine. Commands, queries, answers and snapshots are JSON values. */
export type StateMachine<Command, Query, Answer, Snapshot, QueryAnswer = Answer> = {
  /** Executes a command. The answer and the new state may depend only on the state and the arguments. */
  apply(command: Command, context: ApplyContext): Answer;
  /** Answers from the current state, without changing it. */
  query(query: Query): QueryAnswer;
  /** Returns the whole state, as a value that later commands do not change. */
  snapshot(): Snapshot;
  /** Replaces the whole state by that of a snapshot. The machine may have been used before. */
  restore(snapshot: Snapshot): void;
};

type AnyMachine = StateMachine<unknown, unknown, unknown, unknown>;
/** One instance of the machine, with its encoded snapshot after its latest step. */
type Copy = { readonly machine: AnyMachine; state: string };
/** A call of `apply` or `query`. */
type Step = { readonly name: string; readonly run: (machine: AnyMachine) => unknown };
/** The encoded answer of a step, and the snapshot after it. */
type Result = { readonly answer: string; readonly state: string };

const causes = {
  nondeterministic:
    "Two machines differ after the same commands. Look for a clock, a random number or a shared variable",
  restored:
    "A restored machine differs from the original. Look for state that snapshot() omits or restore() keeps, such as a cache",
  board:
    "A board's machine differs. Look for state that snapshot() omits or query() changes, a clock or a random number",
  shared: "A snapshot changed while its machine was idle. Machines share a variable, or snapshot() is not repeatable",
  aliased: "An earlier snapshot changed. snapshot() must return a deep copy of the state",
  query: "query() must not change the state, and must give the same answer twice",
};

/** The copies of a user's machine in one world. Boards carry its values as the text of `encode`. */
export class OwnMachine {
  readonly #create: () => AnyMachine;
  readonly #failure: (what: string) => Error;
  /** Two copies that apply each command when the first board does. They are never queried or restored. */
  #originals: readonly [Copy, Copy] | undefined;
  /** Is restored before each query, and so shows a cache that survives `restore`. */
  #queried: Copy | undefined;
  /** The originals' results, by the command's index. All are kept, since a board may replay its log. */
  readonly #expected = new Map<number, Result>();

  constructor(create: () => AnyMachine, failure: (what: string) => Error) {
    this.#create = create;
    this.#failure = failure;
  }

  /** Creates a board's empty machine. It reports the originals' texts, since boards compare even the order of keys. */
  forBoard(): Machine {
    let copy: Copy | undefined;
    let state: string | undefined;
    return {
      name: "own",
      check: () => null,
      snapshot: () => (state === undefined ? [] : [state]),
      restore: (item) => {
        state = String(item);
      },
      apply: (command, context) => {
        const name = `apply(${command}) at entry ${context.index}`;
        const step: Step = { name, run: (machine) => machine.apply(decode(String(command)), { ...context }) };
        const expected = this.#expected.get(context.index) ?? this.#applyFirst(step);
        this.#expected.set(context.index, expected);
        copy ??= this.#newCopy(state);
        this.#compareResults(causes.board, step, expected, this.#run(copy, step));
        state = expected.state;
        return { ok: true, value: expected.answer };
      },
      query: (query) => {
        const step: Step = { name: `query(${query})`, run: (machine) => machine.query(decode(String(query))) };
        copy ??= this.#newCopy(state);
        const expected = { state: copy.state, answer: this.#run(copy, step).answer };
        this.#compare(causes.query, `snapshot after ${step.name}`, expected.state, copy.state);
        this.#queried = this.#restored((this.#queried ?? this.#newCopy()).machine, copy.state, "restore()");
        const restored = [this.#newCopy(copy.state), this.#queried].map((each) => this.#run(each, step));
        this.#compareResults(causes.query, step, expected, this.#run(copy, step));
        for (const each of restored) this.#compareResults(causes.restored, step, expected, each);
        return { ok: true, value: expected.answer };
      },
    };
  }

  #applyFirst(step: Step): Result {
    this.#originals ??= [this.#newCopy(), this.#newCopy()];
    const [first, second] = this.#originals;
    const before = first.state;
    const copy = this.#newCopy(before);
    const expected = this.#run(first, step);
    // Between the originals, so that the tick of a clock is not blamed on the snapshot.
    const restored = this.#run(copy, { ...step, name: `${step.name} on a restored machine` });
    this.#compareResults(causes.nondeterministic, step, expected, this.#run(second, step));
    this.#compareResults(causes.restored, step, expected, restored);
    const reused = this.#restored(copy.machine, before, "restore() on a used machine");
    this.#compareResults(causes.restored, step, expected, this.#run(reused, step));
    return expected;
  }

  #newCopy(from?: string): Copy {
    return this.#restored(this.#guard("Creating the machine", this.#create), from, "restore()");
  }

  #restored(machine: AnyMachine, from: string | undefined, name: string): Copy {
    if (from !== undefined) this.#guard(name, () => machine.restore(decode(from)));
    const { state } = this.#snapshot(machine);
    this.#compare(causes.restored, `snapshot after ${name}`, from ?? state, state);
    return { machine, state };
  }

  #run(copy: Copy, { name, run }: Step): Result {
    const before = this.#snapshot(copy.machine);
    this.#compare(causes.shared, `snapshot before ${name}`, copy.state, before.state);
    const answer = this.#guard(name, () => encode(run(copy.machine)));
    copy.state = this.#snapshot(copy.machine).state;
    this.#compare(causes.aliased, `snapshot from before ${name}`, before.state, encode(before.value));
    return { answer, state: copy.state };
  }

  #snapshot(machine: AnyMachine): { readonly value: unknown; readonly state: string } {
    return this.#guard("snapshot()", () => {
      const value = machine.snapshot();
      return { value, state: encode(value) };
    });
  }

  #compareResults(cause: string, { name }: Step, expected: Result, actual: Result): void {
    this.#compare(cause, `answer to ${name}`, expected.answer, actual.answer);
    this.#compare(cause, `snapshot after ${name}`, expected.state, actual.state);
  }

  #compare(cause: string, what: string, expected: string, actual: string): void {
    if (expected === actual || isEqual(parseJson(expected), parseJson(actual))) return;
    throw this.#failure(`${cause}.\nThe ${what}\n  was first ${expected}\n  and then  ${actual}`);
  }

  #guard<Value>(what: string, run: () => Value): Value {
    try {
      return run();
    } catch (cause) {
      throw Object.assign(this.#failure(`${what} failed: ${messageOf(cause)}`), { cause });
    }
  }
}

/** Encodes a JSON value or `undefined`. @throws TypeError for what JSON would silently change, such as a `Map`. */
export function encode(value: unknown): string {
  function check(this: Record<string, unknown>, key: string): unknown {
    const part = this[key];
    const kind =
      typeof part === "object" && part !== null
        ? (Object.getPrototypeOf(part)?.constructor.name ?? "Object")
        : typeof part;
    const isAbsent = part === null || (part === undefined && !Array.isArray(this));
    if (isAbsent || Number.isFinite(part) || ["Object", "Array", "string", "boolean"].includes(kind)) return part;
    const where = key === "" ? "" : ` in "${key}"`;
    throw new TypeError(
      `${kind === "number" ? part : kind}${where} is not JSON. Use plain objects, arrays, strings and finite numbers.`,
    );
  }
  return JSON.stringify(value, check) ?? "undefined";
}

/** A new copy of the value that `encode` was given. */
export function decode<Value>(text: string): Value {
  const value = text === "undefined" ? undefined : JSON.parse(text);
  return value;
}
