/** The border between checks and a learner's code. Data crosses it as a copy, so neither side can change the other's objects. */

import { isRefusal } from "../../../device/node/index.ts";
import { grouped } from "../../base/words.ts";
import { LearnerMistake } from "../diagnosis/mistakes.ts";

/** Runs a script in the global scope of a realm, and returns its value. Each realm has its own `Object`, `JSON` and so on. */
export type Evaluate = typeof eval;

type Fields = Record<PropertyKey, unknown>;
type Realm = Pick<typeof globalThis, "Object" | "Array" | "Map" | "Set" | "Error">;
/** The copies of one crossing, by their originals, which may contain each other. */
type Copies = Map<object, unknown>;

/** Follows the calls of the learner's functions. */
type CallWatcher = { enter(called: CallableFunction): void; leave(): void };

/** Follows the objects that the learner's code is given, and its readings of fields that they lack. */
type FieldWatcher = { onGiven(object: object): void; onMissed(object: object, field: string): void };

const instancePrototype = {};

/** One assignment to a far index creates a longer list, whose copy would fill the heap. */
const itemsMax = 5_000_000;

const functionText = Object.freeze(() => "[function]");

const rereads = new WeakMap<object, () => Iterable<never>>();

/** A list that the learner's function has returned, with the changes that the code has made to it since. */
export function reread<Item>(list: Iterable<Item>): Iterable<Item> {
  return rereads.get(list)?.() ?? list;
}

/** The key of a learner's method in the function that carries its calls. Each run creates many, so a `WeakMap` is too slow. */
const method = Symbol("method");

/** The source text of an export or a method of the learner; `null` for any other value. */
export function sourceOf(carried: unknown): string | null {
  const original = Object(carried)[method];
  return original === undefined ? null : Function.prototype.toString.call(original);
}

const sealed = new WeakSet<object>();

/** Marks an object that the code may only hand back. It sees an empty one. */
export function seal<Value extends object>(value: Value): Value {
  sealed.add(value);
  return value;
}

/** Whether `seal` has marked a value, which the code cannot forge. */
export function isSealed(value: object): boolean {
  return sealed.has(value);
}

/** Carries values from one realm to another. */
export class Crossing {
  readonly back: Crossing;
  /** If set, it is called for each object that is copied field by field. */
  onCopy: ((copy: object, original: object) => void) | undefined;
  readonly #from: Realm;
  readonly #to: Realm;
  readonly #isToLearner: boolean;
  /** `null` if the carried functions are the checks'. */
  readonly #calls: CallWatcher | null;
  /** The checks' errors and sealed objects, by their copies. They come back as themselves. */
  readonly #originals = new WeakMap<object, object>();
  /** Set only during `watchFields`. The prototype sees each reading that its object cannot answer. */
  #fields: { readonly watcher: FieldWatcher; readonly prototype: object } | null = null;

  private constructor(from: Realm, to: Realm, back: Crossing | null, calls: CallWatcher) {
    this.#calls = back === null ? null : calls;
    this.#from = from;
    this.#to = to;
    this.#isToLearner = back === null;
    this.back = back ?? new Crossing(to, from, this, calls);
  }

  /** Call this before the learner's code runs, which may replace its globals. */
  static toLearner(evaluate: Evaluate, calls: CallWatcher): Crossing {
    return new Crossing(globalThis, evaluate("({ Object, Array, Map, Set, Error })"), null, calls);
  }

  /** Calls `run` with a watcher. The objects themselves are no proxies, since `structuredClone` would refuse those. */
  watchFields(watcher: FieldWatcher, run: () => void): void {
    const prototype = new Proxy(this.#to.Object(), {
      get(target, field, object) {
        if (typeof field === "string" && !(field in target)) watcher.onMissed(object, field);
        return Reflect.get(target, field, object);
      },
    });
    this.#fields = { watcher, prototype };
    try {
      run();
    } finally {
      this.#fields = null;
    }
  }

  /** Copies data. A function becomes one that carries its arguments, its result and its error. */
  carry<Value>(value: Value, owner?: object, copies?: Copies): Value;
  carry(value: unknown, owner?: object, copies?: Copies): unknown {
    if (typeof value === "function") return this.#wrap(value, owner);
    if (typeof value !== "object" || value === null) return value;
    return copies?.get(value) ?? this.back.#originals.get(value) ?? this.#copy(value, copies ?? new Map());
  }

  #wrap(original: CallableFunction, owner: object | undefined) {
    const crossing = this;
    const wrapped = function (this: unknown, ...given: unknown[]) {
      for (let at = 0; at < given.length; at += 1) given[at] = crossing.back.carry(given[at]);
      crossing.#calls?.enter(original);
      try {
        const result = Reflect.apply(original, this === undefined ? undefined : owner, given);
        const copy = crossing.carry(result);
        const isList = Array.isArray(copy) || copy instanceof Map || copy instanceof Set;
        if (isList) rereads.set(copy, () => crossing.carry(result));
        return copy;
      } catch (error) {
        throw crossing.#calls !== null && error instanceof LearnerMistake ? error : crossing.carry(error);
      } finally {
        crossing.#calls?.leave();
      }
    };
    wrapped[method] = owner === undefined || this.#isToLearner ? undefined : original;
    // In a message, the function would otherwise appear as the source above.
    wrapped.toString = functionText;
    return wrapped;
  }

  #copy(value: object, copies: Copies): unknown {
    if (Array.isArray(value)) {
      if (value.length > itemsMax)
        throw new LearnerMistake(`A list has ${grouped(value.length)} items, which is too many to copy.`);
      const list = new this.#to.Array<unknown>();
      copies.set(value, list);
      for (let at = 0; at < value.length; at += 1) list[at] = this.carry(value[at], value, copies);
      return list;
    }
    const prototype = Object.getPrototypeOf(value);
    const isPlain =
      (prototype === this.#from.Object.prototype || prototype === this.back.#fields?.prototype) &&
      !(Symbol.iterator in value);
    if (!isPlain) {
      if (value instanceof this.#from.Error || value instanceof Error) return this.#copyError(value);
      if (value instanceof this.#from.Map) return new this.#to.Map(this.carry([...value], value, copies));
      if (value instanceof this.#from.Set) return new this.#to.Set(this.carry([...value], value, copies));
      if (Reflect.get(value, Symbol.toStringTag) === "Promise") return Promise.resolve();
    }
    // Checks recognise an instance of a class by its prototype: its fields need not be handlers.
    const copy: Fields = isPlain || this.#isToLearner ? this.#to.Object() : Object.create(instancePrototype);
    if (this.#isToLearner && isSealed(value)) {
      this.#originals.set(copy, value);
      return copy;
    }
    copies.set(value, copy);
    this.onCopy?.(copy, value);
    for (const key of Object.keys(value)) {
      const isLive = Object.getOwnPropertyDescriptor(value, key)?.get !== undefined;
      if (isLive || key === "__proto__") this.#forward(value, copy, key, true);
      else copy[key] = this.carry((value as Fields)[key], value, copies);
    }
    if (!isPlain)
      for (const key of keysOf(value)) if (!Object.hasOwn(copy, key)) this.#forward(value, copy, key, false);
    if (this.#fields !== null) this.#fields.watcher.onGiven(Object.setPrototypeOf(copy, this.#fields.prototype));
    return copy;
  }

  /** Carries a getter or a method when it is read. While `node.saved` stays the same, so does its copy. */
  #forward(value: object, copy: Fields, key: PropertyKey, enumerable: boolean): void {
    let [original, carried]: unknown[] = [];
    const get = () => {
      const now = Reflect.get(value, key);
      if (now !== original) [original, carried] = [now, this.carry(now, value)];
      return carried;
    };
    Object.defineProperty(copy, key, { get, enumerable });
  }

  #copyError(error: Error): Error {
    const copy = new this.#to.Error(String(error.message));
    if (this.#isToLearner) this.#originals.set(copy, error);
    const refusal = isRefusal(error) && { code: this.carry(error.code), body: this.carry({ ...error.body }) };
    return Object.assign(copy, { name: String(error.name), stack: String(error.stack) }, refusal);
  }
}

/** The keys of an object and its prototypes, without those that all objects have. */
function keysOf(value: object): readonly PropertyKey[] {
  const prototype = Object.getPrototypeOf(value);
  return prototype === null
    ? []
    : [...Reflect.ownKeys(value).filter((key) => key !== "constructor"), ...keysOf(prototype)];
}
