/**
 * Takes a learner's value apart without running any of the learner's code. Fields are read through their descriptors, which calls
 * no getter. Maps and Sets are read with the built-in methods, which ignore a subclass. A proxy cannot be recognised from outside,
 * so the script gets a `Proxy` that notes each target, and the target is read instead.
 */

import { shortened } from "../../base/words.ts";
import { lineField } from "../diagnosis/message-text.ts";
import type { Context } from "./scope.ts";
import { type Composite, opaque } from "./value.ts";

/** A variable, field or item, with the learner's own value. */
export type Part = { readonly key: string; readonly value: unknown };

/** One level of an object. `parts` has only the first and the last ones of a large object. */
export type Shape = Pick<Composite, "kind" | "name" | "size"> & { readonly parts: readonly Part[] };

/** Stands for a field that has a getter. */
export class Accessor {
  readonly #getter: unknown;

  constructor(getter: unknown) {
    this.#getter = getter;
  }

  /** Unlike `instanceof`, this runs no trap of a proxy. */
  static is(value: unknown): value is Accessor {
    return isObject(value) && #getter in value;
  }

  get getter(): unknown {
    return this.#getter;
  }
}

/** Logs and queues change at their end, so more is kept there. */
const kept = { first: 20, last: 180 };
const lengthMax = { string: 2_000, key: 60 };
/** These hide their contents, so empty braces would mislead. */
const closedClasses = new Set(["WeakMap", "WeakSet", "WeakRef", "RegExp", "ArrayBuffer", "DataView", "Promise", "URL"]);
const typedArrayLength = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(Uint8Array.prototype), "length")?.get;

/** Reads the values of one script. */
export class Reader {
  /** By timer of a node: a function that returns its text. */
  readonly timers = new WeakMap<object, () => string>();
  /** By timer or other tool that Adrift has given to the script: a function that returns its text. */
  readonly #tools = new WeakMap<object, () => string>();
  /** By proxy: its target. */
  readonly #targets = new WeakMap<object, object>();
  readonly #privateFields: Context["privateFields"];
  /** By instance of a class: whether it is a Map, a Set or a Date. Finding that out throws, which is slow. */
  readonly #brands = new WeakMap<object, Brand>();

  constructor(privateFields: Context["privateFields"]) {
    this.#privateFields = privateFields;
  }

  /** A `Proxy` for the script. It works like `real`. */
  watchedProxy(real: ProxyConstructor): ProxyConstructor {
    const revocable: ProxyConstructor["revocable"] = (target, handler) => {
      const created = real.revocable(target, handler);
      this.#targets.set(created.proxy, target);
      return created;
    };
    return new Proxy(real, {
      get: (_real, key) => (key === "revocable" ? revocable : Reflect.get(real, key)),
      construct: (_real, [target, handler]) => {
        const proxy = new real(target, handler);
        this.#targets.set(proxy, target);
        return proxy;
      },
    });
  }

  /** Call this for each object that the script is given. Those with methods, such as `node`, are no part of its state. */
  noteGiven(copy: object, original: object): void {
    if (hasBehaviour(original)) this.#tools.set(copy, this.timers.get(original) ?? (() => opaque.library));
  }

  /** The object behind any number of proxies. Call this before any other method. */
  unwrapped(object: object): object {
    const target = this.#targets.get(object);
    return target === undefined ? object : this.unwrapped(target);
  }

  /** The parts of an object, or its text if it has none to show. */
  shapeOf(object: object): Shape | string {
    const describeTool = this.#tools.get(object);
    if (describeTool !== undefined) return describeTool();
    if (typeof object === "function") return this.#record(object, "");
    const name = this.#classOf(object);
    if (Array.isArray(object)) return listOf(object, object.length, name === "Array" ? "" : name);
    if (name === "Object") return this.#record(object, "");
    if (ArrayBuffer.isView(object) && name !== "DataView")
      return listOf(object, typedArrayLength?.call(object) ?? 0, name);
    const brand = this.#brands.get(object) ?? brandOf(object);
    this.#brands.set(object, brand);
    if (brand === "date") return dateText(object);
    if (brand === null) return closedClasses.has(name) ? name : this.#record(object, name);
    // A subclass may have fields of its own.
    const fields = this.#record(object, name);
    const { size, parts } = brand === "map" ? entriesOf(object) : membersOf(object);
    const own = fields.parts.map(({ key, value }) => ({ key: `.${key}`, value }));
    return { kind: brand, name, size: size + fields.size, parts: [...own, ...parts] };
  }

  /** One field of a value, which may be private. `undefined` if there is none, or only a getter. */
  fieldOf(value: unknown, name: string): unknown {
    if (!isObject(value)) return undefined;
    const object = this.unwrapped(value);
    const field = fieldOf(object, name) ?? attempt(() => this.#privateFields.get(object)?.[`#${name}`]?.());
    return Accessor.is(field) ? undefined : field;
  }

  /** All items of a value; `undefined` if it is no array. */
  itemsOf(value: unknown): readonly unknown[] | undefined {
    const list = isObject(value) ? this.unwrapped(value) : null;
    return Array.isArray(list) ? Array.from({ length: list.length }, (_, at) => fieldOf(list, at)) : undefined;
  }

  #record(object: object, name: string): Shape {
    const keys = Object.keys(object).filter((key) => key !== lineField);
    // The message of an error is not enumerable.
    if (name.endsWith("Error") && Object.hasOwn(object, "message") && !keys.includes("message"))
      keys.unshift("message");
    const parts = ends(keys).map((key) => ({ key: shortened(key, lengthMax.key), value: fieldOf(object, key) }));
    const readers = this.#privateFields.get(object);
    const hidden = Object.entries(readers ?? {}).flatMap(
      ([key, read]) => attempt(() => [{ key, value: read() }]) ?? [],
    );
    return { kind: "object", name, size: keys.length + hidden.length, parts: [...parts, ...hidden] };
  }

  #classOf(object: object): string {
    const prototype: object | null = Object.getPrototypeOf(object);
    if (prototype === null || prototype === Object.prototype) return "Object";
    const creator = fieldOf(this.unwrapped(prototype), "constructor");
    const name = typeof creator === "function" ? fieldOf(this.unwrapped(creator), "name") : undefined;
    return typeof name === "string" ? shortened(name, lengthMax.key) : "";
  }
}

/** Whether a value can have parts. */
export function isObject(value: unknown): value is object {
  return typeof value === "function" || (typeof value === "object" && value !== null);
}

/** A value that is no object, as it is written in code. */
export function primitiveText(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(shortened(value, lengthMax.string));
  if (typeof value === "bigint") return shortened(`${value}n`, lengthMax.string);
  return Object.is(value, -0) ? "-0" : String(value);
}

/** The result of `read`, or `undefined` if it throws, as it does for a field that is not initialised yet. */
export function attempt<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

type Brand = "map" | "set" | "date" | null;

/** Unlike `instanceof`, this follows no prototype, and works for another realm. */
function brandOf(object: object): Brand {
  if (attempt(() => Map.prototype.has.call(object, 0)) !== undefined) return "map";
  if (attempt(() => Set.prototype.has.call(object, 0)) !== undefined) return "set";
  return attempt(() => Date.prototype.getTime.call(object)) === undefined ? null : "date";
}

function dateText(date: object): string {
  return `Date ${attempt(() => Date.prototype.toISOString.call(date)) ?? "(invalid)"}`;
}

function fieldOf(object: object, key: string | number): unknown {
  const field = Object.getOwnPropertyDescriptor(object, key);
  return field === undefined || "value" in field ? field?.value : new Accessor(field.get);
}

function hasBehaviour(object: object): boolean {
  return Object.getOwnPropertyNames(object).some((key) => {
    const field = Object.getOwnPropertyDescriptor(object, key);
    return field?.get !== undefined || typeof field?.value === "function";
  });
}

function listOf(list: object, size: number, name: string): Shape {
  const parts: Part[] = [];
  for (let at = 0; at < size; at += 1) {
    if (at === kept.first) at = Math.max(at, size - kept.last);
    parts.push({ key: String(at), value: fieldOf(list, at) });
  }
  return { kind: "list", name, size, parts };
}

/** A key that is an object gets a part of its own, before that of its value. */
function entriesOf(map: object): Pick<Shape, "size" | "parts"> {
  const entries: readonly (readonly [unknown, unknown])[] = [...Map.prototype.entries.call(map)];
  const shown = ends(entries);
  const parts = shown.flatMap(([key, value], at) => {
    if (!isObject(key)) return { key: keyText(key), value };
    return [
      { key: `key ${at}`, value: key },
      { key: `value ${at}`, value },
    ];
  });
  return { size: entries.length + parts.length - shown.length, parts };
}

function membersOf(set: object): Pick<Shape, "size" | "parts"> {
  const members = Array.from(Set.prototype.values.call(set), (value, at) => ({ key: String(at), value }));
  return { size: members.length, parts: ends(members) };
}

/** A string keeps its quotes if it could be mistaken for another type, such as `"1"`. */
function keyText(key: unknown): string {
  const isWord = typeof key === "string" && /^(?!(?:null|undefined|true|false|NaN)$)[a-z_][\w-]*$/i.test(key);
  return shortened(isWord ? key : primitiveText(key), lengthMax.key);
}

function ends<Item>(items: readonly Item[]): readonly Item[] {
  return items.length <= kept.first + kept.last ? items : [...items.slice(0, kept.first), ...items.slice(-kept.last)];
}
