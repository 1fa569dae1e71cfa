/** The objects of the language itself, such as `Math` and `Array.prototype`, which all nodes in this process share. */

import { runInNewContext } from "node:vm";

/** The globals that JavaScript has without Node. */
function namesOfLanguage(): readonly string[] {
  return runInNewContext("Object.getOwnPropertyNames(globalThis)");
}

/** Notes their properties. The returned function undoes all changes since, as far as it can, and returns whether there were any. */
export function watchBuiltIns(): () => boolean {
  const globals = namesOfLanguage()
    .filter((name) => name !== "globalThis")
    .map((name) => Reflect.get(globalThis, name));
  const objects: object[] = globals.flatMap((each) => [each, each?.prototype]).filter((each) => Object(each) === each);
  const before = objects.map((object) => [object, propertiesOf(object)] as const);
  return () => before.map(([object, properties]) => restore(object, properties)).includes(true);
}

type Properties = ReadonlyMap<string | symbol, PropertyDescriptor | undefined>;

function propertiesOf(object: object): Properties {
  return new Map(Reflect.ownKeys(object).map((key) => [key, Object.getOwnPropertyDescriptor(object, key)]));
}

/** Returns whether the object had changed. */
function restore(object: object, before: Properties): boolean {
  const now = propertiesOf(object);
  const changed = [...before.keys(), ...now.keys()].filter((key) => !isSame(before.get(key), now.get(key)));
  for (const key of changed) {
    const property = before.get(key);
    if (property === undefined) Reflect.deleteProperty(object, key);
    else Reflect.defineProperty(object, key, property);
  }
  return changed.length > 0;
}

function isSame(one: PropertyDescriptor | undefined, other: PropertyDescriptor | undefined): boolean {
  return one !== undefined && other !== undefined && Object.is(one.value, other.value) && one.get === other.get;
}
