/** The globals and methods that a learner's code finds. They must be the same in a browser as in the terminal's realm. */

import * as nodeInterface from "../../../device/node/index.ts";

/** These only convert data, and never call the code later. */
export const webTools = { TextEncoder, TextDecoder, URL, URLSearchParams, atob, btoa };

/** The code gets these as they are, so that it can extend them. The checks use them too. */
export function freezeSharedClasses(): void {
  for (const shared of Object.values({ ...nodeInterface, ...webTools }))
    Object.freeze(Object.freeze(Object(shared)).prototype);
}

/** A property of a global or of its prototype. Example of a `path`: `Array.prototype.at`. */
export type Member = { readonly path: string; readonly owner: object; readonly name: string; readonly value: unknown };

/** The properties of these globals, and of their prototypes. Calls no getter. */
export function membersOf(global: object, names: readonly string[]): readonly Member[] {
  const ownOf = (path: string, owner: object): readonly Member[] =>
    Object.entries(Object.getOwnPropertyDescriptors(owner)).map(([name, { value, get }]) => {
      return { path: `${path}.${name}`, owner, name, value: get === undefined ? value : "getter" };
    });
  return names.flatMap((name) => {
    const value = name === "globalThis" ? {} : Object(Reflect.get(global, name));
    return [...ownOf(name, value), ...ownOf(`${name}.prototype`, Object(value.prototype))];
  });
}

/** The names of a realm's globals, and the paths of their members. */
export type BuiltIns = { readonly globals: readonly string[]; readonly members: readonly string[] };

/** Lists what the global object of a realm has. */
export function builtInsOf(global: object): BuiltIns {
  const globals = Object.getOwnPropertyNames(global);
  return { globals, members: membersOf(global, globals).map(({ path }) => path) };
}
