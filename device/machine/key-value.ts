/**
 * The machine `kv`: a key-value store.
 *
 * `null` means absent: an absent key reads as `null`, `cas` from `null` creates a key, and writing or swapping to
 * `null` removes it. `append` and `add` treat an absent key as `""` and `0`.
 */

import { isText, type Json, objectOr, toAsciiJson } from "../json.ts";
import { CopyOnWriteMap } from "./copy-on-write-map.ts";
import { heapBytesOf } from "./heap-size.ts";
import { isEqual } from "./json-equal.ts";
import {
  checkCommand,
  checkQuery,
  checkValue,
  exactRange,
  isExact,
  type KeyValueCommand,
  type KeyValueLimits,
  type KeyValueQuery,
  keyValueLimits,
} from "./key-value-command.ts";
import type { Machine, MachineResult } from "./machine.ts";

/** Creates an empty key-value machine. `limits` overrides `keyValueLimits` and must be the same on every board. */
export function createKeyValue(limits: Partial<KeyValueLimits> = {}): Machine {
  const bounds = { ...keyValueLimits, ...limits };
  const cells = new CopyOnWriteMap<Cell>();
  let sizeBytes = 0;

  function storedValue(key: string): Json {
    return (cells.get(key) ?? absent).value;
  }

  /** Replaces the cell of a key; a value of `null` removes it. */
  function store(key: string, cell: Cell): void {
    sizeBytes += bytesOf(key, cell.value) - bytesOf(key, storedValue(key));
    if (cell.value === null) cells.delete(key);
    else cells.set(key, cell);
  }

  /** Stores a value and returns `answer`, or refuses without a change. */
  function put(key: string, value: Json, version: number, answer: Json): MachineResult {
    if (value !== null && cells.size >= bounds.keysMax && !cells.has(key)) {
      return refuse(key, `is one too many: ${bounds.keysMax} keys are stored; delete one first`);
    }
    store(key, { value, version });
    return { ok: true, value: answer };
  }

  function execute(command: KeyValueCommand, index: number): MachineResult {
    const { key } = command;
    const present = storedValue(key);
    switch (command.op) {
      case "write":
        return put(key, command.value, index, null);
      case "cas": {
        const [expected, next] = command.value;
        return isEqual(present, expected) ? put(key, next, index, true) : { ok: true, value: false };
      }
      case "append": {
        if (present !== null && typeof present !== "string") return refuse(key, "holds no string to append to");
        const whole = (present ?? "") + command.value;
        const problem = checkValue(whole, bounds);
        return problem === null ? put(key, whole, index, null) : { ok: false, error: problem };
      }
      case "add": {
        if (present !== null && typeof present !== "number") return refuse(key, "holds no number to add to");
        const sum = (present ?? 0) + command.value;
        return isExact(sum) ? put(key, sum, index, sum) : refuse(key, `would leave the numbers up to ${exactRange}`);
      }
      case "delete":
        return put(key, null, index, present !== null);
    }
  }

  return {
    name: "kv",

    apply(command, { index }, isKept) {
      const problem = isKept ? null : checkCommand(command, bounds);
      return problem === null ? execute(command as KeyValueCommand, index) : { ok: false, error: problem };
    },

    keep(command) {
      // A list or an object may take many times its length in the heap, and a simulated client could still change it.
      const fields = objectOr(command);
      return Object.values(fields).every(isText) ? { ...fields } : null;
    },

    query(query) {
      const problem = checkQuery(query, bounds);
      if (problem !== null) return { ok: false, error: problem };
      const { op, key } = query as KeyValueQuery;
      const { value, version } = cells.get(key) ?? absent;
      return { ok: true, value: op === "read" ? value : { value, version } };
    },

    snapshot() {
      return items(cells.view());
    },

    restore(item) {
      const { key, version, value = null } = objectOr(item);
      if (typeof key !== "string" || typeof version !== "number" || value === null || cells.has(key)) {
        throw new Error(`This is not an item of kv's state: ${toAsciiJson(item)}.`);
      }
      store(key, { value, version });
    },

    check(command) {
      return checkCommand(command, bounds);
    },

    footprint: {
      sizeBytes: () => sizeBytes,

      fit(command, roomBytes) {
        const checked = command as KeyValueCommand;
        const present = storedValue(checked.key);
        const growthBytes = Math.max(
          0,
          bytesOf(checked.key, valueAfter(checked, present)) - bytesOf(checked.key, present),
        );
        return growthBytes <= roomBytes ? { command, growthBytes } : null;
      },
    },
  };
}

/** A stored value, never `null`, and the index of the entry that set it. */
type Cell = { readonly value: Json; readonly version: number };

const absent: Cell = { value: null, version: 0 };

/** A cell and its entry in the map. */
const cellBytes = 96;

function bytesOf(key: string, value: Json): number {
  return value === null ? 0 : cellBytes + heapBytesOf(key) + heapBytesOf(value);
}

/** A value as large as the one that a command stores. Assumes success, since entries before it may change the key. */
function valueAfter(command: KeyValueCommand, present: Json): Json {
  switch (command.op) {
    case "write":
    case "add":
      return command.value;
    case "cas":
      return command.value[1];
    case "append":
      return typeof present === "string" ? present + command.value : command.value;
    case "delete":
      return null;
  }
}

function refuse(key: string, reason: string): MachineResult {
  return { ok: false, error: `The key ${toAsciiJson(key)} ${reason}.` };
}

function* items(cells: Iterable<readonly [key: string, cell: Cell]>): Generator<Json> {
  for (const [key, { value, version }] of cells) yield { key, version, value };
}
