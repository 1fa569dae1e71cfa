/** The services that Maelstrom offers to nodes, by name: three key-value stores and a source of timestamps. */

import type { Json } from "../../device/json.ts";
import { keyOf } from "../../device/node/exact-json.ts";
import { type Body, errorCodes } from "../../device/node/message.ts";
import type { Random } from "../../device/random.ts";

/** Answers a request of `caller`. */
export type NodeService = (caller: string, request: Body) => Body;

/** Starts all services. `random` determines which copy or which old state answers. */
export function createServices(random: Random): ReadonlyMap<string, NodeService> {
  return new Map([
    ["lin-kv", createLinearizableStore()],
    ["seq-kv", createSequentialStore(random.fork("seq-kv"))],
    ["lww-kv", createMergingStore(random.fork("lww-kv"))],
    ["lin-tso", createTimestamps()],
  ]);
}

/** A read returns the latest value. */
function createLinearizableStore(): NodeService {
  const values = new Map<string, Json>();
  return (_caller, request) =>
    execute(request, {
      get: (key) => values.get(key),
      set: (key, value) => values.set(key, value),
    });
}

/** How many changes a read may have missed. */
const changesMissedMax = 32;

/**
 * A request that would change nothing in an old state may be answered from it: a read, a `cas` that fails there, a write of
 * the same value. Each caller sees all changes in their order, and its own ones at once.
 */
function createSequentialStore(random: Random): NodeService {
  let changes = 0;
  const versions = new Map<string, { readonly change: number; readonly value: Json }[]>();
  /** The last change that each caller has seen. */
  const seen = new Map<string, number>();
  const valueAt = (key: string, change: number) => versions.get(key)?.findLast((each) => each.change <= change)?.value;
  return (caller, request) => {
    const oldest = Math.max(seen.get(caller) ?? 0, changes - changesMissedMax + 1, 0);
    const state = random.between(oldest, changes + 1);
    let isChange = false;
    const oldAnswer = execute(request, {
      get: (key) => valueAt(key, state),
      set: (key, value) => {
        const old = valueAt(key, state);
        isChange = old === undefined || keyOf(old) !== keyOf(value);
      },
    });
    if (!isChange) {
      seen.set(caller, state);
      return oldAnswer;
    }
    const answer = execute(request, {
      get: (key) => valueAt(key, changes),
      set: (key, value) => {
        changes += 1;
        const old = versions.get(key) ?? [];
        const needed = old.findLastIndex(({ change }) => change <= changes - changesMissedMax);
        versions.set(key, [...old.slice(Math.max(needed, 0)), { change: changes, value }]);
      },
    });
    seen.set(caller, changes);
    return answer;
  };
}

/** A value that a copy of the merging store has written, and the copy's logical time. */
type Written = { readonly clock: number; readonly value: Json };

/** Of two writes at the same time, each copy must choose the same one. */
function wins(one: Written, other: Written): boolean {
  if (one.clock !== other.clock) return one.clock > other.clock;
  return keyOf(one.value) > keyOf(other.value);
}

/** Two copies. Each request reaches one of them, and they exchange their values now and then: the later write wins. */
function createMergingStore(random: Random): NodeService {
  type Copy = { clock: number; readonly values: Map<string, Written> };
  const copies: readonly Copy[] = [
    { clock: 0, values: new Map() },
    { clock: 0, values: new Map() },
  ];
  const merge = (from: Copy, to: Copy) => {
    to.clock = Math.max(to.clock, from.clock);
    for (const [key, entry] of from.values) {
      const own = to.values.get(key);
      if (own === undefined || wins(entry, own)) to.values.set(key, entry);
    }
  };
  return (_caller, request) => {
    merge(random.pick(copies), random.pick(copies));
    const copy = random.pick(copies);
    return execute(request, {
      get: (key) => copy.values.get(key)?.value,
      set: (key, value) => {
        copy.values.set(key, { clock: copy.clock, value });
        copy.clock += 1;
      },
    });
  };
}

/** Numbers that only grow. */
function createTimestamps(): NodeService {
  let latest = -1;
  return (_caller, { type }) => {
    if (type !== "ts") return unknownRequest(type, "ts");
    latest += 1;
    return { type: "ts_ok", ts: latest };
  };
}

type Store = { get(key: string): Json | undefined; set(key: string, value: Json): void };

/** The texts of errors are Maelstrom's, since some programs look for them. */
function execute(request: Body, { get, set }: Store): Body {
  const key = keyOf(request["key"]);
  const value = get(key);
  switch (request.type) {
    case "read":
      return value === undefined ? noKey : { type: "read_ok", value };
    case "write":
      set(key, request["value"] ?? null);
      return { type: "write_ok" };
    case "cas":
      if (value === undefined && request["create_if_not_exists"] !== true) return noKey;
      if (value !== undefined && keyOf(value) !== keyOf(request["from"])) {
        const text = `current value ${keyOf(value)} is not ${keyOf(request["from"])}`;
        return { type: "error", code: errorCodes.preconditionFailed, text };
      }
      set(key, request["to"] ?? null);
      return { type: "cas_ok" };
    default:
      return unknownRequest(request.type, "read, write and cas");
  }
}

const noKey: Body = { type: "error", code: errorCodes.keyDoesNotExist, text: "key does not exist" };

function unknownRequest(type: string | undefined, known: string): Body {
  const text = `This service has no request "${type}". It has ${known}.`;
  return { type: "error", code: errorCodes.notSupported, text };
}
