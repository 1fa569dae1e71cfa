/** Calls a user's model, and turns each breach of its contract into a `ModelError` instead of a wrong verdict. */

import { messageOf } from "../../../device/errors.ts";
import { listed } from "../../base/words.ts";
import { excerpt } from "../history/history.ts";
import { isHttpRequest } from "../workloads/http-calls.ts";
import type { TimedCall } from "./calls.ts";
import { exactText, type Held, hasFields, isPlain, NotData, outputText } from "./data.ts";
import { requestHeaderTexts, withOtherHeaders } from "./http-headers.ts";
import { type Growth, growths, type Model, ModelError, type Transition } from "./model.ts";

/** A state. Those with the same key count as one. */
export type KeyedState<State> = Held<State> & { readonly key: string };

const functionNames = ["step", "partition", "stateKey", "describe"];

/** All fields that a model may have. */
export const modelFields: readonly string[] = ["initial", ...functionNames, "grows"];

/**
 * A misspelt `partition` would change the verdict.
 *
 * @param suggest Returns advice for an unknown field, after a space.
 * @throws ModelError unless the value has the fields of a model
 */
export function requireModel(
  model: unknown,
  suggest = (_field: string) => "",
): asserts model is Model<unknown, unknown> {
  const shape = "A model is an object with initial and step, and optionally partition, stateKey, describe and grows.";
  if (!isPlain(model)) throw new ModelError(shape);
  const unknown = Object.keys(model).find((name) => !modelFields.includes(name) && model[name] !== undefined);
  if (unknown !== undefined)
    throw new ModelError(`The model has the field "${excerpt(unknown)}".${suggest(unknown)} ${shape}`);
  if (!("initial" in model) || model["step"] === undefined) throw new ModelError(shape);
  for (const [name, field] of Object.entries(model)) {
    if (name === "initial" || name === "grows" || field === undefined) continue;
    if (typeof field !== "function") throw new ModelError(`The model's ${name} must be a function.`);
  }
  if (model["grows"] !== undefined && !isGrowthDeclaration(model["grows"])) {
    throw new ModelError(
      `The model's grows must have a function isRead, and as where one of "${growths.join('", "')}".`,
    );
  }
  if (typeof model["initial"] === "function") throw new ModelError("The model's initial is a state, not a function.");
}

function isGrowthDeclaration(value: unknown): boolean {
  return isPlain(value) && growths.some((growth) => growth === value["where"]) && typeof value["isRead"] === "function";
}

/** The functions of a model. Each throws `ModelError`. */
export class GuardedModel<State, Input, Output> {
  readonly initial: KeyedState<State>;
  readonly grows: Growth | undefined;
  readonly #model: Model<State, Input, Output>;
  /** Whether all states so far were data. */
  #seesStates = true;

  constructor(model: Model<State, Input, Output>) {
    this.#model = model;
    this.grows = model.grows?.where;
    this.initial = this.#keyed(model.initial);
  }

  /** The same model with states compared by content; `null` if they are already, or cannot be. */
  withoutStateKey(): GuardedModel<State, Input, Output> | null {
    const { stateKey, ...rest } = this.#model;
    return stateKey !== undefined && this.#seesStates ? new GuardedModel(rest) : null;
  }

  /** The states to which a call can lead with its recorded answer. */
  statesAfter(state: KeyedState<State>, call: TimedCall<Input, Output>): readonly KeyedState<State>[] {
    return this.#step(state, call)
      .filter(({ output }) => isAnswerOf(call, withOtherHeaders(output, call)))
      .map((next) => (Object.is(next.state, state.value) ? state : this.#keyed(next.state)));
  }

  /** The texts of all right answers to a call. */
  answersTo(state: KeyedState<State>, call: TimedCall<Input, Output>): readonly string[] {
    return this.outputsOf(state, call).map(answerOf);
  }

  /** All right outputs of a call, as they are compared. */
  outputsOf(state: KeyedState<State>, call: TimedCall<Input, Output>): readonly unknown[] {
    return this.#step(state, call).map(({ output }) => withOtherHeaders(output, call));
  }

  /** Whether the model's `grows` names the call as a read. */
  isRead({ input, name }: TimedCall<Input, Output>): boolean {
    const { grows } = this.#model;
    const where = (): string => `for ${name}, ${excerpt(input.text ?? "", 100)}`;
    return grows !== undefined && Boolean(run("isRead", where, { input }, () => grows.isRead(input.value)));
  }

  /** `null` without a partition. */
  partOf({ input, name }: TimedCall<Input, Output>): string | null {
    const { partition } = this.#model;
    if (partition === undefined) return null;
    const where = (): string => `for ${name}, ${excerpt(input.text ?? "", 100)}`;
    return runForText("partition", where, { input }, () => partition(input.value));
  }

  /** By default the values of the input's fields, as in `put x 1`. */
  describe({ input, name }: TimedCall<Input, Output>): string {
    const { describe = wordsOf } = this.#model;
    const where = (): string => `for ${name}`;
    return runForText("describe", where, { input }, () => describe(input.value));
  }

  #step(state: KeyedState<State>, call: TimedCall<Input, Output>): readonly Transition<State, Output>[] {
    const { input, output } = call;
    const where = (): string =>
      `for ${call.name}, ${excerpt(input.text ?? "", 100)}${call.answer === null ? " with an unknown outcome" : ""}, ` +
      `in the state ${excerpt(state.text ?? state.key, 100)}`;
    const result = run("step", where, { state, input, output }, () =>
      this.#model.step(state.value, input.value, output.value, call.answer === null),
    );
    if (state.text === null && this.#keyed(state.value).key !== state.key) throw changeOf("step", "state", where());
    const transitions = Array.isArray(result) ? result : [result];
    if (transitions.every(isTransition)) return transitions;
    throw new ModelError(
      `The model's step returned ${shapeOf(result)} ${where()}. It must return { state, output }, or a list of these.`,
    );
  }

  #keyed(value: State): KeyedState<State> {
    const { stateKey } = this.#model;
    let text: string | null = null;
    try {
      if (this.#seesStates) text = exactText(value);
    } catch (error) {
      if (!(error instanceof NotData)) throw error;
      const problem = `A state of the model contains ${error.message}, so it cannot be compared.`;
      if (stateKey === undefined) throw new ModelError(`${problem} Use plain data, or add a stateKey.`);
      this.#seesStates = false;
    }
    const where = (): string => `for the state ${excerpt(text ?? shapeOf(value), 100)}`;
    const key = stateKey && runForText("stateKey", where, { state: { value, text } }, () => stateKey(value));
    return { value, text, key: key ?? text ?? "" };
  }
}

/** `null` if the model fails. Explanations try calls and states that no order contains, which must not cost the verdict. */
export function unlessModelFails<Result>(work: () => Result): Result | null {
  try {
    return work();
  } catch (error) {
    if (error instanceof ModelError || error instanceof NotData) return null;
    throw error;
  }
}

type Arguments = Readonly<Partial<Record<"state" | "input" | "output", Held<unknown>>>>;

/** Compares the arguments afterwards. Freezing them would not protect a `Map`, and would change the user's objects. */
function run<Result>(name: string, where: () => string, given: Arguments, work: () => Result): Result {
  let result: Result;
  try {
    result = work();
  } catch (cause) {
    throw new ModelError(`The model's ${name} threw an error ${where()}: ${excerpt(messageOf(cause), 300)}`, { cause });
  }
  if (given.state && hasChanged(given.state)) throw changeOf(name, "state", where());
  if (given.input && hasChanged(given.input)) throw changeOf(name, "input", where());
  if (given.output && hasChanged(given.output)) throw changeOf(name, "output", where());
  return result;
}

function runForText(name: string, where: () => string, given: Arguments, work: () => unknown): string {
  const result = run(name, where, given, work);
  if (typeof result === "string" || Number.isFinite(result)) return String(result);
  throw new ModelError(
    `The model's ${name} returned ${shapeOf(result)} ${where()}. It must return a string or a number.`,
  );
}

function hasChanged({ value, text, fields }: Held<unknown>): boolean {
  try {
    if (fields !== undefined && hasFields(value, fields)) return false;
    return text !== null && typeof value === "object" && exactText(value) !== text;
  } catch {
    return true;
  }
}

function changeOf(name: string, role: string, where: string): ModelError {
  return new ModelError(
    `The model's ${name} changed the ${role} that it was given ${where}. The checker needs it again for other orders, ` +
      `so change a copy, such as structuredClone(${role}).`,
  );
}

function isAnswerOf(call: TimedCall<unknown, unknown>, output: unknown): boolean {
  if (call.answer === null) return true;
  return typeof output === "string" ? output === call.output.value : answerOf(output) === call.answer;
}

/** The text by which an output is compared. @throws ModelError */
export function answerOf(output: unknown): string {
  try {
    return outputText(output);
  } catch (error) {
    throw new ModelError(`An output of the model contains ${messageOf(error)}. Use plain data.`);
  }
}

function isTransition(value: unknown): boolean {
  return isPlain(value) && "state" in value && Object.keys(value).length === ("output" in value ? 2 : 1);
}

function shapeOf(value: unknown): string {
  if (Array.isArray(value)) return `a list with ${shapeOf(value.find((each) => !isTransition(each)))}`;
  if (isPlain(value)) return `an object with ${excerpt(listed(Object.keys(value)) || "no fields")}`;
  return typeof value === "object" && value !== null ? `a ${value.constructor.name}` : excerpt(String(value));
}

function wordsOf(input: unknown): string {
  if (isPlain(input) && isHttpRequest(input)) {
    const { method, path, body, headers } = input;
    return [wordsOf({ method, path, body }), ...requestHeaderTexts(headers)].join(" ");
  }
  const parts = isPlain(input) ? Object.values(input).filter((part) => (part ?? null) !== null) : [input];
  return parts.map((part) => (typeof part === "string" && /^\S+$/.test(part) ? part : exactText(part))).join(" ");
}
