"use strict";
/** Adapts Node's modules only when they are loaded. Loading all of them would slow down every start, and some print warnings. */

const { getBuiltinModule } = process;
const { moduleLoadList } = /** @type {NodeJS.Process & { moduleLoadList: string[] }} */ (process);

const prefix = "NativeModule ";

/** @type {((id: string) => void)[]} */
const listeners = [];

/** @type {(id: string, adapt: () => void) => void} Calls it at once if the module is loaded, and otherwise before the program gets it. */
function whenLoaded(id, adapt) {
  if (moduleLoadList.includes(prefix + id)) adapt();
  else listen((loaded) => loaded === id && adapt());
}

/** @type {(adapt: (id: string, exports: object) => void) => void} The same for each public module. */
function forEachModule(adapt) {
  /** @param {string} id */
  const listener = (id) => {
    const exports = getBuiltinModule(`node:${id}`);
    if (exports !== undefined) adapt(id, exports);
  };
  const loaded = moduleLoadList.filter(isPublic);
  listen(listener);
  for (const line of loaded) listener(line.slice(prefix.length));
}

/** @param {(id: string) => void} listener */
function listen(listener) {
  if (listeners.push(listener) === 1) watchList();
}

/**
 * Node appends each module to this list as soon as it has run, whether `import`, `require` or `getBuiltinModule` has asked for it. A new
 * element passes the list's prototype. Module hooks would miss the last way, and slow down the loading of every file.
 */
function watchList() {
  const prototype = new Proxy(/** @type {string[]} */ ([]), {
    set(target, key, value, list) {
      const isSet = Reflect.set(target, key, value, list);
      if (isPublic(String(value))) for (const listener of listeners) listener(value.slice(prefix.length));
      return isSet;
    },
  });
  Object.setPrototypeOf(moduleLoadList, prototype);
}

/** @param {string} line */
function isPublic(line) {
  return line.startsWith(prefix) && !line.startsWith("internal/", prefix.length) && line[prefix.length] !== "_";
}

module.exports = { forEachModule, whenLoaded };
